package io.quorate.gateway.server;

import io.quorate.gateway.auth.Access;
import io.quorate.gateway.batch.Dispatcher;
import io.quorate.gateway.batch.LoopTimer;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.gateway.etcd.EtcdConfig;
import io.quorate.gateway.etcd.EtcdPort;
import io.quorate.gateway.etcd.auth.ClientCaKeys;
import io.quorate.gateway.fair.SharedLimit;
import io.quorate.gateway.quota.OpenRequests;
import io.quorate.gateway.quota.RateExchange;
import io.quorate.gateway.quota.RateLimitAdmission;
import io.quorate.gateway.quota.TenantMeters;
import io.quorate.gateway.routing.CatalogWatcher;
import io.quorate.gateway.scan.RevertScans;
import io.quorate.gateway.settings.GatewaySettings;
import io.quorate.gateway.trace.JobSpans;
import io.quorate.gateway.trace.SlowLog;
import io.quorate.gateway.trace.Traces;
import io.quorate.gateway.upstream.DataStreams;
import io.quorate.gateway.upstream.GrpcNodeClient;
import io.quorate.gateway.upstream.NodeClient;
import io.quorate.gateway.upstream.NodeDirectory;
import io.quorate.gateway.upstream.UpstreamOptions;
import io.quorate.internal.v1.JobRecord;
import io.quorate.model.audit.RangeDeletionJournal;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.proto.rpc.Methods;
import io.quorate.proto.time.AlignedTimer;
import io.quorate.runtime.clock.ClockPoll;
import io.quorate.runtime.clock.ClusterClock;
import io.quorate.runtime.guard.PortGuard;
import io.quorate.runtime.link.Relays;
import io.quorate.runtime.settings.LiveConfig;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.http.HttpServerOptions;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One event loop of the gateway, complete: its HTTP server on the shared port, its connections to
 * storage nodes, its batches and its token cache. Event loops share nothing but the catalog, so
 * nothing on the hot path is locked.
 */
final class GatewayVerticle extends VerticleBase {
  /** Minimum retry time for the catalog, so that sign-ins outlast a typical leader election. */
  private static final int ELECTION_MS = 3_000;

  private static final Logger log = LoggerFactory.getLogger(GatewayVerticle.class);

  private static final int CHARGE_STREAMS_MS = 250;
  private static final int AUDIT_DELETIONS_MS = 1_000;
  private static final int CATALOG_RETRY_MS = 50;
  private static final int CATALOG_CHECK_MS = 2_000;

  /** What all event loops of a gateway share. */
  record Shared(
      LiveConfig<GatewayConfig> live,
      GatewaySettings settings,
      CatalogWatcher catalog,
      ClusterClock clock,
      Relays relays,
      HealthProbes health,
      PortGuard guard,
      SharedLimit streams,
      SharedLimit watches,
      Certificates certificates,
      GatewayModules modules,
      TenantMeters meters,
      SlowLog slow,
      Traces traces) {
    GatewayConfig config() {
      return live.get();
    }

    LoadGauge load() {
      return new LoadGauge(live, guard, modules.metrics(), health, catalog, watches.limit());
    }
  }

  private final Shared shared;
  private final boolean dividesRates;
  private final List<ClientPort> ports = new CopyOnWriteArrayList<>();
  private Supplier<Future<?>> openEtcd = Future::succeededFuture;
  private @Nullable Future<?> etcdOpened;
  private Supplier<Future<?>> stopEtcdStreams = Future::succeededFuture;
  private Supplier<Future<?>> shutdown = Future::succeededFuture;

  /**
   * Creates the verticle without listening yet.
   *
   * @param dividesRates whether this event loop reports the tenants' demand and waiting times,
   *     receives the gateway's rate limit shares, and keeps the cluster time
   */
  GatewayVerticle(Shared shared, boolean dividesRates) {
    this.shared = shared;
    this.dividesRates = dividesRates;
  }

