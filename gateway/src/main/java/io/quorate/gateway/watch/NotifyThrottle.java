package io.quorate.gateway.watch;

/**
 * Throttles a broadcast's notifications, based on how long the last one took.
 *
 * <p>Notifying a batch costs much the same however many changes there are, so fewer notifications
 * cost less, and each adds latency. While all batches together are cheap there is no delay; else a
 * third of the event loop's time is left to other work.
 *
 * @param pauseNanos until the next batch is notified
 * @param fetchDelayNanos until a group that has returned changes is polled again
 */
record NotifyThrottle(long pauseNanos, long fetchDelayNanos) {
  static final NotifyThrottle START = new NotifyThrottle(0, 0);

  private static final long CHEAP_NANOS = 500_000;

  /** A notification may have taken long because the process was paused. */
  private static final long MAX_NANOS = 20_000_000;

  /** How often a group is polled in one round over all batches. */
  private static final int POLLS_PER_ROUND = 8;

  static NotifyThrottle after(long tookNanos, int batches) {
    if (tookNanos * batches < CHEAP_NANOS) {
      return START;
    }
    long turn = tookNanos + tookNanos / 2;
    long pollDelay = Math.max(turn, turn * batches / POLLS_PER_ROUND);
    return new NotifyThrottle(Math.min(MAX_NANOS, tookNanos / 2), Math.min(MAX_NANOS, pollDelay));
  }
}
