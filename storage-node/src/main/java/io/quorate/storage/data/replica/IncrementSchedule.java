package io.quorate.storage.data.replica;

import io.quorate.storage.data.apply.GroupStateMachine;
import io.quorate.storage.data.apply.saving.StateSaver;
import io.quorate.storage.data.group.Group;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when the replicas of a node write increments. It bounds the log that all of them together
 * replay after a crash. For one thread, which writes the increments itself.
 */
public final class IncrementSchedule {
  private static final Logger LOG = LoggerFactory.getLogger(IncrementSchedule.class);

  /** A group whose writes have ended for this long saves them, unless they are very few. */
  public static final long IDLE_MS = 10_000;

  /** These few writes are this fraction of the node's limit. */
  private static final int FEW_WRITES_DIVISOR = 64;

  /** The pause after a failure, and between increments that only serve a compaction. */
  static final long RETRY_MS = 60_000;

  /** The longest that blocks of new keys wait for the end of a restore, which may be stuck. */
  static final long MAX_POSTPONED_MS = 600_000;

  private final long maxUnsavedBytes;
  private final LongSupplier monotonicMs;
  private final Map<GroupStateMachine, Activity> activities = new HashMap<>();

  /** What was seen of a replica; times are monotonic. */
  private static final class Activity {
    long unsavedBytes;
    long changedMs;
    long withoutBlocksMs;
    long attemptedMs;
    long snapshotRequestedMs;
    boolean hasFailed;

    Activity(long nowMs) {
      changedMs = nowMs;
      withoutBlocksMs = nowMs;
      attemptedMs = nowMs - RETRY_MS;
      snapshotRequestedMs = nowMs - RETRY_MS;
    }

    boolean hasRested(long nowMs) {
      return nowMs - attemptedMs >= RETRY_MS;
    }

    boolean isBackingOff(long nowMs) {
      return hasFailed && !hasRested(nowMs);
    }
  }

  /**
   * Creates a schedule.
   *
   * @param maxUnsavedBytes the size of the log entries of all groups that may be in no increment
   */
  public IncrementSchedule(long maxUnsavedBytes, LongSupplier monotonicMs) {
    this.maxUnsavedBytes = maxUnsavedBytes;
    this.monotonicMs = monotonicMs;
  }

  /**
   * Writes the increments that are due, the largest first; blocks.
   *
   * @param isRestoring while true, blocks of new keys don't count. They are replayed about as fast
   *     as an increment of them is loaded, so saving them can wait until the restore has ended
   */
  public void tick(List<Group> groups, boolean isDiskFull, boolean isRestoring) {
    activities.keySet().retainAll(groups.stream().map(Group::machine).collect(Collectors.toSet()));
    long nowMs = monotonicMs.getAsLong();
    long unsavedBytes = 0;
    for (Group group : groups) {
      Activity activity = activities.computeIfAbsent(group.machine(), any -> new Activity(nowMs));
      long all = group.machine().saver().unsaved().bytes();
      long withoutBlocks = group.machine().saver().unsaved().bytesWithoutInsertBlocks();
      activity.withoutBlocksMs = withoutBlocks >= all ? nowMs : activity.withoutBlocksMs;
      boolean blocksWait = isRestoring && nowMs - activity.withoutBlocksMs < MAX_POSTPONED_MS;
      long bytes = blocksWait ? withoutBlocks : all;
      activity.changedMs = bytes == activity.unsavedBytes ? activity.changedMs : nowMs;
      activity.unsavedBytes = bytes;
      unsavedBytes += bytes;
    }
    Comparator<Group> bySize = Comparator.comparingLong(group -> activity(group).unsavedBytes);
    for (Group group : groups.stream().sorted(bySize.reversed()).toList()) {
      StateSaver saver = group.machine().saver();
      long bytes = activity(group).unsavedBytes;
      if (isDiskFull) {
        saver.stopKeepingChanges();
      } else if (saver.needsFullSnapshot()) {
        requestFullSnapshot(group, nowMs);
      } else if (isDue(group, unsavedBytes > maxUnsavedBytes, nowMs)) {
        save(group, nowMs);
      } else if (!activity(group).isBackingOff(nowMs)) {
        continue;
      }
      // A group that can't save now must not make all others save after each write.
      unsavedBytes -= bytes;
    }
  }

  private Activity activity(Group group) {
    return Objects.requireNonNull(activities.get(group.machine()));
  }

  private boolean isDue(Group group, boolean isOverLimit, long nowMs) {
    Activity activity = activity(group);
    boolean isIdle =
        nowMs - activity.changedMs >= IDLE_MS
            && activity.unsavedBytes >= maxUnsavedBytes / FEW_WRITES_DIVISOR;
    // The store keeps compacted history until it is in an increment.
    boolean holdsHistory =
        group.machine().upkeep().highestCompactRevision()
            > group.machine().saver().savedPosition().revision();
    return ((isOverLimit || isIdle) && !activity.isBackingOff(nowMs))
        || (holdsHistory && activity.hasRested(nowMs));
  }

  private void save(Group group, long nowMs) {
    Activity activity = activity(group);
    activity.attemptedMs = nowMs;
    try {
      group.machine().saver().saveIncrement();
      activity.hasFailed = false;
    } catch (RuntimeException e) {
      LOG.warn("group {}: an increment was not written", group.groupId(), e);
      activity.hasFailed = true;
    }
  }

  private void requestFullSnapshot(Group group, long nowMs) {
    Activity activity = activity(group);
    if (nowMs - activity.snapshotRequestedMs < RETRY_MS) {
      return;
    }
    activity.snapshotRequestedMs = nowMs;
    var unused =
        group
            .replica()
            .snapshot()
            .exceptionally(
                error -> {
                  LOG.warn("group {}: no full snapshot: {}", group.groupId(), error.getMessage());
                  return null;
                });
  }
}
