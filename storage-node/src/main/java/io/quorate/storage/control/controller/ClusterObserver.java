package io.quorate.storage.control.controller;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.ObservedCluster;
import io.quorate.internal.v1.SaveAutopilotRequest;
import io.quorate.internal.v1.StatusRequest;
import io.quorate.model.catalog.Memberships;
import io.quorate.model.health.ClusterObservation;
import io.quorate.model.health.ClusterObservation.NodeAnswer;
import io.quorate.model.health.StatusPoll;
import io.quorate.proto.rpc.Methods;
import io.quorate.runtime.clock.ClusterClock;
import io.quorate.storage.cluster.client.PeerCalls;
import io.quorate.storage.control.autopilot.NodeReports;
import io.quorate.storage.control.autopilot.ObservationHistory;
import io.quorate.storage.data.raft.RaftReplica.Member;
import io.quorate.storage.platform.clock.MonotonicClock;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Requests the status of all nodes while this node leads {@code meta}, and judges it as gateways
 * do. {@link #current} is thread-safe; the rest is for the reconciler thread.
 */
public final class ClusterObserver {
  private static final long INTERVAL_MS = 2_000;
  private static final long QUIET_INTERVAL_MS = 4_000;
  private static final long TIMEOUT_MS = 2_000;

  /** An observation must last until the next round has waited for a silent node. */
  private static final long MAX_AGE_MS = QUIET_INTERVAL_MS + TIMEOUT_MS + 1_000;

  private final StatusPoll poll;
  private final ClusterClock clock;
  private final Supplier<Map<String, Long>> ownSettings;
  private @Nullable CompletableFuture<Map<String, NodeAnswer>> round;
  private ObservationHistory history = new ObservationHistory();
  private long term;
  private long sentAtMs;
  private volatile Optional<Timed> latest = Optional.empty();

  private record Timed(ObservedCluster cluster, long sentAtMs) {}

  /**
   * @param ownSettings the autopilot's settings in this node's configuration
   */
  public ClusterObserver(
      PeerCalls peers, ClusterClock clock, Supplier<Map<String, Long>> ownSettings) {
    this.ownSettings = ownSettings;
    this.clock = clock;
    StatusRequest request = StatusRequest.getDefaultInstance();
    this.poll =
        new StatusPoll(
            Clock.systemUTC(),
            TIMEOUT_MS,
            nodeId -> peers.call(nodeId, Methods.NODE_STATUS, request, TIMEOUT_MS));
  }

  /** The last observation, unless it is too old to act on. */
  public Optional<ObservedCluster> current() {
    return latest
        .filter(timed -> MonotonicClock.nowMs() - timed.sentAtMs() < MAX_AGE_MS)
        .map(Timed::cluster);
  }

  /**
   * Whether all nodes reply to the heartbeats of {@code meta}. Only then can a round be left out
   * without noticing a dead node later.
   */
  static boolean heartbeatsReach(List<String> nodeIds, List<Member> ofMeta) {
    return ofMeta.stream().filter(Member::alive).map(Member::nodeId).toList().containsAll(nodeIds);
  }

  /** Whether a round waits for the tick that completes it. */
  boolean hasReplies() {
    return round != null && round.isDone();
  }

  /** Starts or completes a round, and returns whether there is a new observation. */
  boolean tick(CatalogView view, long leaderTerm, boolean isQuiet) {
    long intervalMs = isQuiet ? QUIET_INTERVAL_MS : INTERVAL_MS;
    long nowMs = MonotonicClock.nowMs();
    if (leaderTerm != term) {
      term = leaderTerm;
      history = new ObservationHistory();
      latest = Optional.empty();
      round = null;
      sentAtMs = nowMs - intervalMs;
    }
    history.noteJobs(view, nowMs);
    // Rounds begin at multiples of the interval, at which even an idle reconciler makes a pass.
    if (round == null && Math.floorDiv(nowMs, intervalMs) != Math.floorDiv(sentAtMs, intervalMs)) {
      sentAtMs = nowMs;
      round = poll.round(Memberships.nodeIds(view));
    }
    if (round == null || !round.isDone()) {
      return false;
    }
    Map<String, NodeAnswer> answers = round.join();
    round = null;
    ObservedCluster seen =
        NodeReports.observed(
            new ClusterObservation(Instant.ofEpochMilli(clock.nowMs()), view, answers),
            ownSettings.get());
    latest = Optional.of(new Timed(history.add(view, seen, nowMs), sentAtMs));
    return true;
  }

  /** The outages and settings that the next leader would need, and the catalog lacks. */
  Optional<SaveAutopilotRequest> unsaved(CatalogView view) {
    return history.unsaved(view);
  }
}
