package io.quorate.gateway.server;

import io.quorate.gateway.fair.SharedLimit;
import io.quorate.gateway.http.Exchange;
import io.quorate.gateway.http.RouteModule;
import io.quorate.gateway.problem.CorrelationId;
import io.quorate.gateway.quota.TenantMeters;
import io.quorate.gateway.routing.CatalogWatcher;
import io.quorate.gateway.settings.GatewaySettings;
import io.quorate.gateway.trace.SlowLog;
import io.quorate.gateway.trace.Traces;
import io.quorate.model.catalog.CatalogAge;
import io.quorate.proto.config.HostPort;
import io.quorate.runtime.clock.ClusterClock;
import io.quorate.runtime.guard.PortGuard;
import io.quorate.runtime.link.LinkMonitor;
import io.quorate.runtime.settings.KeyFileGuard;
import io.quorate.runtime.settings.LiveConfig;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The composition root: one catalog watcher, one {@link GatewayVerticle} per event loop, and the
 * operators' port with metrics and health.
 *
 * <p>Graceful shutdown loses no request: readiness fails, load balancers get a moment to notice,
 * then the listeners close, and the clients are let go gradually, with their requests in flight
 * drained.
 */
public final class Gateway {
  private static final Logger log = LoggerFactory.getLogger(Gateway.class);

  private static final long KEY_FILE_CHECK_MS = 2_000;

  private final Vertx vertx;
  private final KeyFileGuard keyFiles;
  private final GatewayConfig config;
  private final List<RouteModule> operatorRoutes;
  private final Certificates certificates;
  private final CatalogWatcher catalog;
  private final LinkMonitor links;
  private final HealthProbes health;
  private final Traces traces;
  private final GatewayVerticle.Shared shared;
  private final List<GatewayVerticle> edges = new CopyOnWriteArrayList<>();
  private final HttpServerOptions operatorOptions;
  private final HttpServer operatorServer;

  /** Guarded by this. */
  private @Nullable Future<Void> undeployed;

  /**
   * Wires a gateway; nothing listens yet.
   *
   * @param operatorRoutes of the metrics port
   */
  public Gateway(
      Vertx vertx,
      LiveConfig<GatewayConfig> live,
      GatewayModules modules,
      List<RouteModule> operatorRoutes) {
    this.vertx = vertx;
    this.config = live.get();
    this.operatorRoutes = operatorRoutes;
    this.certificates = Certificates.open(vertx, config.tls());
    certificates.all().forEach(modules.metrics()::certificate);
    live.beforeReload(next -> certificates.requireLoadable());
    CatalogAge age = new CatalogAge(config.maxCatalogAgeMs(), System::nanoTime);
    modules.metrics().catalogAge(age::ms);
    this.catalog =
        new CatalogWatcher(
            vertx, config.upstream().withTls(certificates.upstream()), config.seeds(), age);
    this.links =
        config
            .upstream()
            .withTls(certificates.upstream())
            .linkMonitor(vertx, () -> catalog.loaded() ? catalog.table().nodes() : Map.of());
    modules.metrics().links(links);
    this.health = new HealthProbes(catalog, links, certificates, config.limits().eventLoops());
    GatewayConfig.Telemetry telemetry = config.telemetry();
    this.traces =
        telemetry
            .collector()
            .map(collector -> Traces.to(collector, telemetry.tracePercent()))
            .orElse(Traces.OFF);
    ClusterClock clock = ClusterClock.ofSystem();
    modules.metrics().clock(clock);
    modules.metrics().reloads(live::rejection);
    this.keyFiles =
        new KeyFileGuard(
            live,
            config.auth().masterKeys(),
            () -> catalog.loaded() ? Optional.of(catalog.current()) : Optional.empty());
    ClientCapacity capacity = config.limits().capacity();
    PortGuard guard =
        new PortGuard(
            config.limits().portBounds(),
            () -> capacity.remedy(live.get().limits().maxConnections()));
    log.info(
        "client limits connections={} watches={} heap_mib={}",
        config.limits().maxConnections(),
        capacity.watches(),
        Runtime.getRuntime().maxMemory() >> 20);
    modules.metrics().admission(guard);
    live.onReload(next -> guard.limitTo(next.limits().portBounds()));
    this.shared =
        new GatewayVerticle.Shared(
            live,
            new GatewaySettings(vertx, live, config.listen()),
            catalog,
            clock,
            links,
            health,
            guard,
            new SharedLimit("streams", capacity.watches()),
            new SharedLimit("watches", capacity.watches()),
            certificates,
            modules,
            new TenantMeters(catalog, () -> live.get().limits().tenantRates()),
            new SlowLog(() -> live.get().telemetry().slowMs()),
            traces);
    modules.metrics().load(shared.load()::read);
    this.operatorOptions = HttpOptions.listening(config.metricsListen(), config);
    if (config.tls().metrics()) {
      certificates.secure(operatorOptions);
    }
    this.operatorServer = vertx.createHttpServer(operatorOptions);
  }

