package io.quorate.storage.service.metrics;

import io.quorate.internal.v1.ShareRequest;
import io.quorate.internal.v1.TenantDemand;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.TenantUsage;
import io.quorate.internal.v1.TrafficDelta;
import io.quorate.internal.v1.UsageTotals;
import io.quorate.model.catalog.TenantDirectory;
import io.quorate.runtime.metrics.LatencyCounts;
import io.quorate.runtime.metrics.Metric;
import io.quorate.runtime.metrics.MetricSource;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Turns the gateways' reports and the groups' usage into one row for each tenant, and one for the
 * cluster. It runs at the leader of {@code meta}, which receives both. Thread-safe.
 */
public final class TenantSampler {
  /** The reports of each gateway since the last sample. Guarded by this. */
  private Map<String, Reports> gateways = new HashMap<>();

  /** Rates are computed for each gateway, because its reports don't line up with the samples. */
  private static final class Reports {
    long intervalMs;
    final Map<Integer, Traffic> tenants = new HashMap<>();
  }

  /** Counts of events, or their rates. */
  private static final class Traffic {
    final Map<Metric, Double> values = new EnumMap<>(Metric.class);
    final LatencyCounts reads = new LatencyCounts();
    final LatencyCounts writes = new LatencyCounts();

    Traffic() {
      add(TrafficDelta.getDefaultInstance());
    }

    void add(TrafficDelta delta) {
      values.merge(Metric.REQUESTS, (double) delta.getRequests(), Double::sum);
      values.merge(Metric.ERRORS, (double) delta.getErrors(), Double::sum);
      values.merge(Metric.REJECTED, (double) delta.getRejected(), Double::sum);
      values.merge(Metric.BYTES_PER_SECOND, (double) delta.getBytes(), Double::sum);
      reads.add(delta.getReadLatencyList());
      writes.add(delta.getWriteLatencyList());
    }

    /** Adds counts to these rates. It takes the latencies away from {@code counts}. */
    void addRates(Traffic counts, long intervalMs, Traffic total) {
      List<Integer> readCounts = counts.reads.drain();
      List<Integer> writeCounts = counts.writes.drain();
      for (Traffic rates : List.of(this, total)) {
        counts.values.forEach(
            (metric, count) -> rates.values.merge(metric, count * 1_000 / intervalMs, Double::sum));
        rates.reads.add(readCounts);
        rates.writes.add(writeCounts);
      }
    }

    Map<Metric, Double> withQuantiles() {
      values.put(Metric.READ_P50_MS, reads.quantileMs(0.5));
      values.put(Metric.READ_P99_MS, reads.quantileMs(0.99));
      values.put(Metric.WRITE_P50_MS, writes.quantileMs(0.5));
      values.put(Metric.WRITE_P99_MS, writes.quantileMs(0.99));
      return values;
    }
  }

  /** Adds a gateway's report to the next sample. */
  public synchronized void reported(ShareRequest report) {
    Reports reports = gateways.computeIfAbsent(report.getGatewayId(), id -> new Reports());
    reports.intervalMs += report.getIntervalMs();
    for (TenantDemand demand : report.getTenantsList()) {
      if (demand.getDelta().getSerializedSize() > 0) {
        reports
            .tenants
            .computeIfAbsent(demand.getTenantId(), id -> new Traffic())
            .add(demand.getDelta());
      }
    }
  }

  private synchronized List<Reports> drain() {
    List<Reports> all = gateways.values().stream().filter(one -> one.intervalMs > 0).toList();
    gateways = new HashMap<>();
    return all;
  }

  /**
   * Returns the rows for the time since the previous call. Traffic is unknown if no gateway has
   * reported, and usage is unknown until all groups that it depends on have reported.
   */
  Map<String, float[]> sample(UsageTotals usage, TenantDirectory directory) {
    List<Reports> reports = drain();
    Traffic total = new Traffic();
    Map<Integer, Map<Metric, Double>> tenants = traffic(reports, total);
    Map<Metric, Double> cluster = reports.isEmpty() ? idle(false) : total.withQuantiles();
    tenants.forEach((id, row) -> {
      if (directory.isUsageComplete(id, usage)) {
        putUsage(row, 0, 0);
      }
    });
    long keys = 0;
    long bytes = 0;
    for (TenantUsage tenant : usage.getTenantsList()) {
      if (directory.isUsageComplete(tenant.getTenantId(), usage)) {
        putUsage(
            tenants.computeIfAbsent(tenant.getTenantId(), id -> idle(!reports.isEmpty())),
            tenant.getKeys(),
            tenant.getBytes());
      }
      keys += tenant.getKeys();
      bytes += tenant.getBytes();
    }
    if (usage.getSettled() && usage.getUnknownGroupsCount() == 0) {
      putUsage(cluster, keys, bytes);
    }
    tenants.forEach((id, row) -> directory.find(id).ifPresent(tenant -> putLimits(row, tenant)));
    Map<String, float[]> rows = new HashMap<>();
    tenants.forEach(
        (id, row) -> rows.put(MetricSource.TENANT.key(id), MetricSource.TENANT.row(row)));
    if (!cluster.isEmpty()) {
      rows.put(MetricSource.CLUSTER.key(), MetricSource.CLUSTER.row(cluster));
    }
    return rows;
  }

  /** Returns the traffic by tenant id, and adds it to the total. */
  private static Map<Integer, Map<Metric, Double>> traffic(List<Reports> gateways, Traffic total) {
    Map<Integer, Traffic> tenants = new HashMap<>();
    for (Reports gateway : gateways) {
      gateway.tenants.forEach((id, counts) ->
          tenants
              .computeIfAbsent(id, absent -> new Traffic())
              .addRates(counts, gateway.intervalMs, total));
    }
    Map<Integer, Map<Metric, Double>> values = new HashMap<>();
    tenants.forEach((id, rates) -> values.put(id, rates.withQuantiles()));
    return values;
  }

  private static Map<Metric, Double> idle(boolean isKnown) {
    return isKnown ? new Traffic().values : new EnumMap<>(Metric.class);
  }

  private static void putLimits(Map<Metric, Double> row, TenantRecord tenant) {
    putLimit(row, Metric.MAX_KEYS, tenant.getStorageQuota().getMaxKeys());
    putLimit(row, Metric.MAX_BYTES, tenant.getStorageQuota().getMaxBytes());
    putLimit(row, Metric.MAX_REQUESTS, tenant.getRates().getRequestsPerSecond());
  }

  private static void putLimit(Map<Metric, Double> row, Metric metric, long limit) {
    if (limit > 0) {
      row.put(metric, (double) limit);
    }
  }

  private static void putUsage(Map<Metric, Double> row, long keys, long bytes) {
    row.put(Metric.KEYS, (double) keys);
    row.put(Metric.BYTES, (double) bytes);
  }
}
