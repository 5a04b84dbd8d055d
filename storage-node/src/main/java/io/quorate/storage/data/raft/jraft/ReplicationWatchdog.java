package io.quorate.storage.data.raft.jraft;

import io.quorate.storage.data.raft.LeaderChange.Cause;
import io.quorate.storage.data.raft.jraft.FollowerProgress.Position;
import io.quorate.storage.data.raft.jraft.StallPolicy.Observation;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices a reachable follower that makes no progress, and applies the {@link StallPolicy}. It
 * judges only by the messages on the wire, so it does not need to know the cause. A follower is
 * stalled if it replies to heartbeats and its log stays behind, or if the leader sends it nothing.
 *
 * <p>Confined to the engine's timer, except for {@link #stalls}.
 */
final class ReplicationWatchdog {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicationWatchdog.class);

  /** Even heartbeats that time out follow each other within one election timeout. */
  private static final int SILENT_TIMEOUTS = 2;

  private final ReplicaNode node;
  private final FollowerProgress progress;
  private final SnapshotUploads uploads;
  private final Predicate<String> isConnected;
  private final LongSupplier currentTerm;
  private final Supplier<CompletionStage<String>> transferLeadership;
  private final long silentNanos;
  private final Map<String, Follower> followers = new HashMap<>();
  private final AtomicLong stalls = new AtomicLong();
  private long term;
  private long lastIndexAtLastCheck;

  private static final class Follower {
    final StallPolicy policy = new StallPolicy();
    long stepsAtLastCheck;
  }

  ReplicationWatchdog(
      ReplicaNode node,
      FollowerProgress progress,
      SnapshotUploads uploads,
      Predicate<String> isConnected,
      LongSupplier currentTerm,
      Supplier<CompletionStage<String>> transferLeadership,
      ReplicaOptions options) {
    this.node = node;
    this.progress = progress;
    this.uploads = uploads;
    this.isConnected = isConnected;
    this.currentTerm = currentTerm;
    this.transferLeadership = transferLeadership;
    this.silentNanos = SILENT_TIMEOUTS * 1_000_000L * options.electionTimeoutMs();
  }

  /** How often the watchdog has acted. */
  long stalls() {
    return stalls.get();
  }

  void check() {
    if (!node.isLeader(false)) {
      return;
    }
    long lastIndex = JRaftReplica.whileActive(node::getLastLogIndex, 0);
    long leaderTerm = currentTerm.getAsLong();
    if (leaderTerm != term) {
      term = leaderTerm;
      followers.values().forEach(follower -> follower.policy.newTerm());
    } else {
      Replicators replicators = node.replicators();
      Set<String> nodeIds = replicators.members();
      progress.nodeIds().stream().filter(replicators::has).forEach(nodeIds::add);
      followers.keySet().retainAll(nodeIds);
      nodeIds.forEach(id -> check(id, followers.computeIfAbsent(id, _ -> new Follower())));
    }
    lastIndexAtLastCheck = lastIndex;
  }

  private void check(String nodeId, Follower follower) {
    switch (follower.policy.check(observe(nodeId, follower), !uploads.wasReadRecently())) {
      case NONE -> {}
      case RESTART_REPLICATOR -> {
        if (node.replicators().restart(nodeId)) {
          // The reply to the new replicator's first probe may have come too early for a resend.
          progress.probe(nodeId);
          report("restarted its replicator", nodeId);
        }
      }
      case CHANGE_LEADER -> {
        report("giving up the leadership", nodeId);
        changeLeader(term);
      }
    }
  }

  private Observation observe(String nodeId, Follower follower) {
    Position known = progress.of(nodeId);
    Position position = known != null && known.term() == term ? known : null;
    long steps = position == null ? 0 : position.steps();
    boolean hasAdvanced = steps > follower.stepsAtLastCheck;
    follower.stepsAtLastCheck = steps;
    if (!isConnected.test(nodeId)) {
      return Observation.UNREACHABLE;
    }
    if (progress.lastSnapshot(nodeId).filter(uploads::isProgressing).isPresent()) {
      return Observation.DOWNLOADING;
    }
    if (progress.hasSentHeartbeat(nodeId, silentNanos)) {
      if (position == null || System.nanoTime() - position.heardNanos() > silentNanos) {
        return Observation.UNREACHABLE;
      }
      if (position.matchIndex() >= lastIndexAtLastCheck) {
        return Observation.CAUGHT_UP;
      }
    }
    if (hasAdvanced) {
      return Observation.ADVANCING;
    }
    return progress.hasSentHeartbeat(nodeId, silentNanos) && progress.fitness(nodeId).isImpaired()
        ? Observation.IMPAIRED
        : Observation.STALLED;
  }

  /** Without a successor, a new term of this leader also replaces all of its replication state. */
  private void changeLeader(long stalledTerm) {
    var _ =
        transferLeadership
            .get()
            .whenCompleteAsync(
                (successor, error) -> {
                  if (error != null && node.isLeader() && currentTerm.getAsLong() == stalledTerm) {
                    LOG.warn(
                        "leadership not transferred, starting an election group={} error={}",
                        node.getGroupId(),
                        error.getMessage());
                    node.leaderChanges().expect(Cause.STALLED_FOLLOWER);
                    FastFailover.standInNewTerm(node, stalledTerm);
                  }
                },
                ReplicationExecutor.threads());
  }

  private void report(String action, String nodeId) {
    stalls.incrementAndGet();
    Position position = progress.of(nodeId);
    LOG.warn(
        "follower makes no progress, {} group={} node={} match_index={} last_index={}",
        action,
        node.getGroupId(),
        nodeId,
        position == null ? 0 : position.matchIndex(),
        lastIndexAtLastCheck);
  }
}