  public Future<Void> start() {
    catalog.start();
    var _ = vertx.setPeriodic(KEY_FILE_CHECK_MS, timer -> keyFiles.tick());
    links.start();
    new SecretsReporter(config.tls(), certificates, config.auth().masterKeys())
        .start(vertx, catalog);
    return new PortGuard(PortGuard.Bounds.OPERATORS)
        .listen(operatorServer, connection -> {}, operatorRouter())
        .recover(e -> PortGuard.notBound("gateway.metrics_listen", config.metricsListen(), e))
        .onSuccess(bound -> {
          if (config.tls().metrics()) {
            certificates.follow(bound, operatorOptions);
          }
        })
        .compose(_ ->
            config.etcd().map(etcd -> requireFree(etcd.listen())).orElse(Future.succeededFuture()))
        .compose(_ ->
            vertx.deployVerticle(
                this::edge, new DeploymentOptions().setInstances(config.limits().eventLoops())))
        .recover(e -> PortGuard.notBound("gateway.listen", config.listen(), e))
        .onSuccess(_ -> shared.settings().listensOn(port()))
        .onSuccess(_ -> catalog.removal().onSuccess(removed -> drainAsRemoved()))
        .onSuccess(_ ->
            log.info(
                "gateway of cluster {} serves on port {}, metrics on port {}; native transport:"
                    + " {}",
                config.clusterName(),
                port(),
                metricsPort(),
                vertx.isNativeTransportEnabled()))
        .mapEmpty();
  }

  /**
   * The etcd port opens later, but a wrong address must fail the start. Binding alone accepts no
   * connection.
   */
  private Future<Void> requireFree(HostPort address) {
    return vertx
        .<Void>executeBlocking(() -> {
          try (Socket socket = new Socket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(address.host(), address.port()));
          }
          return null;
        })
        .recover(e -> PortGuard.notBound("etcd.listen", address, e));
  }

  public int port() {
    return edges.isEmpty() ? 0 : edges.get(0).port();
  }

  public int metricsPort() {
    return operatorServer.actualPort();
  }

  /** Whether requests can be served. */
  public boolean ready() {
    return health.ready();
  }

  /**
   * Shuts down gracefully within a bounded time. The owner of the Vert.x instance must close it.
   */
  public Future<Void> shutdown() {
    health.leave();
    links.stop();
    log.info("shutting down: no longer ready");
    return vertx
        .timer(Math.max(1, shared.config().limits().shutdownWaitMs()), TimeUnit.MILLISECONDS)
        .compose(_ -> undeploy())
        .eventually(() -> operatorServer.close())
        .eventually(() -> vertx.executeBlocking(Executors.callable(traces::close)))
        .eventually(catalog::close);
  }

  /** The process keeps running, so that its metrics port says why it does not serve. */
  private void drainAsRemoved() {
    health.leave();
    links.stop();
    undeploy().onFailure(failure -> log.warn("the clients' ports did not close cleanly", failure));
  }

  private synchronized Future<Void> undeploy() {
    if (undeployed == null) {
      undeployed =
          Future.join(vertx.deploymentIDs().stream().map(vertx::undeploy).toList()).mapEmpty();
    }
    return undeployed;
  }

  private GatewayVerticle edge() {
    GatewayVerticle edge = new GatewayVerticle(shared, edges.isEmpty());
    edges.add(edge);
    return edge;
  }

  private Handler<HttpServerRequest> operatorRouter() {
    Handler<HttpServerRequest> router = ApiRouter.of(vertx, operatorRoutes);
    return request -> {
      Exchange exchange = new Exchange(request, CorrelationId.of(request.response()));
      if (InvalidRequests.rejectsFraming(request)) {
        return;
      }
      String path = request.path();
      if (path != null && health.handles(path)) {
        try {
          health.handle(request, true);
        } catch (RuntimeException e) {
          exchange.fail(e);
        }
      } else {
        router.handle(request);
      }
    };
  }
}
