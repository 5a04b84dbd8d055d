package io.quorate.gateway.admin.metrics;

import io.quorate.client.admin.MetricsInfo;
import io.quorate.internal.v1.MetricsReply;
import io.quorate.proto.time.TimeSpan;
import io.quorate.runtime.metrics.MetricsHistory;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The intervals of a response with time series.
 *
 * @param toMs no interval starts later
 */
record TimeAxis(long fromMs, long toMs, long stepMs) {
  private static final String DEFAULT_RANGE = "15m";

  /** Counts of keys and bytes are exact up to this many digits, which a float holds. */
  private static final MathContext DIGITS = new MathContext(7);

  /** Fractions need no more significant digits in a chart. */
  private static final MathContext FRACTION_DIGITS = new MathContext(4);

  /** Returns the axis for a validated range, which is shortened to what the history has. */
  static TimeAxis endingAt(long nowMs, @Nullable String range) {
    long wantedMs =
        TimeSpan.parseMs(Objects.requireNonNullElse(range, DEFAULT_RANGE)).orElseThrow();
    long rangeMs = Math.min(MetricsHistory.MAX_RANGE_MS, wantedMs);
    long stepMs = MetricsHistory.stepMs(rangeMs);
    return new TimeAxis((nowMs - rangeMs) / stepMs * stepMs, nowMs, stepMs);
  }

  /**
   * Places a reply's series on this axis. A node of an earlier release sends no keys, and its
   * series are left out.
   *
   * @param source gives the name for the key of a row
   * @param sinceMs intervals that end before it get no value
   */
  List<MetricsInfo.Series> series(MetricsReply reply, UnaryOperator<String> source, long sinceMs) {
    List<MetricsInfo.Series> all = new ArrayList<>();
    for (MetricsReply.Series one : reply.getSeriesList()) {
      if (!one.getKey().isEmpty()) {
        all.add(
            new MetricsInfo.Series(
                source.apply(one.getKey()),
                one.getName(),
                values(one, reply.getFirstMs(), sinceMs)));
      }
    }
    return all;
  }

  private List<@Nullable Double> values(MetricsReply.Series series, long firstMs, long sinceMs) {
    long lastMs = Math.min(toMs, firstMs + (series.getValuesCount() - 1) * stepMs);
    List<@Nullable Double> values = new ArrayList<>();
    for (long atMs = fromMs; atMs <= lastMs; atMs += stepMs) {
      boolean isKnown = atMs >= firstMs && atMs + stepMs > sinceMs;
      values.add(isKnown ? rounded(series.getValues((int) ((atMs - firstMs) / stepMs))) : null);
    }
    return values;
  }

  private static @Nullable Double rounded(double value) {
    if (!Double.isFinite(value)) {
      return null;
    }
    return new BigDecimal(value)
        .round(value == Math.rint(value) ? DIGITS : FRACTION_DIGITS)
        .doubleValue();
  }
}
