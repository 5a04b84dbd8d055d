package io.quorate.storage.background.scrub;

import java.util.function.LongSupplier;

/**
 * When one replica is scrubbed: soon after it was opened with existing files, then at an interval,
 * and whenever an operator requests it. Times are monotonic milliseconds. Not thread-safe.
 */
final class ScrubSchedule {
  /** A start verifies no files. The delay leaves the cores to the replay of the logs. */
  static final long AFTER_OPENING_MS = 60_000;

  /** The longest that a scheduled scrub waits for restores, whose owners are waiting too. */
  static final long MAX_POSTPONED_MS = 3_600_000;

  private static final long NEVER = Long.MAX_VALUE;

  private final LongSupplier intervalMs;
  private long waitsSinceMs = NEVER;
  private long longestWaitMs;
  private boolean isRequested;

  /**
   * @param intervalMs 0: only on request
   */
  ScrubSchedule(LongSupplier intervalMs) {
    this.intervalMs = intervalMs;
  }

  /**
   * @param isNew whether the replica has no files from earlier
   */
  void opened(long nowMs, boolean isNew) {
    beginWait(nowMs, isNew ? NEVER : AFTER_OPENING_MS);
  }

  void request() {
    isRequested = true;
  }

  boolean isDue(long nowMs) {
    long waitMs = Math.min(intervalMs.getAsLong(), longestWaitMs);
    return isRequested || (waitMs > 0 && nowMs - waitMs >= waitsSinceMs);
  }

  /** Whether a scrub may begin. Only a requested or an overdue one begins beside a restore. */
  boolean mayBegin(long nowMs, boolean isRestoring) {
    return isDue(isRestoring ? nowMs - MAX_POSTPONED_MS : nowMs);
  }

  /** A request that arrives from now on needs a further scrub. */
  void begun(long nowMs) {
    isRequested = false;
    beginWait(nowMs, NEVER);
  }

  /** The interval is a pause, so a scrub that outlasts it does not run all the time. */
  void ended(long nowMs) {
    beginWait(nowMs, NEVER);
  }

  private void beginWait(long nowMs, long atMostMs) {
    waitsSinceMs = nowMs;
    longestWaitMs = atMostMs;
  }
}
