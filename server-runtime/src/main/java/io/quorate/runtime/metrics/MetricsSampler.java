package io.quorate.runtime.metrics;

import java.util.EnumMap;
import java.util.Map;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Turns a process's meters into one row for each interval. Thread-safe. */
public final class MetricsSampler {
  private final MetricSource kind;
  private final LongSupplier clockMs;

  // Guarded by this.
  private final Map<Metric, DoubleSupplier> meters = new EnumMap<>(Metric.class);

  /** Creates a sampler without meters. */
  public MetricsSampler(MetricSource kind, LongSupplier clockMs) {
    this.kind = kind;
    this.clockMs = clockMs;
  }

  /** Adds a metric that is read as it is. */
  public synchronized MetricsSampler gauge(Metric metric, DoubleSupplier value) {
    meters.put(metric, value);
    return this;
  }

  /** Adds the per-second rate of a counter. */
  public MetricsSampler rate(Metric metric, DoubleSupplier total) {
    double[] before = {Double.NaN, Double.NaN};
    return gauge(
        metric,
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
  public MetricsSampler quantile(
      Metric metric, double quantile, Supplier<CumulativeHistogram> measured) {
    CumulativeHistogram[] before = {CumulativeHistogram.EMPTY};
    return gauge(
        metric,
        () -> {
          CumulativeHistogram now = measured.get();
          double result = now.quantileSince(before[0], quantile);
          before[0] = now;
          return result;
        });
  }

  /** Returns the row for the time since the previous call. */
  public synchronized float[] sample() {
    Map<Metric, Double> values = new EnumMap<>(Metric.class);
    meters.forEach((metric, meter) -> values.put(metric, meter.getAsDouble()));
    return kind.row(values);
  }
}
