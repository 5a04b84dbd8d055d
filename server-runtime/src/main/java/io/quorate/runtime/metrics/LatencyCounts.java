package io.quorate.runtime.metrics;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicIntegerArray;

/**
 * Counts requests by their duration. The counts of several gateways can be added, which their
 * quantiles can't. Gateways send them by position, so the bounds must not change. Thread-safe.
 */
public final class LatencyCounts {
  /** Few buckets, since each costs a series in Prometheus; densest in the low milliseconds. */
  private static final double[] BOUNDS_MS = {
    0.25, 0.5, 1, 2, 3, 5, 8, 13, 25, 50, 100, 250, 500, 1_000, 2_500, 5_000
  };

  private static final double NANOS_PER_MS = 1e6;

  /** The last one counts the requests above the highest bound. */
  private final AtomicIntegerArray counts = new AtomicIntegerArray(BOUNDS_MS.length + 1);

  /** The upper bounds of the buckets. */
  public static Duration[] bounds() {
    return Arrays.stream(BOUNDS_MS)
        .mapToObj(ms -> Duration.ofNanos((long) (ms * NANOS_PER_MS)))
        .toArray(Duration[]::new);
  }

  /** Counts a request. */
  public void record(long nanos) {
    int bucket = 0;
    while (bucket < BOUNDS_MS.length && nanos > BOUNDS_MS[bucket] * NANOS_PER_MS) {
      bucket++;
    }
    counts.incrementAndGet(bucket);
  }

  /** Returns the counts without trailing zeros, and resets them. */
  public List<Integer> drain() {
    List<Integer> drained = new ArrayList<>();
    int used = 0;
    for (int i = 0; i < counts.length(); i++) {
      drained.add(counts.getAndSet(i, 0));
      used = drained.get(i) > 0 ? i + 1 : used;
    }
    return drained.subList(0, used);
  }

  /** Adds a result of {@link #drain}. */
  public void add(List<Integer> drained) {
    for (int i = 0; i < Math.min(drained.size(), counts.length()); i++) {
      counts.addAndGet(i, drained.get(i));
    }
  }

  /** Estimates a quantile in milliseconds; NaN without requests. */
  public double quantileMs(double quantile) {
    double[] upTo = new double[counts.length()];
    for (int i = 0; i < upTo.length; i++) {
      upTo[i] = counts.get(i) + (i > 0 ? upTo[i - 1] : 0);
    }
    return new CumulativeHistogram(BOUNDS_MS, upTo, upTo[BOUNDS_MS.length])
        .quantileSince(CumulativeHistogram.EMPTY, quantile);
  }
}
