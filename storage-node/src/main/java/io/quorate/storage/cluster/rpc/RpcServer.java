package io.quorate.storage.cluster.rpc;

import io.netty.handler.codec.ByteToMessageDecoder;
import io.quorate.proto.tls.LiveCredentials;
import io.quorate.proto.vertx.NettyChannels;
import io.quorate.runtime.admission.PeerAdmission;
import io.quorate.runtime.grpc.ConnectionKeepAlive;
import io.quorate.runtime.grpc.SharedFlush;
import io.quorate.runtime.guard.PortGuard;
import io.quorate.runtime.link.LinkMonitor;
import io.quorate.storage.platform.config.NodeConfig;
import io.quorate.storage.platform.identity.ClusterKey;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.grpc.server.GrpcProtocol;
import io.vertx.grpc.server.GrpcServer;
import io.vertx.grpc.server.GrpcServerOptions;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The node's gRPC port. One listener per event loop shares it, so a connection and all its calls
 * stay on one loop. Gateways' connections (one per gateway loop) and peers' Raft streams are spread
 * over the loops in order of arrival.
 *
 * <p>Internal and public services are two gRPC servers behind one {@link RpcAuthenticator}: they
 * differ in their maximum message size.
 */
public final class RpcServer {
  /** A Raft message carries several entries, each up to a full frame. */
  private static final long MAX_INTERNAL_MESSAGE_BYTES = 16 << 20;

  /** A public request is limited to 4 MiB; its field tags come on top. */
  private static final long MAX_PUBLIC_MESSAGE_BYTES = (4 << 20) + (64 << 10);

  /** A connection with open streams detects a dead client within this time. */
  private static final int KEEP_ALIVE_MS = 75_000;

  /**
   * Far more than {@link ClientLimits} allows, which leaves the rest to the cluster's own
   * processes.
   */
  private static final int MAX_CONNECTIONS = 12_000;

  private static final int REQUEST_TIMEOUT_MS = 30_000;

  private final Vertx vertx;
  private final NodeConfig config;
  private final Optional<LiveCredentials> tls;
  private final Consumer<HttpServerOptions> tuning;
  private final LinkMonitor links;
  private final Supplier<HttpClient> relayClients;
  private final ClientLimits clientLimits = new ClientLimits();
  private final PortGuard guard;
  private @Nullable String deployment;

  /**
   * @param tls enables mutual TLS
   * @param tuning sets the options that the Raft streams on this port need
   * @param relayClients creates the client with which an event loop relays calls
   */
  public RpcServer(
      Vertx vertx,
      NodeConfig config,
      Optional<LiveCredentials> tls,
      Consumer<HttpServerOptions> tuning,
      LinkMonitor links,
      Supplier<HttpClient> relayClients) {
    this.vertx = vertx;
    this.config = config;
    this.tls = tls;
    this.tuning = tuning;
    this.links = links;
    this.relayClients = relayClients;
    this.guard =
        new PortGuard(
            PortGuard.Bounds.of(MAX_CONNECTIONS, config.node().eventLoops(), REQUEST_TIMEOUT_MS));
  }

  /**
   * What the port serves.
   *
   * @param machines checks each server that calls
   * @param internal for the servers that {@code admission} admits
   * @param identity for all other servers
   * @param forUsers the public services
   */
  public record Services(
      PeerAdmission machines,
      ClusterAdmission admission,
      List<Service> internal,
      Service identity,
      List<Service> forUsers) {}

  /** Binds the port; the result is the port's number. */
  public Future<Integer> start(Services services) {
    Promise<Integer> port = Promise.promise();
    return vertx
        .deployVerticle(
            () -> new Listener(services, port),
            new DeploymentOptions().setInstances(config.node().eventLoops()))
        .onSuccess(id -> deployment = id)
        .compose(id -> port.future());
  }

  /** Gives calls in flight a moment to finish, then closes all connections. */
  public Future<Void> stop() {
    String id = deployment;
    deployment = null;
    return id == null ? Future.succeededFuture() : vertx.undeploy(id);
  }

  private HttpServerOptions httpOptions() {
    HttpServerOptions http =
        new HttpServerOptions()
            .setHost(config.node().listen().host())
            .setPort(config.node().listen().port())
            .setReuseAddress(true)
            .setTcpKeepAlive(true)
            // Deadlines reset streams; a burst of resets must not close a shared connection.
            .setHttp2RstFloodMaxRstFramePerWindow(20_000)
            .setInitialSettings(new Http2Settings().setMaxHeaderListSize(32 << 10));
    tuning.accept(http);
    tls.ifPresent(credentials -> credentials.server(http));
    return http;
  }

  /** Netty would copy each HTTP/2 frame that takes more than one read. */
  private static void joinWithoutCopies(HttpConnection connection) {
    if (NettyChannels.handlerContext(connection).handler()
        instanceof ByteToMessageDecoder decoder) {
      decoder.setCumulator(ByteToMessageDecoder.COMPOSITE_CUMULATOR);
    }
  }

  private GrpcServer grpcServer(long maxMessageBytes, List<Service> services) {
    GrpcServerOptions grpc =
        new GrpcServerOptions()
            .setMaxMessageSize(maxMessageBytes)
            .setScheduleDeadlineAutomatically(false);
    for (GrpcProtocol protocol : GrpcProtocol.values()) {
      if (protocol != GrpcProtocol.HTTP_2) {
        grpc.removeEnabledProtocol(protocol);
      }
    }
    GrpcServer server = GrpcServer.server(vertx, grpc);
    services.forEach(service -> service.bind(server));
    return server;
  }

  /** The port's listener on one event loop. */
  private final class Listener extends VerticleBase {
    private final Services services;
    private final Promise<Integer> boundPort;
    private @Nullable HttpServer server;

    Listener(Services services, Promise<Integer> boundPort) {
      this.services = services;
      this.boundPort = boundPort;
    }

    @Override
    public Future<?> start() {
      GrpcServer internal = grpcServer(MAX_INTERNAL_MESSAGE_BYTES, services.internal());
      CallRelay relay =
          new CallRelay(
              config.node().id(),
              relayClients.get(),
              links::reaches,
              request -> internal.handle(WholeMessages.of(request, MAX_INTERNAL_MESSAGE_BYTES)));
      GrpcServer identity = grpcServer(MAX_PUBLIC_MESSAGE_BYTES, List.of(services.identity()));
      RpcAuthenticator authenticator =
          new RpcAuthenticator(
              new ClusterKey(config.cluster().secret().reveal()),
              new ClusterGate(services.admission(), relay, identity),
              grpcServer(MAX_PUBLIC_MESSAGE_BYTES, services.forUsers()));
      HttpServerOptions httpOptions = httpOptions();
      HttpServer http = vertx.createHttpServer(httpOptions);
      server = http;
      return guard
          .listen(
              http,
              connection -> {
                SharedFlush.install(connection);
                ConnectionKeepAlive.install(connection, KEEP_ALIVE_MS, () -> false);
                joinWithoutCopies(connection);
                clientLimits.accept(connection);
                // A connection without calls must close too.
                var _ = services.machines().ofCaller(connection);
              },
              new MachineGate(services.machines(), authenticator))
          .onSuccess(bound -> tls.ifPresent(credentials -> credentials.follow(bound, httpOptions)))
          .onSuccess(bound -> boundPort.tryComplete(bound.actualPort()));
    }

    @Override
    public Future<?> stop() {
      HttpServer http = server;
      return http == null ? Future.succeededFuture() : http.shutdown(1, TimeUnit.SECONDS);
    }
  }
}
