package io.quorate.runtime.metrics;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A kind of thing that has metrics. A sample has one row for each such thing, with a value for each
 * of its kind's metrics. Nodes exchange rows by position, so a list of metrics may only grow at its
 * end.
 */
public enum MetricSource {
  /** All tenants at all gateways. */
  CLUSTER("cluster/", traffic()),
  /** One tenant at all gateways. */
  TENANT("tenant/", traffic()),
  NODE(
      "node/",
      List.of(
          Metric.WRITES,
          Metric.READS,
          Metric.WRITE_P99_MS,
          Metric.READ_P99_MS,
          Metric.SYNC_P99_MS,
          Metric.LEADERS,
          Metric.LAG,
          Metric.CPU,
          Metric.HEAP_BYTES,
          Metric.DISK_FREE_BYTES)),
  /** A Raft group, as its leader sees it. */
  GROUP(
      "group/",
      List.of(Metric.TERM, Metric.LOG_BYTES, Metric.LAG, Metric.VOTERS, Metric.VOTERS_DOWN)),
  /** The gateway that keeps the history. */
  GATEWAY(
      "gateway/",
      List.of(
          Metric.REQUESTS,
          Metric.ERRORS,
          Metric.READ_P50_MS,
          Metric.READ_P99_MS,
          Metric.WRITE_P50_MS,
          Metric.WRITE_P99_MS,
          Metric.WATCHES));

  private final String prefix;

  @SuppressWarnings("ImmutableEnumChecker") // The lists are from List.of.
  private final List<Metric> metrics;

  MetricSource(String prefix, List<Metric> metrics) {
    this.prefix = prefix;
    this.metrics = metrics;
  }

  private static List<Metric> traffic() {
    return List.of(
        Metric.REQUESTS,
        Metric.ERRORS,
        Metric.REJECTED,
        Metric.BYTES_PER_SECOND,
        Metric.READ_P50_MS,
        Metric.READ_P99_MS,
        Metric.WRITE_P50_MS,
        Metric.WRITE_P99_MS,
        Metric.KEYS,
        Metric.BYTES,
        Metric.MAX_KEYS,
        Metric.MAX_BYTES,
        Metric.MAX_REQUESTS);
  }

  /** Returns the kind of a row; empty for a kind of a later release. */
  static Optional<MetricSource> of(String rowKey) {
    return Arrays.stream(values()).filter(kind -> rowKey.startsWith(kind.prefix)).findFirst();
  }

  /** The key of the only row of this kind. In a query, it selects all rows of this kind. */
  public String key() {
    return prefix;
  }

  /** The key of the row of one node, group or tenant. */
  public String key(Object id) {
    return prefix + id;
  }

  /** The id in a key of this kind. */
  public String id(String rowKey) {
    return rowKey.substring(prefix.length());
  }

  List<Metric> metrics() {
    return metrics;
  }

  /** Arranges values as a row, in which NaN stands for each metric without a value. */
  public float[] row(Map<Metric, Double> values) {
    float[] row = new float[metrics.size()];
    for (int i = 0; i < row.length; i++) {
      row[i] = values.getOrDefault(metrics.get(i), Double.NaN).floatValue();
    }
    return row;
  }
}
