package io.quorate.storage.data.commit;

import io.quorate.runtime.fair.Work;

/**
 * How much {@link Work} one tenant's attempts may have in flight. Like a congestion window, it
 * grows while they commit quickly and shrinks while they are slow, whichever group is the
 * bottleneck. Pure, and not thread-safe.
 */
final class AttemptWindow {
  /** Enough to fill log entries even on slow disks. Overloaded tenants divide it between them. */
  private static final long BASE_WORK = 4L * Work.TURN;

  private static final long MAX_WORK = 32L * Work.TURN;
  private static final long FAST_MS = 250;
  private static final long SLOW_MS = 500;

  private long size;
  private long latencyMs;

  AttemptWindow(int overloadedTenants) {
    size = Math.max(Work.TURN, BASE_WORK / (overloadedTenants + 1));
  }

  /** What an attempt counts. Two of the costliest fit, so that one's phases overlap the other's. */
  static long weightOf(long estimate) {
    return Math.min(estimate, BASE_WORK / 2);
  }

  long size() {
    return size;
  }

  /** The moving average of the attempts' durations; 0 before the first has committed. */
  long latencyMs() {
    return latencyMs;
  }

  /**
   * Records a commit that has waited for no lock and no failed group.
   *
   * @param isLimiting whether the window keeps other attempts waiting
   */
  void committed(long weight, long tookMs, boolean isLimiting, int overloadedTenants) {
    latencyMs = latencyMs == 0 ? tookMs : (3 * latencyMs + tookMs) / 4;
    if (tookMs > SLOW_MS) {
      size -= weight / 2;
    } else if (tookMs < FAST_MS && isLimiting) {
      size = Math.min(MAX_WORK, size + weight / 2);
    }
    size = Math.max(size, BASE_WORK / Math.max(1, overloadedTenants));
  }
}
