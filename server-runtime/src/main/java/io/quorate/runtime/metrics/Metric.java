package io.quorate.runtime.metrics;

import java.util.Locale;

/** A quantity of which {@link MetricsHistory} keeps a time series. */
public enum Metric {
  REQUESTS(Aggregation.RATE),
  ERRORS(Aggregation.RATE),
  REJECTED(Aggregation.RATE),
  BYTES_PER_SECOND(Aggregation.RATE),
  READS(Aggregation.RATE),
  WRITES(Aggregation.RATE),
  READ_P50_MS(Aggregation.MEAN),
  READ_P99_MS(Aggregation.HIGHEST),
  WRITE_P50_MS(Aggregation.MEAN),
  WRITE_P99_MS(Aggregation.HIGHEST),
  SYNC_P99_MS(Aggregation.HIGHEST),
  KEYS(Aggregation.LAST),
  BYTES(Aggregation.LAST),
  MAX_KEYS(Aggregation.LAST),
  MAX_BYTES(Aggregation.LAST),
  MAX_REQUESTS(Aggregation.LAST),
  WATCHES(Aggregation.MEAN),
  LEADERS(Aggregation.LAST),
  LAG(Aggregation.HIGHEST),
  CPU(Aggregation.MEAN),
  HEAP_BYTES(Aggregation.MEAN),
  DISK_FREE_BYTES(Aggregation.LAST),
  TERM(Aggregation.LAST),
  LOG_BYTES(Aggregation.HIGHEST),
  VOTERS(Aggregation.LAST),
  VOTERS_DOWN(Aggregation.HIGHEST);

  private enum Aggregation {
    RATE,
    MEAN,
    HIGHEST,
    LAST
  }

  private final Aggregation aggregation;

  Metric(Aggregation aggregation) {
    this.aggregation = aggregation;
  }

  /** The name in the admin API. */
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Whether it counts events per second, and so is 0 for an idle tenant. */
  boolean isRate() {
    return aggregation == Aggregation.RATE;
  }

  /** Combines the values of consecutive intervals. NaN stands for an unknown value. */
  float aggregate(float[] values) {
    double result = Double.NaN;
    int known = 0;
    for (float value : values) {
      if (!Float.isNaN(value)) {
        known++;
        result = known == 1 ? value : next(result, value, known);
      }
    }
    return (float) result;
  }

  private double next(double soFar, float value, int count) {
    return switch (aggregation) {
      case RATE, MEAN -> soFar + (value - soFar) / count;
      case HIGHEST -> Math.max(soFar, value);
      case LAST -> value;
    };
  }
}
