package io.quorate.storage.rpc.client;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.rpc.Method;
import io.quorate.storage.identity.ClusterKey;
import io.quorate.storage.rpc.GrpcFailure;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.net.SocketAddress;
import io.vertx.grpc.client.GrpcClient;
import io.vertx.grpc.client.GrpcClientOptions;
import io.vertx.grpc.client.GrpcClientRequest;
import io.vertx.grpc.client.GrpcClientResponse;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Unary calls to the internal services of other nodes, authenticated as this node. Thread-safe;
 * calls complete on an event loop, which must not be blocked.
 */
public final class PeerCalls {
  private static final long MAX_BYTES = 16 << 20;

  private final Context context;
  private final GrpcClient client;
  private final String secret;
  private final Function<String, List<SocketAddress>> addresses;

  /** By node, how often no call could be opened; selects among its addresses. */
  private final Map<String, Integer> failures = new ConcurrentHashMap<>();

  /**
   * Creates a client without connections.
   *
   * @param http has the node's certificate, if the cluster uses TLS
   * @param addresses the candidate addresses of a node id, the likeliest first
   */
  public PeerCalls(
      Vertx vertx,
      HttpClientOptions http,
      String secret,
      Function<String, List<SocketAddress>> addresses) {
    this.context = vertx.getOrCreateContext();
    this.client =
        GrpcClient.client(vertx, new GrpcClientOptions().setMaxMessageSize(MAX_BYTES), http);
    this.secret = secret;
    this.addresses = addresses;
  }

  /**
   * Makes one call, without retries.
   *
   * @return fails with a {@link QuorateException}: the one that the node returned, or
   *     NODE_UNREACHABLE if no response came in time. The node may then have executed the call.
   */
  public <Q, R> CompletionStage<R> call(
      String nodeId, Method<Q, R> method, Q request, long timeoutMs) {
    CompletableFuture<R> result = new CompletableFuture<>();
    context.runOnContext(
        ignored ->
            send(nodeId, method, request, timeoutMs)
                .onComplete(result::complete, result::completeExceptionally));
    // The JDK's timer also ends calls that are pending when the event loop stops.
    return result
        .orTimeout(timeoutMs, TimeUnit.MILLISECONDS)
        .exceptionally(
            error -> {
              if (error instanceof QuorateException returned) {
                throw returned;
              }
              String why =
                  error instanceof TimeoutException
                      ? "no response within " + timeoutMs + " ms"
                      : Objects.toString(error.getMessage(), error.toString());
              throw ErrorCode.NODE_UNREACHABLE.error(
                  "node " + nodeId + " is unreachable: " + why, error);
            });
  }

  private <Q, R> Future<R> send(String nodeId, Method<Q, R> method, Q request, long timeoutMs) {
    List<SocketAddress> candidates = addresses.apply(nodeId);
    if (candidates.isEmpty()) {
      return Future.failedFuture("its address is unknown");
    }
    int failed = failures.getOrDefault(nodeId, 0);
    Future<GrpcClientRequest<Q, R>> opening =
        client.request(candidates.get(Math.floorMod(failed, candidates.size())), method.client());
    return opening
        .timeout(timeoutMs, TimeUnit.MILLISECONDS)
        .onFailure(
            error -> {
              failures.put(nodeId, failed + 1);
              opening.onSuccess(GrpcClientRequest::cancel);
            })
        .compose(
            call -> {
              call.headers().set(ClusterKey.HEADER, secret);
              call.timeout(timeoutMs, TimeUnit.MILLISECONDS);
              return call.send(request)
                  .compose(response -> response.last().recover(error -> failure(response, error)))
                  .timeout(timeoutMs, TimeUnit.MILLISECONDS)
                  .onFailure(
                      error -> {
                        if (error instanceof TimeoutException) {
                          call.cancel();
                        }
                      });
            });
  }

  /** The error that the node put into the trailers, if it did. */
  private static <R> Future<R> failure(GrpcClientResponse<?, R> response, Throwable error) {
    // A response without a message has its trailers among the headers.
    MultiMap trailers =
        response.headers().contains(GrpcFailure.TRAILER_CODE)
            ? response.headers()
            : response.trailers();
    String code = trailers == null ? null : trailers.get(GrpcFailure.TRAILER_CODE);
    if (code == null) {
      return Future.failedFuture(error);
    }
    String encoded = Objects.toString(trailers.get("grpc-message"), "").replace("+", "%2B");
    return Future.failedFuture(
        Stream.of(ErrorCode.values())
            .filter(known -> known.code().equals(code))
            .findFirst()
            .orElse(ErrorCode.INTERNAL)
            .error(URLDecoder.decode(encoded, StandardCharsets.UTF_8)));
  }
}
