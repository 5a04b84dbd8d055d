package io.quorate.runtime.metrics;

import io.quorate.internal.v1.MetricsSample;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * The metrics of one interval, as one row of values for each source. It has rows for at most {@link
 * #MAX_TENANTS} tenants: the busiest first, and then idle ones, which differ from sample to sample
 * so that the usage of each is recorded now and then. Groups beyond {@link #MAX_GROUPS} take turns
 * in the same way. Immutable.
 */
public final class IntervalSample {
  static final int MAX_TENANTS = 250;
  static final int MAX_GROUPS = 100;

  private static final int REQUESTS = MetricSource.TENANT.metrics().indexOf(Metric.REQUESTS);

  private final Map<String, float[]> rows;

  /** Whether a tenant with traffic may be without a row. */
  private final boolean omitsTraffic;

  /**
   * Creates a sample that takes over the arrays.
   *
   * @param rows by their {@link MetricSource#key keys}
   * @param seed chooses among the idle tenants if not all fit
   */
  public IntervalSample(Map<String, float[]> rows, long seed) {
    this(rows, false, seed);
  }

  private IntervalSample(Map<String, float[]> all, boolean omitsTraffic, long seed) {
    Map<String, float[]> kept = new HashMap<>();
    // All samples share one copy of each key.
    all.forEach((key, row) -> kept.put(key.intern(), row));
    List<String> omitted =
        all.keySet().stream()
            .filter(key -> key.startsWith(MetricSource.TENANT.key()))
            .sorted(
                Comparator.comparingDouble((String key) -> -requests(all.get(key)))
                    .thenComparingLong(key -> shuffled(key, seed)))
            .skip(MAX_TENANTS)
            .toList();
    omitted.forEach(kept::remove);
    all.keySet().stream()
        .filter(key -> key.startsWith(MetricSource.GROUP.key()))
        .sorted(Comparator.comparingLong(key -> shuffled(key, seed)))
        .skip(MAX_GROUPS)
        .forEach(kept::remove);
    this.rows = Map.copyOf(kept);
    this.omitsTraffic =
        omitsTraffic || (!omitted.isEmpty() && requests(all.get(omitted.get(0))) > 0);
  }

  private static float requests(float @Nullable [] row) {
    return row == null || Float.isNaN(row[REQUESTS]) ? 0 : row[REQUESTS];
  }

  private static long shuffled(String key, long seed) {
    return new SplittableRandom(31 * seed + key.hashCode()).nextLong();
  }

  Set<String> keys() {
    return rows.keySet();
  }

  /** Returns the value at an index of the kind's metrics; NaN if it is unknown. */
  float value(MetricSource kind, String key, int index) {
    float[] row = rows.get(key);
    if (row != null) {
      return row[index];
    }
    boolean isIdle = kind == MetricSource.TENANT && !omitsTraffic && hasTraffic();
    return isIdle && kind.metrics().get(index).isRate() ? 0 : Float.NaN;
  }

  /** Whether gateways have reported in this interval. */
  private boolean hasTraffic() {
    float[] cluster = rows.get(MetricSource.CLUSTER.key());
    return cluster != null && !Float.isNaN(cluster[REQUESTS]);
  }

  /** Combines the samples of consecutive intervals, which are in the order of time. */
  static IntervalSample aggregate(List<IntervalSample> samples, long seed) {
    Map<String, float[]> rows = new HashMap<>();
    for (IntervalSample sample : samples) {
      sample.keys().forEach(key -> rows.computeIfAbsent(key, absent -> aggregate(samples, key)));
    }
    return new IntervalSample(rows, samples.stream().anyMatch(sample -> sample.omitsTraffic), seed);
  }

  private static float[] aggregate(List<IntervalSample> samples, String key) {
    MetricSource kind = MetricSource.of(key).orElseThrow();
    float[] row = new float[kind.metrics().size()];
    float[] values = new float[samples.size()];
    for (int index = 0; index < row.length; index++) {
      for (int i = 0; i < values.length; i++) {
        values[i] = samples.get(i).value(kind, key, index);
      }
      row[index] = kind.metrics().get(index).aggregate(values);
    }
    return row;
  }

  /**
   * Joins samples of one interval from several nodes. Of two rows with one key, the last counts.
   */
  public static IntervalSample join(Collection<MetricsSample> parts, long seed) {
    Map<String, float[]> rows = new HashMap<>();
    for (MetricsSample part : parts) {
      for (MetricsSample.Row row : part.getRowsList()) {
        MetricSource.of(row.getKey()).ifPresent(kind -> rows.put(row.getKey(), values(kind, row)));
      }
    }
    return new IntervalSample(rows, parts.stream().anyMatch(MetricsSample::getOmitsTraffic), seed);
  }

  /** A node of another release may send more or fewer values. */
  private static float[] values(MetricSource kind, MetricsSample.Row row) {
    float[] values = new float[kind.metrics().size()];
    Arrays.fill(values, Float.NaN);
    for (int i = 0; i < Math.min(values.length, row.getValuesCount()); i++) {
      values[i] = row.getValues(i);
    }
    return values;
  }

  /** Returns the rows as a message, without a time. */
  public MetricsSample.Builder toMessage() {
    MetricsSample.Builder message = MetricsSample.newBuilder().setOmitsTraffic(omitsTraffic);
    rows.forEach((key, values) -> {
      MetricsSample.Row.Builder row = message.addRowsBuilder().setKey(key);
      for (float value : values) {
        row.addValues(value);
      }
    });
    return message;
  }
}
