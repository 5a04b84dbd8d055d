package io.quorate.storage.data.replica;

import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.raft.LeaderChange.Cause;
import io.quorate.storage.data.raft.RaftReplica;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers the leadership of every group before a shutdown: a transfer costs callers milliseconds,
 * a leader that vanishes costs them an election timeout. Has a deadline, since a group without a
 * second healthy replica has no successor.
 */
public final class LeadershipHandover {
  private static final Logger LOG = LoggerFactory.getLogger(LeadershipHandover.class);
  private static final long TIMEOUT_MS = 2_000;

  private LeadershipHandover() {}

  public static void transferAll(Replicas replicas) {
    List<CompletableFuture<String>> transfers =
        replicas
            .led()
            .map(Group::replica)
            .flatMap(leader ->
                successor(leader, any -> true)
                    .map(id -> leader.transferLeadership(id, Cause.SHUTDOWN))
                    .stream())
            .map(CompletionStage::toCompletableFuture)
            .toList();
    if (transfers.isEmpty()) {
      return;
    }
    try {
      CompletableFuture.allOf(transfers.toArray(CompletableFuture<?>[]::new))
          .get(TIMEOUT_MS, TimeUnit.MILLISECONDS);
      LOG.info("handed over {} group(s)", transfers.size());
    } catch (ExecutionException | TimeoutException e) {
      long done =
          transfers.stream().filter(t -> t.isDone() && !t.isCompletedExceptionally()).count();
      LOG.warn("only {} of {} group(s) were handed over", done, transfers.size(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Picks a live voter: one that can lead if there is one, then by match index.
   *
   * @param preferred chosen before others, unless they lag
   */
  public static Optional<String> successor(RaftReplica leader, Predicate<String> preferred) {
    RaftReplica.Status status = leader.status();
    String self = status.leaderId();
    return status.members().stream()
        .filter(member -> !member.learner() && member.alive() && !member.nodeId().equals(self))
        .max(
            Comparator.<RaftReplica.Member, Boolean>comparing(
                    member -> preferred.test(member.nodeId()) && status.isUpToDate(member))
                .thenComparing(RaftReplica.Member::canLead)
                .thenComparingLong(RaftReplica.Member::matchIndex))
        .map(RaftReplica.Member::nodeId);
  }
}
