package io.quorate.storage.data.raft.jraft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.PeerId;
import io.quorate.proto.error.ErrorCode;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The next membership change towards the desired voters and learners. A new voter is a learner
 * until it has caught up; then the voters change in one joint consensus.
 *
 * <p>JRaft can add voters directly, but gives up on one that takes longer than an election timeout
 * to load a snapshot, and restarts the transfer. It also rejects a change that turns a learner into
 * a voter, so the learner is removed first; its log stays on its disk.
 */
final class MembershipChange {
  private static final long CONNECT_TIMEOUT_MS = 5_000;
  private static final long CONNECT_CHECK_MS = 20;
  private static final long CATCH_UP_CHECK_MS = 100;
  private static final long PROBE_MS = 1_000;
  private static final long CAUGHT_UP_ENTRIES = 1_000;

  /** A new voter can be elected, and serves nothing until it has applied its log. */
  private static final long MAX_APPLY_LAG_MS = 3_000;

  private final String groupId;
  private final NodeImpl node;
  private final FollowerProgress progress;
  private final ScheduledExecutorService scheduler;
  private final CompletableFuture<Boolean> result = new CompletableFuture<>();
  private volatile boolean changes = true;

  MembershipChange(
      String groupId,
      NodeImpl node,
      FollowerProgress progress,
      ScheduledExecutorService scheduler) {
    this.groupId = groupId;
    this.node = node;
    this.progress = progress;
    this.scheduler = scheduler;
  }

  /**
   * Completes when the change is committed, or after a short wait if a learner is still catching
   * up. The result is false when the group has these members and no change is in progress.
   */
  CompletableFuture<Boolean> to(Configuration now, Set<String> voters, Set<String> learners) {
    Set<PeerId> wantedVoters = peers(voters);
    Set<PeerId> wantedLearners = peers(learners);
    Set<PeerId> promoted = new LinkedHashSet<>(now.getLearners());
    promoted.retainAll(wantedVoters);
    Set<PeerId> newVoters = new LinkedHashSet<>(wantedVoters);
    newVoters.removeAll(now.listPeers());
    newVoters.removeAll(now.listLearners());
    Set<PeerId> added = new LinkedHashSet<>(wantedLearners);
    added.removeAll(now.listPeers());
    added.removeAll(now.listLearners());
    Set<PeerId> otherLearners = new LinkedHashSet<>(now.getLearners());
    otherLearners.removeAll(promoted);
    Configuration next = new Configuration(wantedVoters, otherLearners);
    if (!newVoters.isEmpty()) {
      // Discard the progress of an earlier, deleted replica on the same node.
      newVoters.forEach(peer -> progress.forget(PeerIds.nodeId(peer)));
      run(newVoters, done -> node.addLearners(List.copyOf(newVoters), done));
    } else if (!promoted.isEmpty() && !promoted.stream().allMatch(this::isCaughtUp)) {
      var _ =
          scheduler.schedule(() -> result.complete(true), CATCH_UP_CHECK_MS, TimeUnit.MILLISECONDS);
    } else if (!promoted.isEmpty()) {
      run(promoted, done -> promote(List.copyOf(promoted), next, done));
    } else if (!Set.copyOf(now.getPeers()).equals(wantedVoters)) {
      run(Set.of(), done -> node.changePeers(next, done));
    } else if (now.getLearners().equals(wantedLearners)) {
      // A no-op change, which JRaft rejects while the previous one is uncommitted.
      changes = false;
      run(added, done -> node.changePeers(now, done));
    } else if (wantedLearners.isEmpty()) {
      run(added, done -> node.removeLearners(now.listLearners(), done));
    } else {
      run(added, done -> node.resetLearners(List.copyOf(wantedLearners), done));
    }
    return result;
  }

  private boolean isCaughtUp(PeerId peer) {
    FollowerProgress.Position position = progress.of(PeerIds.nodeId(peer));
    return position != null
        && position.matchIndex() > 0
        && progress.hasApplied(PeerIds.nodeId(peer), position.term(), MAX_APPLY_LAG_MS)
        && node.getLastLogIndex() - position.matchIndex() <= CAUGHT_UP_ENTRIES;
  }

  private void promote(List<PeerId> learners, Configuration next, Closure done) {
    node.removeLearners(
        learners,
        status -> {
          if (status.isOk()) {
            node.changePeers(next, done);
            probeLater(learners);
          } else {
            done.run(status);
          }
        });
  }

  /**
   * JRaft notices that a new voter has caught up only at its next reply. If the last reply came
   * just before JRaft began to wait, an idle group sends no other, and the change would hang.
   */
  private void probeLater(List<PeerId> newVoters) {
    var _ =
        scheduler.schedule(
            () -> {
              if (!result.isDone()) {
                newVoters.forEach(peer -> progress.probe(PeerIds.nodeId(peer)));
                probeLater(newVoters);
              }
            },
            PROBE_MS,
            TimeUnit.MILLISECONDS);
  }

  private static Set<PeerId> peers(Collection<String> nodeIds) {
    Set<PeerId> peers = new LinkedHashSet<>();
    nodeIds.forEach(nodeId -> peers.add(PeerIds.of(nodeId)));
    return peers;
  }

  private void run(Set<PeerId> added, Consumer<Closure> change) {
    runOnceConnected(added, change, System.nanoTime() + CONNECT_TIMEOUT_MS * 1_000_000);
  }

  /** JRaft at once rejects a member without a connection; the first call starts connecting. */
  private void runOnceConnected(Set<PeerId> added, Consumer<Closure> change, long deadlineNanos) {
    for (PeerId peer : added) {
      if (!node.getRpcService().connect(peer.getEndpoint())) {
        if (System.nanoTime() - deadlineNanos > 0) {
          fail(ErrorCode.UNAVAILABLE, "node " + PeerIds.nodeId(peer) + " does not reply");
        } else {
          var _ =
              scheduler.schedule(
                  () -> retry(added, change, deadlineNanos),
                  CONNECT_CHECK_MS,
                  TimeUnit.MILLISECONDS);
        }
        return;
      }
    }
    change.accept(status -> {
      if (status.isOk()) {
        result.complete(changes);
      } else {
        fail(LeadershipTransfer.code(status), String.valueOf(status.getErrorMsg()));
      }
    });
  }

  private void retry(Set<PeerId> added, Consumer<Closure> change, long deadlineNanos) {
    try {
      runOnceConnected(added, change, deadlineNanos);
    } catch (RuntimeException closed) {
      fail(ErrorCode.UNAVAILABLE, String.valueOf(closed.getMessage()));
    }
  }

  private void fail(ErrorCode code, String detail) {
    result.completeExceptionally(
        code.error("membership change of group " + groupId + ": " + detail));
  }
}
