package io.quorate.gateway.batch;

import java.util.Arrays;

/**
 * The backoff of requests that retry by themselves, outside of a batch. It also spaces a tenant's
 * retries, so that many waiting requests add little load to a group that is already in trouble. On
 * its event loop only.
 */
public final class RetryBudget {
  /** A tenant may retry 500 times a second, after a burst of 100 retries. */
  private static final long SPACING_NANOS = 2_000_000;

  private static final long BURST_NANOS = 100 * SPACING_NANOS;
  private static final long MAX_DELAY_NANOS = 1_000_000_000;

  private final LoopTimer timer;

  /** When each tenant's next retry is due. Tenants whose ids collide share an entry. */
  private final long[] dueNanos = new long[1_024];

  RetryBudget(LoopTimer timer) {
    this.timer = timer;
    Arrays.fill(dueNanos, timer.nanoTime() - BURST_NANOS);
  }

  /** Counts a retry, and returns the delay before it. */
  public int delayMs(int tenantId, int attempt) {
    int entry = Math.floorMod(tenantId, dueNanos.length);
    long now = timer.nanoTime();
    long waitNanos = Math.clamp(dueNanos[entry] - now, -BURST_NANOS, MAX_DELAY_NANOS);
    dueNanos[entry] = now + waitNanos + SPACING_NANOS;
    return timer.backoffMs(attempt) + (int) Math.max(0, waitNanos / 1_000_000);
  }
}
