package io.quorate.runtime.pipeline;

/**
 * Decides when a batch may follow those that are in flight over a slow link.
 *
 * <p>With one batch in flight, batches are as large as they can be, but a request first waits for
 * up to one round trip. So the number of batches grows with the link's delay. They are spread over
 * the round trip: a burst would fill the pipeline, and the next request would wait for its return.
 * Not thread-safe.
 */
public final class Pipeline {
  /** The wait of a batch that may only leave after another one has returned. */
  public static final long FULL = Long.MAX_VALUE;

  /** Raft has this many messages in flight to a follower, so further batches would wait there. */
  private static final int MAX_DEPTH = 8;

  /** Each batch has a fixed cost, which a shorter wait would not be worth. */
  private static final long MIN_INTERVAL_NANOS = 3_000_000;

  private long lastSentNanos;

  /** The number of batches that may be in flight; 1 on a fast link. */
  public static int depth(long tripNanos) {
    return (int) Math.max(1, Math.min(MAX_DEPTH, tripNanos / MIN_INTERVAL_NANOS));
  }

  /**
   * The time until the next batch may leave, or {@link #FULL}.
   *
   * @param tripNanos the part of a batch's round trip that it spends in the network
   */
  public long waitNanos(int inFlight, long tripNanos, long nowNanos) {
    int depth = depth(tripNanos);
    if (inFlight >= depth) {
      return FULL;
    }
    return 2 * inFlight < depth ? 0 : Math.max(0, tripNanos / depth - (nowNanos - lastSentNanos));
  }

  public void sent(long nowNanos) {
    lastSentNanos = nowNanos;
  }
}
