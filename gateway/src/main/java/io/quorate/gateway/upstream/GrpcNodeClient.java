package io.quorate.gateway.upstream;

import io.quorate.proto.config.HostPort;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.grpc.ConnectionProbe;
import io.quorate.proto.grpc.Method;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Unary gRPC calls, directly on Vert.x's HTTP/2 client.
 *
 * <p>Vert.x's GrpcClient is not used here, because a failure must show whether the request may have
 * reached the node: only a call that never got a stream, or whose stream the node refused unread,
 * is UNAVAILABLE; every other loss is OUTCOME_UNKNOWN. It also saves two stream adapters per call.
 *
 * <p>{@link ConnectionProbe} distinguishes dead nodes from slow ones: a call may be slow up to its
 * own timeout, but a connection whose pings time out is closed, and its calls fail at once.
 *
 * <p>One instance per event loop, used on it only.
 */
public final class GrpcNodeClient implements NodeClient {

  private final HttpClient client;
  private final NodeDirectory directory;
  private final UpstreamOptions options;

  /** Vert.x resolves the peer from these; kept per node and method since they never change. */
  private final Map<HostPort, Map<Method<?, ?>, RequestOptions>> requests = new HashMap<>();

  /** Must be called on the event loop that will use the instance. */
  public GrpcNodeClient(Vertx vertx, UpstreamOptions options, NodeDirectory directory) {
    this.options = options;
    this.directory = directory;
    this.client = options.httpClient(vertx);
  }

  @Override
  public <Q, R> Future<R> call(String nodeId, Method<Q, R> method, Q request, long timeoutMs) {
    HostPort address = directory.addressOf(nodeId);
    if (address == null) {
      return Future.failedFuture(
          ErrorCode.UNAVAILABLE.error("node " + nodeId + " is not in the catalog"));
    }
    // The kernel still accepts connections for a stopped process, so the connect timeout is not
    // enough: without a stream after twice that timeout, the node counts as unreachable.
    long openMs = Math.min(timeoutMs, 2L * options.connectTimeoutMs());
    long deadlineNanos = System.nanoTime() + timeoutMs * 1_000_000;
    Future<HttpClientRequest> opening = client.request(requestOptions(address, method));
    return opening
        .timeout(openMs, TimeUnit.MILLISECONDS)
        .onFailure(late -> opening.onSuccess(UnaryCall::abandon))
        .transform(stream -> {
          if (stream.failed()) {
            return Future.failedFuture(
                ErrorCode.UNAVAILABLE.error(
                    "this gateway can't reach node " + nodeId + ": " + stream.cause().getMessage(),
                    stream.cause()));
          }
          options.identify(stream.result().headers());
          return new UnaryCall<>(nodeId, method).send(stream.result(), request, deadlineNanos);
        });
  }

  @Override
  public Map<String, String> brokenLinks() {
    return options.relays().brokenLinks();
  }

  public Future<Void> close() {
    return client.close();
  }

  private RequestOptions requestOptions(HostPort address, Method<?, ?> method) {
    return requests
        .computeIfAbsent(address, _ -> new HashMap<>())
        .computeIfAbsent(
            method,
            _ ->
                new RequestOptions()
                    .setMethod(HttpMethod.POST)
                    .setServer(address.socketAddress())
                    .setURI("/" + method.fullName()));
  }
}
