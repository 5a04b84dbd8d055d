package io.quorate.storage.cluster.rpc;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.grpc.ConnectionProbe;
import io.quorate.proto.tls.ClusterCertificate;
import io.quorate.proto.vertx.VertxGrpc;
import io.quorate.runtime.grpc.GrpcRequests;
import io.quorate.runtime.guard.GuardedConnection;
import io.quorate.storage.platform.identity.ClusterKey;
import io.vertx.core.Handler;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authenticates and routes each request by its headers, before its message is read. Internal
 * services ({@code quorate.internal.*}) require a {@link ClusterCertificate}, since users of the
 * public services may hold certificates too; without TLS they require the cluster's secret. Neither
 * grants anything in the public services.
 *
 * <p>Thread-safe.
 */
record RpcAuthenticator(
    ClusterKey key,
    Handler<HttpServerRequest> internalServices,
    Handler<HttpServerRequest> publicServices)
    implements Handler<HttpServerRequest> {
  private static final Logger LOG = LoggerFactory.getLogger(RpcAuthenticator.class);

  private static final Set<String> MEDIA_TYPES =
      Set.of("application/grpc", "application/grpc+proto");
  private static final String INTERNAL = "/quorate.internal.";

  /** Longer than the callers' intervals, since it only frees what a lost server holds here. */
  private static final int PING_INTERVAL_MS = 4_000;

  @Override
  public void handle(HttpServerRequest request) {
    GuardedConnection guard = GuardedConnection.of(request.connection());
    VertxGrpc.cancelOnDisconnect(request);
    if (!GrpcRequests.isCall(request)
        || !MEDIA_TYPES.contains(request.getHeader(HttpHeaders.CONTENT_TYPE))) {
      request.response().setStatusCode(415).end();
    } else if (GrpcRequests.rejectsCompressed(request)) {
      LOG.debug("rejected a compressed call from {}", request.remoteAddress());
    } else if (!request.path().startsWith(INTERNAL)) {
      if (GrpcRequests.streamsRequests(request)) {
        guard.allowStreaming(request);
      }
      publicServices.handle(request);
    } else if (request.isSSL()
        ? ClusterCertificate.ofPeer(request.sslSession()).isPresent()
        : key.matches(request.getHeader(ClusterKey.HEADER))) {
      guard.authenticated();
      guard.allowStreaming(request);
      ConnectionProbe.startPassive(request.connection(), PING_INTERVAL_MS);
      internalServices.handle(request);
    } else {
      LOG.warn("rejected {} from {}", request.path(), request.remoteAddress());
      ErrorCode code = ErrorCode.UNAUTHENTICATED;
      GrpcRequests.reject(
          request,
          code.grpcStatus(),
          code.code(),
          "this service is for the cluster's own processes");
    }
  }
}
