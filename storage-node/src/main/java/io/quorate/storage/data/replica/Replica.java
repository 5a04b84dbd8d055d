package io.quorate.storage.data.replica;

import io.quorate.internal.v1.Finding;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.replica.ReplicaState.Closed;
import io.quorate.storage.data.replica.ReplicaState.Failed;
import io.quorate.storage.data.replica.ReplicaState.Remedy;
import io.quorate.storage.data.replica.ReplicaState.Serving;
import io.quorate.storage.data.replica.ReplicaState.Starting;
import io.quorate.storage.platform.clock.MonotonicClock;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lifecycle of one group's replica on this node. Any thread may read the state; transitions block
 * and are mutually exclusive.
 */
public final class Replica {
  private static final Logger LOG = LoggerFactory.getLogger(Replica.class);

  private final FailureDiagnosis diagnosis;
  private final String groupId;
  private final List<String> voters;
  private final long joinedEpoch;
  private final RebuildSchedule rebuilds = new RebuildSchedule();
  private volatile ReplicaState state = new Starting();

  Replica(FailureDiagnosis diagnosis, String groupId, List<String> voters, long joinedEpoch) {
    this.diagnosis = diagnosis;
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

  synchronized void open(ReplicaFactory factory) {
    if (!(state instanceof Starting)) {
      return;
    }
    try {
      state = factory.open(groupId, voters, joinedEpoch);
      rebuilds.opened(MonotonicClock.nowMs());
      LOG.info("group {}: replica opened", groupId);
    } catch (CancellationException e) {
      LOG.info("group {}: replica not started: {}", groupId, e.getMessage());
    } catch (RuntimeException | Error e) {
      // Error includes the failure to create a thread.
      Finding finding = failed(e, false);
      LOG.error(
          "group {}: replica not started: {} {}",
          groupId,
          finding.getMessage(),
          finding.getRemedy(),
          e);
    }
  }

  private Finding failed(Throwable failure, boolean served) {
    rebuilds.failed(MonotonicClock.nowMs(), served);
    Failed failed = diagnosis.of(groupId, failure, served, MonotonicClock.nowMs());
    state = failed;
    return failed.finding();
  }

  /** Whether it needs a copy from the other replicas. */
  boolean needsRepair() {
    return state instanceof Failed failed
        && (failed.remedy() == Remedy.REPAIR || failed.remedy() == Remedy.REBUILD_OR_REPAIR);
  }

  /** Resets the backoff of rebuilds, since a scrub has read the whole store without a failure. */
  public void passedScrub() {
    rebuilds.recovered();
  }

  /** Prepares a replica whose files failed for reopening, if its backoff has elapsed. */
  boolean beginRebuildIfDue() {
    return state instanceof Failed && beginRebuild();
  }

  private synchronized boolean beginRebuild() {
    if (state instanceof Failed failed
        && (failed.remedy() == Remedy.REBUILD || failed.remedy() == Remedy.REBUILD_OR_REPAIR)
        && rebuilds.isDue(MonotonicClock.nowMs())) {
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
    if (state instanceof Serving serving) {
      serving.group().machine().upkeep().checkStore();
      if (serving.group().machine().failure() != null) {
        retire();
      }
    }
  }

  private synchronized void retire() {
    if (state instanceof Serving serving) {
      Throwable failure = serving.group().machine().failure();
      if (failure != null) {
        closeQuietly(serving);
        var _ = failed(failure, true);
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
}
