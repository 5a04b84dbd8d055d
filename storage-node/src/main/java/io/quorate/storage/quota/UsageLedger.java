package io.quorate.storage.quota;

import io.quorate.internal.v1.TenantUsage;
import io.quorate.internal.v1.UsageReport;
import io.quorate.internal.v1.UsageReport.GroupUsage;
import io.quorate.internal.v1.UsageTotals;
import io.quorate.storage.apply.Usage;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The usage that this node has reported to the leader of {@code meta} for the groups that it leads,
 * and the cluster's totals from the replies.
 *
 * <p>There may be many tenants and few that write, so a report has only the changes since the last
 * one that the same leader acknowledged; a new leader gets a full report. One thread reports;
 * {@link #total} is thread-safe.
 */
public final class UsageLedger {
  private String listener = "";
  private final Map<String, SortedMap<Integer, Usage>> told = new HashMap<>();

  /** By group: the usage in all other groups, of tenants that are near their quotas. */
  private volatile Map<String, Map<Integer, Usage>> elsewhere = Map.of();

  private volatile Map<Integer, Usage> totals = Map.of();

  /**
   * Returns a tenant's usage over all groups.
   *
   * @param here its current usage in this group
   */
  public Usage total(String groupId, int tenantId, Usage here) {
    Map<Integer, Usage> others = elsewhere.get(groupId);
    if (others == null) {
      // Became leader after the last report: the total has the previous leader's figure.
      Usage total = totals.getOrDefault(tenantId, Usage.NONE);
      return new Usage(Math.max(total.keys(), here.keys()), Math.max(total.bytes(), here.bytes()));
    }
    return here.plus(others.getOrDefault(tenantId, Usage.NONE));
  }

  /**
   * Builds the next report.
   *
   * @param to the recipient
   * @param present usage in the groups that this node leads
   */
  public UsageReport report(
      String nodeId, String to, Map<String, SortedMap<Integer, Usage>> present) {
    if (!to.equals(listener)) {
      listener = to;
      told.clear();
    }
    UsageReport.Builder report = UsageReport.newBuilder().setNodeId(nodeId);
    new TreeMap<>(present).forEach((groupId, usages) -> report.addGroups(changes(groupId, usages)));
    return report.build();
  }

  @SuppressWarnings("ReferenceEquality") // usage is the same object until it changes
  private GroupUsage changes(String groupId, SortedMap<Integer, Usage> present) {
    SortedMap<Integer, Usage> before = told.get(groupId);
    GroupUsage.Builder group = GroupUsage.newBuilder().setGroupId(groupId).setWhole(before == null);
    if (before == present) {
      return group.build();
    }
    SortedMap<Integer, Usage> known = before == null ? new TreeMap<>() : before;
    present.forEach(
        (tenantId, usage) -> {
          if (!usage.equals(known.get(tenantId))) {
            group.addTenants(message(tenantId, usage));
          }
        });
    known.keySet().stream()
        .filter(tenantId -> !present.containsKey(tenantId))
        .forEach(tenantId -> group.addTenants(message(tenantId, Usage.NONE)));
    return group.build();
  }

  /**
   * Handles the response to a report.
   *
   * @param present the usage that was reported
   */
  public void answered(Map<String, SortedMap<Integer, Usage>> present, UsageTotals answer) {
    told.clear();
    told.putAll(present);
    answer.getUnknownGroupsList().forEach(told::remove);
    if (!answer.getSettled()) {
      // The new leader lacks reports of some groups: keep the previous totals.
      return;
    }
    Map<Integer, Usage> sums = new HashMap<>();
    for (TenantUsage tenant : answer.getTenantsList()) {
      sums.put(tenant.getTenantId(), new Usage(tenant.getKeys(), tenant.getBytes()));
    }
    Map<String, Map<Integer, Usage>> others = new HashMap<>();
    present.forEach((groupId, usages) -> others.put(groupId, without(sums, usages)));
    totals = Map.copyOf(sums);
    elsewhere = Map.copyOf(others);
  }

  private static Map<Integer, Usage> without(
      Map<Integer, Usage> sums, SortedMap<Integer, Usage> here) {
    Map<Integer, Usage> others = new HashMap<>();
    sums.forEach(
        (tenantId, sum) -> {
          Usage part = here.getOrDefault(tenantId, Usage.NONE);
          others.put(
              tenantId,
              new Usage(
                  Math.max(0, sum.keys() - part.keys()), Math.max(0, sum.bytes() - part.bytes())));
        });
    return Map.copyOf(others);
  }

  /** Handles a failed report: its outcome is unknown, so the next one is a full report. */
  public void unanswered() {
    listener = "";
  }

  static TenantUsage message(int tenantId, Usage usage) {
    return TenantUsage.newBuilder()
        .setTenantId(tenantId)
        .setKeys(usage.keys())
        .setBytes(usage.bytes())
        .build();
  }
}
