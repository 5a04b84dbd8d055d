package io.quorate.storage.controller;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.ObservedCluster;
import io.quorate.internal.v1.SaveAutopilotRequest;
import io.quorate.internal.v1.StatusRequest;
import io.quorate.proto.catalog.Memberships;
import io.quorate.proto.health.ClusterObservation;
import io.quorate.proto.health.ClusterObservation.NodeAnswer;
import io.quorate.proto.rpc.Methods;
import io.quorate.storage.controller.autopilot.NodeReports;
import io.quorate.storage.controller.autopilot.ObservationHistory;
import io.quorate.storage.rpc.client.PeerCalls;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Requests the status of all nodes while this node leads {@code meta}, and judges it as gateways
 * do. {@link #current} is thread-safe; the rest is for the reconciler thread.
 */
public final class ClusterObserver {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterObserver.class);
  private static final long INTERVAL_MS = 2_000;
  private static final long TIMEOUT_MS = 2_000;
  private static final long MAX_AGE_MS = 6_000;

  private final PeerCalls peers;
  private final Map<String, Long> ownSettings;
  private final Map<String, CompletableFuture<NodeAnswer>> round = new HashMap<>();
  private ObservationHistory history = new ObservationHistory();
  private long term;
  private long sentAtMs;
  private volatile Optional<Timed> latest = Optional.empty();

  private record Timed(ObservedCluster cluster, long sentAtMs) {}

  /**
   * @param ownSettings the autopilot's settings in this node's configuration
   */
  public ClusterObserver(PeerCalls peers, Map<String, Long> ownSettings) {
    this.ownSettings = ownSettings;
    this.peers = peers;
  }

  /** The last observation, unless it is too old to act on. */
  public Optional<ObservedCluster> current() {
    return latest.filter(timed -> nowMs() - timed.sentAtMs() < MAX_AGE_MS).map(Timed::cluster);
  }

  /** Starts or completes a round, and returns whether there is a new observation. */
  boolean tick(CatalogView view, long leaderTerm) {
    long nowMs = nowMs();
    if (leaderTerm != term) {
      term = leaderTerm;
      history = new ObservationHistory();
      latest = Optional.empty();
      round.clear();
      sentAtMs = nowMs - INTERVAL_MS;
    }
    history.noteJobs(view, nowMs);
    if (round.isEmpty() && nowMs - sentAtMs >= INTERVAL_MS) {
      sentAtMs = nowMs;
      Memberships.nodeIds(view).forEach(nodeId -> round.put(nodeId, request(nodeId)));
    }
    if (round.isEmpty() || !round.values().stream().allMatch(CompletableFuture::isDone)) {
      return false;
    }
    Map<String, NodeAnswer> answers = new HashMap<>();
    round.forEach((nodeId, answer) -> answers.put(nodeId, answer.join()));
    round.clear();
    ObservedCluster seen =
        NodeReports.observed(new ClusterObservation(Instant.now(), view, answers), ownSettings);
    latest = Optional.of(new Timed(history.add(view, seen, nowMs), sentAtMs));
    return true;
  }

  /** The outages and settings that the next leader would need, and the catalog lacks. */
  Optional<SaveAutopilotRequest> unsaved(CatalogView view) {
    return history.unsaved(view);
  }

  private CompletableFuture<NodeAnswer> request(String nodeId) {
    long wallMs = System.currentTimeMillis();
    long startMs = nowMs();
    return peers
        .call(nodeId, Methods.NODE_STATUS, StatusRequest.getDefaultInstance(), TIMEOUT_MS)
        .<NodeAnswer>thenApply(
            status ->
                // Another node may have taken over the address.
                status.getNodeId().equals(nodeId)
                    ? new NodeAnswer.Answered(status, wallMs, nowMs() - startMs)
                    : new NodeAnswer.Silent("another node replies"))
        .toCompletableFuture()
        .orTimeout(TIMEOUT_MS, TimeUnit.MILLISECONDS)
        .exceptionally(
            failure -> {
              LOG.debug("no status node={}", nodeId, failure);
              return new NodeAnswer.Silent(failure.toString());
            });
  }

  private static long nowMs() {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
  }
}
