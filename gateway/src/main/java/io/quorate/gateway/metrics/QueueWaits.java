package io.quorate.gateway.metrics;

import io.netty.util.collection.IntObjectHashMap;
import io.quorate.internal.v1.ReportWaitsRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;
import java.util.function.ToLongFunction;

/**
 * Sums how long each tenant's operations were queued in this gateway, until the sums are reported
 * to the nodes that got the operations. Only a tenant's first operation after a report allocates.
 * Thread-safe.
 */
public final class QueueWaits {
  /** Nanoseconds by node, group and tenant. Guarded by this. */
  private Map<String, Map<String, IntObjectHashMap<long[]>>> sums = new HashMap<>();

  /** Adds the operations of a batch that is sent now. */
  public synchronized <T> void add(
      String nodeId,
      String groupId,
      List<T> batch,
      ToIntFunction<T> tenantId,
      ToLongFunction<T> queuedAtNanos,
      long nowNanos) {
    IntObjectHashMap<long[]> byTenant =
        sums.computeIfAbsent(nodeId, id -> new HashMap<>())
            .computeIfAbsent(groupId, id -> new IntObjectHashMap<>());
    for (int i = 0; i < batch.size(); i++) {
      T operation = batch.get(i);
      long[] sum = byTenant.get(tenantId.applyAsInt(operation));
      if (sum == null) {
        sum = new long[1];
        byTenant.put(tenantId.applyAsInt(operation), sum);
      }
      sum[0] += nowNanos - queuedAtNanos.applyAsLong(operation);
    }
  }

  /** Removes the sums, and returns them by node. */
  public Map<String, ReportWaitsRequest> drain() {
    Map<String, Map<String, IntObjectHashMap<long[]>>> taken;
    synchronized (this) {
      taken = sums;
      sums = new HashMap<>();
    }
    Map<String, ReportWaitsRequest> reports = new HashMap<>();
    taken.forEach((nodeId, groups) -> reports.put(nodeId, report(groups)));
    return reports;
  }

  private static ReportWaitsRequest report(Map<String, IntObjectHashMap<long[]>> groups) {
    ReportWaitsRequest.Builder report = ReportWaitsRequest.newBuilder();
    groups.forEach((groupId, tenants) ->
        tenants.forEach((tenantId, sum) ->
            report.addWaitsBuilder().setGroupId(groupId).setTenantId(tenantId).setNanos(sum[0])));
    return report.build();
  }
}
