package io.quorate.storage.replica;

import io.quorate.internal.v1.Finding;
import io.quorate.storage.apply.DivergenceException;
import io.quorate.storage.group.Group;
import io.quorate.storage.health.Findings;
import io.quorate.storage.mvcc.StoreFailedException;
import io.quorate.storage.replica.ReplicaState.Closed;
import io.quorate.storage.replica.ReplicaState.Failed;
import io.quorate.storage.replica.ReplicaState.Serving;
import io.quorate.storage.replica.ReplicaState.Starting;
import io.quorate.storage.snapshot.SnapshotDamagedException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lifecycle of one group's replica on this node. Any thread may read the state; transitions block
 * and are mutually exclusive.
 */
public final class Replica {
  private static final Logger LOG = LoggerFactory.getLogger(Replica.class);

  private final String nodeId;
  private final String groupId;
  private final List<String> voters;
  private final long joinedEpoch;
  private final RebuildSchedule rebuilds = new RebuildSchedule();
  private volatile ReplicaState state = new Starting();

  Replica(String nodeId, String groupId, List<String> voters, long joinedEpoch) {
    this.nodeId = nodeId;
    this.groupId = groupId;
    this.voters = List.copyOf(voters);
    this.joinedEpoch = joinedEpoch;
  }

  public String groupId() {
    return groupId;
  }

  /** The catalog's epoch when the replica was added to its group; 0: an initial member. */
  public long joinedEpoch() {
    return joinedEpoch;
  }

  public ReplicaState state() {
    return state;
  }

  /** The group, while its replica serves. */
  public Optional<Group> serving() {
    return state instanceof Serving serving && serving.group().machine().failure() == null
        ? Optional.of(serving.group())
        : Optional.empty();
  }

  private static long monotonicMs() {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
  }

  synchronized void open(ReplicaFactory factory) {
    if (!(state instanceof Starting)) {
      return;
    }
    try {
      state = factory.open(groupId, voters, joinedEpoch);
      rebuilds.opened(monotonicMs());
      LOG.info("group {}: replica opened", groupId);
    } catch (CancellationException e) {
      LOG.info("group {}: replica not started: {}", groupId, e.getMessage());
    } catch (ReplicaFailure e) {
      LOG.error(
          "group {}: replica not started: {} {}",
          groupId,
          e.finding().getMessage(),
          e.finding().getRemedy(),
          e);
      state = new Failed(e.finding(), false);
    } catch (RuntimeException | Error e) {
      // Error includes the failure to create a thread.
      LOG.error("group {}: replica not started", groupId, e);
      failed(e, false);
    }
  }

  private void failed(Throwable failure, boolean served) {
    rebuilds.failed(monotonicMs(), served);
    state = new Failed(finding(failure), isRebuildable(failure));
  }

  /** Prepares a replica whose files failed for reopening, if its backoff has elapsed. */
  boolean beginRebuildIfDue() {
    return state instanceof Failed && beginRebuild();
  }

  private synchronized boolean beginRebuild() {
    if (state instanceof Failed failed && failed.rebuildable() && rebuilds.isDue(monotonicMs())) {
      LOG.info("group {}: replica is rebuilt from its snapshot and log", groupId);
      state = new Starting();
      return true;
    }
    return false;
  }

  /**
   * Closes a replica whose state machine failed: otherwise it would keep voting and holding
   * leadership while unable to serve.
   */
  void retireIfFailed() {
    // Checked without the lock, which a replica that is opening may hold for minutes.
    if (state instanceof Serving serving && serving.group().machine().failure() != null) {
      retire();
    }
  }

  private synchronized void retire() {
    if (state instanceof Serving serving) {
      Throwable failure = serving.group().machine().failure();
      if (failure != null) {
        closeQuietly(serving);
        failed(failure, true);
      }
    }
  }

  synchronized void close() {
    ReplicaState before = state;
    state = new Closed();
    if (before instanceof Serving serving) {
      closeQuietly(serving);
    }
  }

  private void closeQuietly(Serving serving) {
    try {
      serving.closer().run();
    } catch (RuntimeException | InternalError e) {
      LOG.error("group {}: replica not closed cleanly", groupId, e);
    }
  }

  /** Whether only the state's files failed, which can be rebuilt from the intact log. */
  private static boolean isRebuildable(Throwable failure) {
    return failure instanceof StoreFailedException
        || failure instanceof UncheckedIOException
        // A write to a mapped file on a full disk.
        || failure instanceof InternalError;
  }

  /** The remedy for an unusable replica: copy it again from the other replicas. */
  public static String repair(String nodeId, String groupId) {
    return "Copy it again from the other replicas: quorate cluster repair %s %s"
        .formatted(nodeId, groupId);
  }

  private Finding finding(Throwable failure) {
    String message = "Group " + groupId + ": " + failure.getMessage();
    String repair = repair(nodeId, groupId);
    if (failure instanceof DivergenceException) {
      return Findings.error(
          "replica_diverged", message, "Copy the data directory for an analysis. " + repair);
    }
    if (failure instanceof SnapshotDamagedException) {
      String unusable = "Group " + groupId + ": the snapshot can't be used: ";
      return Findings.error("snapshot_damaged", unusable + failure.getMessage(), repair);
    }
    return isRebuildable(failure)
        ? Findings.error(
            "store_failed",
            message,
            "The node rebuilds the replica from its snapshot and log by itself, once the disk has"
                + " room. If it fails again and again: "
                + repair)
        : Findings.error(
            "replica_failed",
            "Group " + groupId + ": " + failure,
            "Restart the node: it rebuilds the replica from its snapshot and log. If that fails"
                + " too: "
                + repair);
  }
}
