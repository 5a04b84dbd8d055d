package io.quorate.runtime.metrics;

import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.distribution.CountAtBucket;
import io.micrometer.core.instrument.distribution.HistogramSnapshot;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/** A cumulative histogram of durations: the number of observations up to each bound. Immutable. */
public final class CumulativeHistogram {
  /** A histogram without buckets or observations. */
  public static final CumulativeHistogram EMPTY =
      new CumulativeHistogram(new double[0], new double[0], 0);

  private final double[] boundsMs;
  private final double[] counts;
  private final double total;

  /**
   * Creates a histogram that takes over the arrays.
   *
   * @param total all observations, including those above the last bound
   */
  CumulativeHistogram(double[] boundsMs, double[] counts, double total) {
    this.boundsMs = boundsMs;
    this.counts = counts;
    this.total = total;
  }

  /** The histogram of a timer, which must publish its buckets. */
  public static CumulativeHistogram of(Timer timer) {
    HistogramSnapshot snapshot = timer.takeSnapshot();
    CountAtBucket[] buckets = snapshot.histogramCounts();
    return new CumulativeHistogram(
        Arrays.stream(buckets).mapToDouble(one -> one.bucket(TimeUnit.MILLISECONDS)).toArray(),
        Arrays.stream(buckets).mapToDouble(CountAtBucket::count).toArray(),
        snapshot.count());
  }

  /** Estimates a quantile of the observations since an earlier state; NaN if there were none. */
  double quantileSince(CumulativeHistogram before, double quantile) {
    double wanted = quantile * (total - before.total);
    if (wanted <= 0) {
      return Double.NaN;
    }
    double lower = 0;
    double below = 0;
    for (int i = 0; i < boundsMs.length; i++) {
      double count = counts[i] - (i < before.counts.length ? before.counts[i] : 0);
      if (count >= wanted) {
        return lower + (boundsMs[i] - lower) * (wanted - below) / (count - below);
      }
      lower = boundsMs[i];
      below = count;
    }
    return lower;
  }
}
