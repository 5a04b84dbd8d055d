package io.quorate.model.health;

import io.quorate.internal.v1.NodeStatus;
import io.quorate.model.health.ClusterObservation.NodeAnswer;
import io.quorate.proto.error.QuorateException;
import java.time.Clock;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Requests the status of nodes in parallel, for gateways and for the controller.
 *
 * @param timeoutMs the time after which a request fails
 * @param request requests the status of a node by its id, and enforces the timeout
 */
public record StatusPoll(
    Clock clock, long timeoutMs, Function<String, CompletionStage<NodeStatus>> request) {
  private static final Logger log = LoggerFactory.getLogger(StatusPoll.class);

  /** Makes one round of requests. It never fails: a node that gives no status is silent. */
  public CompletableFuture<Map<String, NodeAnswer>> round(List<String> nodeIds) {
    Map<String, CompletableFuture<NodeAnswer>> pending = new HashMap<>();
    nodeIds.forEach(nodeId -> pending.put(nodeId, poll(nodeId)));
    return CompletableFuture.allOf(pending.values().toArray(CompletableFuture<?>[]::new))
        .thenApply(all -> {
          Map<String, NodeAnswer> answers = new HashMap<>();
          pending.forEach((nodeId, answer) -> answers.put(nodeId, answer.join()));
          return answers;
        });
  }

  private CompletableFuture<NodeAnswer> poll(String nodeId) {
    long sentAtMs = clock.millis();
    long sentNanos = System.nanoTime();
    return request
        .apply(nodeId)
        .<NodeAnswer>thenApply(status ->
            // Another node may have taken over the address.
            status.getNodeId().equals(nodeId)
                ? new NodeAnswer.Answered(
                    status, sentAtMs, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - sentNanos))
                : new NodeAnswer.Silent(
                    "node " + status.getNodeId() + " replies at its address", true))
        .exceptionally(failure -> new NodeAnswer.Silent(reason(nodeId, failure)))
        .toCompletableFuture();
  }

  private String reason(String nodeId, Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    log.debug("no status node={}", nodeId, cause);
    String late = "no response within " + timeoutMs + " ms";
    if (cause instanceof TimeoutException) {
      return late;
    }
    if (cause instanceof QuorateException error) {
      return switch (error.code()) {
        case OUTCOME_UNKNOWN, DEADLINE_EXCEEDED -> late;
        // The operating system's message has numbers that mean nothing to an operator.
        case UNAVAILABLE ->
            error.detail().contains("refused") ? "connection refused" : error.detail();
        default -> error.detail();
      };
    }
    log.error("asking {} for its status failed", nodeId, failure);
    return "its response could not be read";
  }
}