  @Override
  public Future<?> start() {
    GatewayConfig config = shared.config();
    CatalogWatcher catalog = shared.catalog();
    GatewayModules modules = shared.modules();
    Certificates certificates = shared.certificates();
    NodeDirectory directory = nodeId -> catalog.table().addressOf(nodeId);
    UpstreamOptions upstream =
        config.upstream().withTls(certificates.upstream()).withRelays(shared.relays());
    GrpcNodeClient client = new GrpcNodeClient(vertx, upstream, directory);
    DataStreams streams = new DataStreams(vertx, upstream, directory, client);
    Dispatcher dispatcher =
        new Dispatcher(
            catalog,
            streams,
            LoopTimer.of(vertx, shared.clock()::nowMs),
            config.limits().batch(),
            modules.metrics(),
            shared.slow(),
            shared.traces());
    GatewayModules.Parts parts =
        new GatewayModules.Parts(
            vertx,
            config,
            shared.settings(),
            catalog,
            new CatalogClient(
                client, catalog, Math.max(ELECTION_MS, config.limits().requestTimeoutMs())),
            client,
            new RevertScans(dispatcher, shared.meters(), config.limits().requestTimeoutMs()),
            () -> Instant.ofEpochMilli(shared.clock().nowMs()));
    parts
        .client()
        .revocations()
        .servedBy(() ->
            catalog
                .lease()
                .setServer(shared.settings().name())
                .setGatewayId(shared.settings().gatewayId()));
    Access access = Access.checking(modules.authenticator(parts), catalog::requireUnexpired);
    RangeDeletionJournal deletions = new RangeDeletionJournal(parts.client()::record);
    AlignedTimer.setPeriodic(vertx, AUDIT_DELETIONS_MS, _ -> deletions.flush());
    if (dividesRates) {
      new WaitReporter(modules.metrics().queueWaits(), catalog, client).start(vertx);
      keepTime(client);
    }
    DataServices services =
        new DataServices(
            vertx,
            config.limits(),
            dispatcher,
            access,
            shared.meters(),
            shared.watches(),
            modules.metrics(),
            parts.client(),
            deletions,
            shared.health());
    RateLimitAdmission admission =
        new RateLimitAdmission(
            shared.meters(),
            access,
            modules.metrics(),
            () -> shared.config().limits().tenantConnections(),
            new OpenRequests(config.limits().bufferedBytes(), shared.streams()),
            LoopTimer.of(vertx));
    AlignedTimer.setPeriodic(vertx, CHARGE_STREAMS_MS, _ -> admission.chargeStreams());
    RateExchange rates =
        dividesRates
            ? new RateExchange(
                vertx, shared.meters(), parts.client(), shared.settings(), shared.load()::read)
            : null;
    RequestRouter door =
        new RequestRouter(
            services.routes(),
            services.grpc(),
            ApiRouter.of(vertx, modules.routes(parts, access), admission::enterFree),
            modules.metrics(),
            access.authenticator(),
            admission,
            shared.traces());
    HttpServerOptions options = certificates.secure(HttpOptions.edge(config.listen(), config));
    ClientPort nativePort =
        new ClientPort(
            vertx,
            shared,
            admission,
            options,
            new ClientApis.Native(shared.live(), door, services));
    ports.add(nativePort);
    shutdown =
        () -> {
          openEtcd = Future::succeededFuture;
          return closePorts(services)
              .eventually(
                  () -> deletions.close().timeout(AUDIT_DELETIONS_MS, TimeUnit.MILLISECONDS))
              .eventually(() -> rates == null ? Future.<Void>succeededFuture() : rates.close())
              .eventually(streams::close)
              .eventually(client::close);
        };
    config
        .etcd()
        .ifPresent(wanted -> {
          EtcdPort port = services.etcd(wanted, shared, parts, admission);
          openEtcd = () -> listenEtcd(wanted, port, admission);
        });
    checkCatalog(parts.client(), false);
    if (shared.traces().isOn()) {
      traceJobs(parts.client());
    }
    return nativePort.listen();
  }

