package io.quorate.runtime.pipeline;

/**
 * A windowed minimum of round trips, which estimates a link's delay. An average would grow with the
 * load, and make an overloaded server look distant. The estimate follows a shorter delay at once,
 * and a longer one within two periods. Not thread-safe.
 */
public final class MinRoundTrip {
  private static final long PERIOD_NANOS = 2_000_000_000;

  /** A period lasts until it has this many samples, so that a few slow ones don't count. */
  private static final int PERIOD_SAMPLES = 8;

  private long previousNanos;
  private long currentNanos;
  private long periodStartNanos;
  private long samples;

  public void add(long tripNanos, long nowNanos) {
    if (samples++ == 0) {
      periodStartNanos = nowNanos;
      currentNanos = Long.MAX_VALUE;
    }
    currentNanos = Math.min(currentNanos, Math.max(0, tripNanos));
    if (samples >= PERIOD_SAMPLES && nowNanos - periodStartNanos >= PERIOD_NANOS) {
      previousNanos = currentNanos;
      samples = 0;
    }
  }

  /** The estimate; 0 until the first period has ended. */
  public long nanos() {
    return Math.min(previousNanos, currentNanos);
  }
}
