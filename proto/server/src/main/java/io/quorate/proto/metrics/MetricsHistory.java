package io.quorate.proto.metrics;

import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.distribution.CountAtBucket;
import io.micrometer.core.instrument.distribution.HistogramSnapshot;
import io.quorate.internal.v1.MetricsReply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The last two hours of a process's most important metrics, in memory, so that an operator sees
 * them without Prometheus. Thread-safe.
 */
public final class MetricsHistory {
  /** The sampling interval. */
  public static final long STEP_MS = 5_000;

  static final int STEPS = 1_440;

  /** The longest range that can be queried. */
  public static final long MAX_RANGE_MS = STEP_MS * STEPS;

  private static final int MAX_POINTS = 2_000;

  private final LongSupplier clockMs;
  private volatile long scrapedAtMs;

  // Guarded by this.
  private final List<Series> all = new ArrayList<>();

  /** The step number of the newest sample, counted from the Unix epoch. */
  private long newest = -1;

  /** A ring buffer of one metric's samples, and whether they aggregate by maximum or mean. */
  private static final class Series {
    final String name;
    final DoubleSupplier value;
    final boolean isPeak;
    final float[] values = new float[STEPS];

    Series(String name, boolean isPeak, DoubleSupplier value) {
      this.name = name;
      this.value = value;
      this.isPeak = isPeak;
      Arrays.fill(values, Float.NaN);
    }
  }

  /**
   * A cumulative histogram since process start: the number of observations up to each bound.
   *
   * @param total all observations, including those above the last bound
   */
  public record Buckets(double[] bounds, double[] counts, double total) {

    /** The histogram of a timer, in milliseconds. The timer must publish its buckets. */
    public static Buckets of(Timer timer) {
      HistogramSnapshot snapshot = timer.takeSnapshot();
      CountAtBucket[] buckets = snapshot.histogramCounts();
      return new Buckets(
          Arrays.stream(buckets).mapToDouble(one -> one.bucket(TimeUnit.MILLISECONDS)).toArray(),
          Arrays.stream(buckets).mapToDouble(CountAtBucket::count).toArray(),
          snapshot.count());
    }
  }

  /**
   * @param clockMs the wall clock
   */
  public MetricsHistory(LongSupplier clockMs) {
    this.clockMs = clockMs;
  }

  /** Records that Prometheus has scraped the metrics. */
  public void scraped() {
    scrapedAtMs = clockMs.getAsLong();
  }

  /** The time of the last scrape; 0: never. */
  public long scrapedAtMs() {
    return scrapedAtMs;
  }

  /** Adds a gauge whose samples are aggregated by their mean. */
  public synchronized MetricsHistory gauge(String name, DoubleSupplier value) {
    all.add(new Series(name, false, value));
    return this;
  }

  /** Adds a gauge whose samples are aggregated by their maximum. */
  public synchronized MetricsHistory peak(String name, DoubleSupplier value) {
    all.add(new Series(name, true, value));
    return this;
  }

  /** Adds the per-second rate of a counter. */
  public MetricsHistory rate(String name, DoubleSupplier total) {
    double[] before = {Double.NaN, Double.NaN};
    return gauge(
        name,
        () -> {
          double now = total.getAsDouble();
          double nowMs = clockMs.getAsLong();
          // There is no rate for a step in which the clock was set back.
          double rate =
              nowMs > before[1] ? (now - before[0]) * 1_000 / (nowMs - before[1]) : Double.NaN;
          before[0] = now;
          before[1] = nowMs;
          return rate;
        });
  }

  /** Adds a quantile of the observations since the previous sample; no value if there were none. */
  public MetricsHistory quantile(String name, double quantile, Supplier<Buckets> measured) {
    Buckets[] before = {new Buckets(new double[0], new double[0], 0)};
    return peak(
        name,
        () -> {
          Buckets now = measured.get();
          double result = quantile(quantile, before[0], now);
          before[0] = now;
          return result;
        });
  }

  private static double quantile(double quantile, Buckets before, Buckets now) {
    double wanted = quantile * (now.total() - before.total());
    if (wanted <= 0) {
      return Double.NaN;
    }
    double lower = 0;
    double below = 0;
    for (int i = 0; i < now.bounds().length; i++) {
      double upper = now.bounds()[i];
      double count = now.counts()[i] - (i < before.counts().length ? before.counts()[i] : 0);
      if (count >= wanted) {
        return lower + (upper - lower) * (wanted - below) / (count - below);
      }
      lower = upper;
      below = count;
    }
    return lower;
  }

  /** To be called every {@link #STEP_MS}. Steps that were missed stay empty. */
  public synchronized void sample() {
    long step = clockMs.getAsLong() / STEP_MS;
    long missed = Math.min(STEPS, Math.max(0, step - newest - 1));
    for (Series series : all) {
      for (long i = step - missed; i < step; i++) {
        series.values[(int) (i % STEPS)] = Float.NaN;
      }
      series.values[(int) (step % STEPS)] = (float) series.value.getAsDouble();
    }
    newest = step;
  }

  /**
   * Returns the history since {@code fromMs}.
   *
   * @param stepMs the interval that each value covers, a multiple of {@link #STEP_MS}
   */
  public synchronized MetricsReply read(long fromMs, long stepMs) {
    long merged = Math.max(1, stepMs / STEP_MS);
    long first = Math.max(fromMs / STEP_MS, newest - STEPS + 1) / merged * merged;
    long points = newest < first ? 0 : Math.min(MAX_POINTS, (newest - first) / merged + 1);
    MetricsReply.Builder reply =
        MetricsReply.newBuilder().setFirstMs(first * STEP_MS).setStepMs(merged * STEP_MS);
    for (Series series : all) {
      MetricsReply.Series.Builder values = reply.addSeriesBuilder().setName(series.name);
      for (long point = 0; point < points; point++) {
        values.addValues(merged(series, first + point * merged, merged));
      }
    }
    return reply.build();
  }

  private float merged(Series series, long first, long steps) {
    double result = Double.NaN;
    int count = 0;
    for (long step = Math.max(first, newest - STEPS + 1);
        step < first + steps && step <= newest;
        step++) {
      float value = series.values[(int) (step % STEPS)];
      if (!Float.isNaN(value)) {
        count++;
        result = count == 1 ? value : series.isPeak ? Math.max(result, value) : result + value;
      }
    }
    return (float) (series.isPeak ? result : result / count);
  }
}
