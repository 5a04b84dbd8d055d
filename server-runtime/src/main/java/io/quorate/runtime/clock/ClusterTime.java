package io.quorate.runtime.clock;

/**
 * A reading of the {@link ClusterClock}, in Unix time. The three values are equal unless the clocks
 * are in doubt.
 *
 * @param earliestMs has certainly passed, so deletions by age go by it; 0 if no majority has been
 *     heard
 * @param nowMs the best estimate, for timestamps and schedules
 * @param latestMs has not been exceeded, so a period that protects something begins at it
 */
public record ClusterTime(long earliestMs, long nowMs, long latestMs) {
  /** More than the readings of two nodes differ while both follow the same majority. */
  public static final long MAX_SKEW_MS = 5_000;

  public static ClusterTime exactly(long nowMs) {
    return new ClusterTime(nowMs, nowMs, nowMs);
  }

  public boolean isKnown() {
    return earliestMs > 0;
  }

  /** Whether the timestamp of a past event can only come from a clock that was ahead. */
  public boolean isFuture(long ms) {
    return isKnown() && ms > latestMs + MAX_SKEW_MS;
  }
}
