package io.quorate.storage.data.quota;

import io.quorate.internal.v1.TenantUsage;
import io.quorate.internal.v1.UsageReport;
import io.quorate.internal.v1.UsageReport.GroupUsage;
import io.quorate.internal.v1.UsageTotals;
import io.quorate.model.catalog.TenantDirectory;
import io.quorate.storage.data.apply.state.Usage;
import io.quorate.storage.data.apply.state.UsageShare;
import io.quorate.storage.data.apply.state.UsageShares;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
  private final Map<String, UsageShares> told = new HashMap<>();
  private volatile Totals known = new Totals(Map.of(), Map.of());

  /**
   * The last response.
   *
   * @param sums of the tenants that are near their quotas
   * @param reported by group, the shares that the sums include
   */
  private record Totals(Map<Integer, Usage> sums, Map<String, UsageShares> reported) {}

  /**
   * Returns a tenant's usage over all groups.
   *
   * @param here its current share in this group
   */
  public Usage total(String groupId, int tenantId, UsageShare here) {
    Totals totals = known;
    Usage own = here.usage();
    Usage sum = totals.sums().get(tenantId);
    if (sum == null) {
      return own;
    }
    UsageShares reported = totals.reported().get(groupId);
    UsageShare part = reported == null ? null : reported.of(tenantId);
    if (part == null || part.handoverEpoch() != here.handoverEpoch()) {
      // This node has become the leader, or shards have moved, so its part of the sum is unknown.
      return new Usage(
          Math.max(sum.keys(), own.keys()),
          Math.max(sum.bytes(), own.bytes()),
          Math.max(sum.keptBytes(), own.keptBytes()));
    }
    return own.plus(sum.beyond(part.usage()));
  }

  /**
   * Builds the next report.
   *
   * @param to the recipient
   * @param present usage in the groups that this node leads
   */
  public UsageReport report(String nodeId, String to, Map<String, UsageShares> present) {
    if (!to.equals(listener)) {
      listener = to;
      told.clear();
    }
    UsageReport.Builder report = UsageReport.newBuilder().setNodeId(nodeId);
    new TreeMap<>(present).forEach((groupId, shares) -> report.addGroups(changes(groupId, shares)));
    return report.build();
  }

  private GroupUsage changes(String groupId, UsageShares present) {
    UsageShares before = told.get(groupId);
    GroupUsage.Builder group = GroupUsage.newBuilder().setGroupId(groupId).setWhole(before == null);
    for (int tenantId : present.changedSince(before == null ? UsageShares.NONE : before)) {
      UsageShare share = present.of(tenantId);
      group.addTenants(
          message(tenantId, share.usage()).toBuilder().setHandoverEpoch(share.handoverEpoch()));
    }
    return group.build();
  }

  /**
   * Handles the response to a report.
   *
   * @param present the usage that was reported
   */
  public void answered(Map<String, UsageShares> present, UsageTotals answer) {
    told.clear();
    told.putAll(present);
    answer.getUnknownGroupsList().forEach(told::remove);
    if (!answer.getSettled()) {
      // The new leader lacks reports of some groups: keep the previous totals.
      return;
    }
    known = new Totals(sumsOf(answer.getTenantsList()), Map.copyOf(told));
  }

  /** Uses the totals of the node's previous run until the first response. */
  void recall(List<TenantUsage> saved) {
    known = new Totals(sumsOf(saved), Map.of());
  }

  /** The totals of the tenants that have reached a quota, by id. */
  List<TenantUsage> atQuota(TenantDirectory tenants) {
    return known.sums().entrySet().stream()
        .filter(sum -> TenantRules.isAtQuota(tenants.recordOrEmpty(sum.getKey()), sum.getValue()))
        .sorted(Map.Entry.comparingByKey())
        .map(sum -> message(sum.getKey(), sum.getValue()))
        .toList();
  }

  private static Map<Integer, Usage> sumsOf(List<TenantUsage> tenants) {
    Map<Integer, Usage> sums = new HashMap<>();
    for (TenantUsage tenant : tenants) {
      sums.put(
          tenant.getTenantId(),
          new Usage(tenant.getKeys(), tenant.getBytes(), tenant.getKeptBytes()));
    }
    return Map.copyOf(sums);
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
        .setKeptBytes(Math.min(usage.keptBytes(), usage.bytes()))
        .build();
  }
}
