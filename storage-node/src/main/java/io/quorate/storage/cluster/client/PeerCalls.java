package io.quorate.storage.cluster.client;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.grpc.Method;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.net.SocketAddress;
import io.vertx.grpc.client.GrpcClientRequest;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * Unary calls to the internal services of other nodes, authenticated as this node. Thread-safe;
 * calls complete on an event loop, which must not be blocked.
 */
public final class PeerCalls {
  private final Context context;
  private final PeerClient client;
  private final Function<String, List<SocketAddress>> addresses;

  /** By node, how often no call could be opened; selects among its addresses. */
  private final Map<String, Integer> failures = new ConcurrentHashMap<>();

  /**
   * @param addresses the candidate addresses of a node id, the likeliest first
   */
  public PeerCalls(
      Vertx vertx, PeerClient client, Function<String, List<SocketAddress>> addresses) {
    this.context = vertx.getOrCreateContext();
    this.client = client;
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
    context.runOnContext(_ ->
        send(nodeId, method, request, timeoutMs)
            .onComplete(result::complete, result::completeExceptionally));
    // The JDK's timer also ends calls that are pending when the event loop stops.
    return result
        .orTimeout(timeoutMs, TimeUnit.MILLISECONDS)
        .exceptionally(error -> {
          if (error instanceof QuorateException returned) {
            throw returned;
          }
          String why =
              error instanceof TimeoutException
                  ? "no response within " + timeoutMs + " ms"
                  : Objects.toString(error.getMessage(), error.toString());
          throw ErrorCode.NODE_UNREACHABLE.error(
              "node " + nodeId + " is unreachable from " + client.caller() + ": " + why, error);
        });
  }

  private <Q, R> Future<R> send(String nodeId, Method<Q, R> method, Q request, long timeoutMs) {
    List<SocketAddress> candidates = addresses.apply(nodeId);
    if (candidates.isEmpty()) {
      return Future.failedFuture("its address is unknown");
    }
    int failed = failures.getOrDefault(nodeId, 0);
    Future<GrpcClientRequest<Q, R>> opening =
        client.open(candidates.get(Math.floorMod(failed, candidates.size())), method);
    return opening
        .timeout(timeoutMs, TimeUnit.MILLISECONDS)
        .onFailure(error -> {
          failures.put(nodeId, failed + 1);
          opening.onSuccess(GrpcClientRequest::cancel);
        })
        .compose(call -> PeerClient.send(call, request, timeoutMs));
  }
}