  private Future<?> closePorts(DataServices services) {
    GradualDrain.Pace pace =
        new GradualDrain.Pace(
            shared.guard().connections(),
            shared.meters().gateways(),
            shared.meters()::waitingElsewhere);
    return Future.join(ports.stream().map(port -> port.drain(pace)).toList())
        .transform(drained -> {
          // The last progress of etcd's watches needs the hub.
          stopEtcdStreams.get().onComplete(stopped -> services.close());
          return Future.join(ports.stream().map(ClientPort::close).toList());
        });
  }

  private void traceJobs(CatalogClient client) {
    JobSpans spans =
        new JobSpans(
            shared.traces(),
            () -> shared.catalog().current().getJobsList(),
            jobId -> client.poll(CatalogKeys.endedJob(jobId), JobRecord.parser()));
    client.onTracedJob(spans::follow);
    AlignedTimer.setPeriodic(vertx, JobSpans.CHECK_INTERVAL_MS, _ -> spans.check());
  }

  private void keepTime(NodeClient nodes) {
    CatalogWatcher catalog = shared.catalog();
    ClockPoll poll =
        new ClockPoll(
            shared.clock(),
            () -> catalog.loaded() ? Optional.of(catalog.current()) : Optional.empty(),
            (nodeId, request, timeoutMs) ->
                nodes.call(nodeId, Methods.NODE_STATUS, request, timeoutMs).toCompletionStage());
    AlignedTimer.setPeriodic(vertx, ClockPoll.TICK_MS, _ -> poll.tick());
  }

  /**
   * Opens the etcd port once. That waits for the catalog, since its clients skip a closed port but
   * fail at an error.
   */
  private Future<?> etcdOpened() {
    if (etcdOpened == null) {
      etcdOpened =
          openEtcd
              .get()
              .onFailure(failure ->
                  log.error(
                      "gateway stays unready until it is restarted error={}",
                      failure.getMessage()));
    }
    return etcdOpened;
  }

  private Future<?> listenEtcd(EtcdConfig config, EtcdPort port, RateLimitAdmission admission) {
    HttpServerOptions options =
        shared
            .certificates()
            .secureWithClients(
                HttpOptions.etcd(config.listen(), shared.config()),
                new ClientCaKeys(shared.catalog()),
                config.anonymousTenant().isPresent());
    ClientPort etcd =
        new ClientPort(vertx, shared, admission, options, new ClientApis.Etcd(shared.live(), port));
    ports.add(etcd);
    stopEtcdStreams = port::close;
    return etcd.listen()
        .recover(failure -> PortGuard.notBound("etcd.listen", config.listen(), failure));
  }

  /**
   * Checks whether the catalog's leader replies, which signing in needs.
   *
   * @param wasReached whether the leader has replied before
   */
  private void checkCatalog(CatalogClient client, boolean wasReached) {
    Future<?> reply =
        shared.catalog().loaded()
            ? etcdOpened().compose(open -> client.ping())
            : Future.failedFuture("no catalog yet");
    reply.onComplete(done -> {
      shared.health().catalogReplies(done.succeeded());
      if (done.succeeded() && !wasReached) {
        shared.health().signInWorks();
      }
      boolean reached = wasReached || done.succeeded();
      // Undeploying the verticle ends its timers, and so the checks.
      vertx.setTimer(
          reached ? AlignedTimer.delayMs(CATALOG_CHECK_MS) : CATALOG_RETRY_MS,
          _ -> checkCatalog(client, reached));
    });
  }

  /** The port that was bound. */
  int port() {
    return ports.isEmpty() ? 0 : ports.get(0).port();
  }

  @Override
  public Future<?> stop() {
    return shutdown.get();
  }
}
