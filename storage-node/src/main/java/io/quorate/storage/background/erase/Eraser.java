package io.quorate.storage.background.erase;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.quorate.internal.v1.ErasureReport;
import io.quorate.internal.v1.Finding;
import io.quorate.internal.v1.NodeStatus;
import io.quorate.internal.v1.ReplicaErasure;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.time.RepeatedTask;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.mvcc.RevisionException;
import io.quorate.storage.data.mvcc.StoreFailedException;
import io.quorate.storage.data.replica.Replicas;
import io.quorate.storage.data.snapshot.SnapshotArchive;
import io.quorate.storage.platform.clock.MonotonicClock;
import io.quorate.storage.platform.finding.Findings;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drives the erasure of purged data on a node, and reports when it is late. Passes have a thread of
 * their own, so that rounds and ages advance while a large store is copied. Thread-safe.
 */
public final class Eraser implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Eraser.class);
  private static final int CLOSE_TIMEOUT_SECONDS = 10;

  /** What an erasure needs of its node. */
  public interface Host {
    String nodeId();

    /** Requests another node's {@link Eraser#report}; fails if there is no response in time. */
    CompletionStage<NodeStatus> pollErasures(String nodeId, long timeoutMs);

    /** Whether all nodes can apply the steps of a round. */
    boolean hasFormatLevel();

    /** Whether a backup, a restore or the archive needs a led group's history before a revision. */
    boolean readsBefore(Group group, long revision);

    /** The disk's free space; 0 while it counts as full. */
    long freeBytes();

    SnapshotArchive archiveOf(String groupId);

    /** Removes the dropped entries of all groups from the shared log's files; blocks. */
    void rewriteLog();

    /** Asks the group's leader for an entry that changes no key; does not wait. */
    void appendEntry(Group group);
  }

  private final Replicas replicas;
  private final Host host;
  private final ErasureTimes times;
  private final ErasureLedger ledger;
  private final RoundProposer rounds;
  private final PassRunner passes;
  private final ScheduledThreadPoolExecutor threads =
      new ScheduledThreadPoolExecutor(2, new DefaultThreadFactory("erasure", true));

  // Confined to the task that calls tick.
  private long tickedMs = MonotonicClock.nowMs();
  private long savedMs = tickedMs;

  public Eraser(Path dataDir, long deadlineMs, Replicas replicas, Host host) {
    this.replicas = replicas;
    this.host = host;
    this.times = new ErasureTimes(deadlineMs);
    this.ledger = new ErasureLedger(dataDir.resolve("erasure"));
    this.rounds = new RoundProposer(ledger, times, host);
    this.passes = new PassRunner(replicas, ledger, times, host);
  }

  public void start() {
    new RepeatedTask("planning erasures", this::tick)
        .start(threads, times.tickMs(), times.tickMs());
    new RepeatedTask("erasing purged data", passes::tick)
        .start(threads, times.tickMs(), times.tickMs());
  }

  private void tick() {
    long nowMs = MonotonicClock.nowMs();
    ledger.advance(nowMs - tickedMs);
    tickedMs = nowMs;
    followGroups();
    if (nowMs - savedMs >= times.saveMs()) {
      savedMs = nowMs;
      ledger.save();
    }
  }

  /** The lock keeps a deleted replica from returning to the ledger. */
  private synchronized void followGroups() {
    for (Group group : replicas.serving().toList()) {
      try {
        rounds.tick(group);
      } catch (QuorateException | RevisionException | StoreFailedException e) {
        LOG.debug("erasure state not read, retrying group={}", group.groupId(), e);
      }
    }
  }

  /** Schedules the erasure of a deleted replica's log entries, which no later purge reaches. */
  public synchronized void replicaDeleted(String groupId) {
    ledger.replicaDeleted(groupId);
    ledger.save();
  }

  /**
   * The age of the oldest purge whose data may still be in this node's files. A replica that has
   * stopped or is cut off learns of no further purge.
   */
  public double pendingSeconds() {
    return ledger.all().values().stream().mapToLong(ErasureProgress::ageMs).max().orElse(0) / 1e3;
  }

  public double overdueSeconds() {
    return Math.max(0, pendingSeconds() - times.deadlineMs() / 1e3);
  }

  /** What other nodes need to know to take turns with this one. */
  public ErasureReport report() {
    return passes.report();
  }

  /** The number of this node's replicas that have their group's turn. */
  public double activeReplicas() {
    return report().getReplicasMap().values().stream().filter(ReplicaErasure::getHasTurn).count();
  }

  /** A warning for the erasure that is most overdue, if any is. */
  public Optional<Finding> finding() {
    return ledger.all().entrySet().stream()
        .filter(group -> group.getValue().ageMs() > times.deadlineMs())
        .max(Comparator.comparingLong(group -> group.getValue().ageMs()))
        .map(group ->
            Findings.warning(
                "erasure_overdue",
                "Purged data of %s may still be in this node's files after %s seconds: %s."
                    .formatted(
                        group.getKey().equals(ErasureLedger.FORMER_REPLICAS)
                            ? "a former replica"
                            : "group " + group.getKey(),
                        group.getValue().ageMs() / 1_000,
                        obstacle(group.getKey(), group.getValue())),
                "Remove that cause. The node then continues the erasure by itself."));
  }

  private String obstacle(String groupId, ErasureProgress progress) {
    if (!groupId.equals(ErasureLedger.FORMER_REPLICAS) && replicas.serving(groupId).isEmpty()) {
      return replicas.whyNotServing(groupId);
    } else if (progress.needsPass()) {
      return passes.obstacle(groupId);
    } else if (!host.hasFormatLevel()) {
      return "the cluster's upgrade is not complete";
    }
    return progress.begunAgeMs() > 0
        ? "a job or the change archive holds the history, or the group has no leader"
        : "the group has no leader, or its leader has a longer erasure.deadline_ms";
  }

  /** Call it after closing the replicas, which cancels a pass. An interrupt would fail a store. */
  @Override
  public void close() {
    threads.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    threads.shutdown();
    try {
      if (!threads.awaitTermination(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        LOG.info("stopping during an erasure, which the next start repeats");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
