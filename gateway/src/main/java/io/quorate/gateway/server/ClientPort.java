package io.quorate.gateway.server;

import io.quorate.gateway.batch.LoopTimer;
import io.quorate.gateway.quota.RateLimitAdmission;
import io.quorate.proto.vertx.NettyChannels;
import io.quorate.runtime.grpc.ConnectionKeepAlive;
import io.quorate.runtime.grpc.SharedFlush;
import io.quorate.runtime.guard.GuardedConnection;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One event loop's part of a port for clients: its server and its connections. */
final class ClientPort {
  private static final Logger log = LoggerFactory.getLogger(ClientPort.class);

  /** How long the requests in flight of a connection may take after the drain. */
  private static final int SHUTDOWN_SECONDS = 10;

  /** What differs between the native API and etcd's. */
  interface Api extends Handler<HttpServerRequest> {
    void opened(HttpConnection connection);

    /** Completes when a connection's client has stopped sending requests, if it can be told to. */
    Future<?> announceShutdown(HttpConnection connection);

    /** Ends the streams of some connections, which would keep them open. */
    void endStreams(Set<HttpConnection> connections);
  }

  private final GatewayVerticle.Shared shared;
  private final RateLimitAdmission admission;
  private final HttpServerOptions options;
  private final Api api;
  private final LoopTimer timer;
  private final HttpServer server;

  /** Those that have not been let go. */
  private final Set<HttpConnection> connections = new HashSet<>();

  private final List<Future<?>> announcements = new ArrayList<>();
  private boolean isListening;
  private @Nullable GradualDrain<HttpConnection> drain;

  ClientPort(
      Vertx vertx,
      GatewayVerticle.Shared shared,
      RateLimitAdmission admission,
      HttpServerOptions options,
      Api api) {
    this.shared = shared;
    this.admission = admission;
    this.options = options;
    this.api = api;
    this.timer = LoopTimer.of(vertx);
    this.server =
        vertx
            .createHttpServer(options)
            .invalidRequestHandler(InvalidRequests::handle)
            .exceptionHandler(failure -> log.debug("a connection failed", failure));
  }

  Future<?> listen() {
    return shared
        .guard()
        .listen(server, this::opened, this::handle)
        .onSuccess(bound -> {
          isListening = true;
          shared.certificates().follow(bound, options);
        });
  }

  /** The port that was bound. */
  int port() {
    return server.actualPort();
  }

  private void handle(HttpServerRequest request) {
    if (drain != null) {
      drain.used(request.connection());
    }
    api.handle(request);
  }

  private void opened(HttpConnection connection) {
    GuardedConnection guard = GuardedConnection.of(connection);
    SharedFlush.install(connection);
    ConnectionKeepAlive.install(
        connection, shared.config().limits().idleTimeoutMs(), () -> !guard.isAnonymous());
    PendingResponses.install(connection);
    SendBufferLimit.bound(connection);
    connections.add(connection);
    admission.opened(connection);
    connection.closeHandler(closed -> {
      connections.remove(connection);
      if (drain != null) {
        drain.closed(connection);
      }
      admission.closed(connection);
    });
    api.opened(connection);
  }

  /** Stops accepting connections, and releases the open ones gradually. */
  Future<?> drain(GradualDrain.Pace pace) {
    if (isListening) {
      var _ = NettyChannels.listening(server).close();
    }
    // Long polls and waits for locks end only after the last connection's turn.
    long endNanos =
        timer.nanoTime()
            + TimeUnit.MILLISECONDS.toNanos(pace.maxMs())
            + TimeUnit.SECONDS.toNanos(SHUTDOWN_SECONDS);
    drain = new GradualDrain<>(timer, connections, pace, leaving -> release(leaving, endNanos));
    return drain
        .run()
        // These were in their handshakes when the drain began.
        .onSuccess(all -> release(new HashSet<>(connections), endNanos));
  }

  private void release(Set<HttpConnection> leaving, long endNanos) {
    for (HttpConnection connection : leaving) {
      if (connections.remove(connection)) {
        announcements.add(
            api.announceShutdown(connection)
                .onSuccess(quiet ->
                    connection.shutdown(
                        Math.max(0, endNanos - timer.nanoTime()), TimeUnit.NANOSECONDS)));
      }
    }
    api.endStreams(leaving);
  }

  /** Completes when all connections have closed. Call it after {@link #drain}. */
  Future<Void> close() {
    return Future.join(announcements)
        .transform(announced -> server.shutdown(SHUTDOWN_SECONDS, TimeUnit.SECONDS));
  }
}
