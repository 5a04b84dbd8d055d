package io.quorate.storage.data.quota;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.ShardMove;
import io.quorate.internal.v1.StorageQuota;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.TenantUsage;
import io.quorate.internal.v1.UsageReport;
import io.quorate.internal.v1.UsageReport.GroupUsage;
import io.quorate.internal.v1.UsageTotals;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.MoveOutcome;
import io.quorate.model.catalog.TenantDirectory;
import io.quorate.model.catalog.VerifiedCopy;
import io.quorate.storage.data.apply.state.Usage;
import io.quorate.storage.data.apply.state.UsageShare;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Tenants' storage usage over all groups, as their leaders report it to the leader of {@code meta}:
 * a second old at most. In memory only, since nodes report again to the next leader. Thread-safe.
 */
public final class ClusterUsage {
  /** How long totals wait for every group's report; a group without a leader takes no writes. */
  static final long PATIENCE_MS = 10_000;

  /** Tenants below a quarter of their quota are left out of replies: there may be many. */
  private static final int NEAR_FROM = 4;

  /** A handover counts for this long after its driver's last step, and until its groups report. */
  static final long HANDOVER_MS = 60_000;

  // All guarded by this.
  private final Map<String, Told> groups = new HashMap<>();
  private final Map<Integer, Usage> totals = new HashMap<>();
  private long term;
  private long sinceMs;
  private TenantDirectory tenants = TenantDirectory.EMPTY;

  /** The tenants whose usage or quota has changed since {@link #near} was updated. */
  private final Set<Integer> changed = new HashSet<>();

  private final SortedMap<Integer, TenantUsage> near = new TreeMap<>();

  /** By move id, the handovers that one of their groups may not have reported yet. */
  private final Map<Long, Transfer> transfers = new HashMap<>();

  private record Told(String nodeId, Map<Integer, UsageShare> tenants, long atMs) {}

  private record Transfer(ShardMove move, long epoch, VerifiedCopy copy, long notedMs) {}

  /**
   * Notes the decision of a move, before its groups apply it. They report at different times, so
   * the sums would otherwise count the shards twice or not at all.
   */
  public synchronized void decided(ShardMove move, MoveOutcome outcome, long nowMs) {
    changed.add(move.getTenantId());
    if (outcome instanceof MoveOutcome.Committed committed) {
      transfers.put(
          move.getMoveId(), new Transfer(move, committed.epoch(), committed.copy(), nowMs));
    } else {
      transfers.remove(move.getMoveId());
    }
  }

  /** A tenant's usage, as if both groups of each handover had reported it. */
  private Usage total(int tenantId) {
    Usage sum = totals.getOrDefault(tenantId, Usage.NONE);
    for (Transfer transfer : transfers.values()) {
      if (transfer.move().getTenantId() == tenantId) {
        int missing =
            (hasReported(transfer.move().getTarget(), transfer) ? 0 : 1)
                - (isCountedBySource(transfer) ? 1 : 0);
        sum = sum.plus(missing * transfer.copy().keys(), missing * transfer.copy().bytes());
      }
    }
    return sum.beyond(Usage.NONE);
  }

  private boolean isCountedBySource(Transfer transfer) {
    String source = transfer.move().getSource();
    return groups.containsKey(source) && !hasReported(source, transfer);
  }

  private boolean hasReported(String groupId, Transfer transfer) {
    Told told = groups.get(groupId);
    return told != null
        && told.tenants()
                .getOrDefault(transfer.move().getTenantId(), UsageShare.NONE)
                .handoverEpoch()
            >= transfer.epoch();
  }

  /** A group's last report may be from before the handover, however old it is. */
  private boolean isAwaited(String groupId, Transfer transfer, long nowMs) {
    Told told = groups.get(groupId);
    return !hasReported(groupId, transfer)
        && (told == null ? nowMs : told.atMs()) - transfer.notedMs() <= HANDOVER_MS;
  }

  private void dropOldTransfers(long nowMs) {
    transfers.values().forEach(transfer -> changed.add(transfer.move().getTenantId()));
    transfers
        .values()
        .removeIf(transfer ->
            !isAwaited(transfer.move().getSource(), transfer, nowMs)
                && !isAwaited(transfer.move().getTarget(), transfer, nowMs));
  }

  /**
   * Records a node's report, and returns the totals of tenants that are near their quotas.
   *
   * @param leaderTerm the term of {@code meta}: reports from other terms are discarded
   * @param nowMs monotonic
   */
  public synchronized UsageTotals report(
      long leaderTerm, UsageReport report, CatalogView view, long nowMs) {
    begin(leaderTerm, nowMs);
    UsageTotals.Builder answer = UsageTotals.newBuilder();
    for (GroupUsage group : report.getGroupsList()) {
      if (!take(report.getNodeId(), group, nowMs)) {
        answer.addUnknownGroups(group.getGroupId());
      }
    }
    for (String removed : view.getCluster().getRemovedGroupsList()) {
      Told last = groups.remove(removed);
      if (last != null) {
        last.tenants().forEach((tenantId, share) -> add(tenantId, share.usage(), Usage.NONE));
      }
    }
    dropOldTransfers(nowMs);
    tenants = tenants.next(view);
    changed.addAll(tenants.changed());
    for (int tenantId : changed) {
      if (tenants.find(tenantId).filter(this::isNearQuota).isPresent()) {
        near.put(tenantId, message(tenantId));
      } else {
        near.remove(tenantId);
      }
    }
    changed.clear();
    return answer.setSettled(isSettled(view, nowMs)).addAllTenants(near.values()).build();
  }

  private void begin(long leaderTerm, long nowMs) {
    if (leaderTerm != term) {
      term = leaderTerm;
      sinceMs = nowMs;
      groups.clear();
      totals.clear();
      changed.addAll(near.keySet());
    }
  }

  /** Applies a group's report; false if it is a delta without a full report from that node. */
  private boolean take(String nodeId, GroupUsage group, long nowMs) {
    Told told = groups.get(group.getGroupId());
    if (group.getWhole()) {
      if (told != null) {
        told.tenants().forEach((tenantId, share) -> add(tenantId, share.usage(), Usage.NONE));
      }
      told = new Told(nodeId, new HashMap<>(), nowMs);
    } else if (told == null || !told.nodeId().equals(nodeId)) {
      return false;
    }
    groups.put(group.getGroupId(), new Told(nodeId, told.tenants(), nowMs));
    for (TenantUsage tenant : group.getTenantsList()) {
      UsageShare after =
          new UsageShare(
              new Usage(tenant.getKeys(), tenant.getBytes(), tenant.getKeptBytes()),
              tenant.getHandoverEpoch());
      UsageShare before =
          after.equals(UsageShare.NONE)
              ? told.tenants().remove(tenant.getTenantId())
              : told.tenants().put(tenant.getTenantId(), after);
      add(tenant.getTenantId(), before == null ? Usage.NONE : before.usage(), after.usage());
    }
    return true;
  }

  private void add(int tenantId, Usage before, Usage after) {
    changed.add(tenantId);
    Usage sum =
        totals
            .getOrDefault(tenantId, Usage.NONE)
            .plus(
                new Usage(
                    after.keys() - before.keys(),
                    after.bytes() - before.bytes(),
                    after.keptBytes() - before.keptBytes()));
    if (sum.equals(Usage.NONE)) {
      totals.remove(tenantId);
    } else {
      totals.put(tenantId, sum);
    }
  }

  private boolean isSettled(CatalogView view, long nowMs) {
    return nowMs - sinceMs >= PATIENCE_MS || unreported(view).isEmpty();
  }

  private List<String> unreported(CatalogView view) {
    return view.getGroupsList().stream()
        .map(GroupRecord::getGroupId)
        .filter(groupId -> !groupId.equals(CatalogKeys.GROUP) && !groups.containsKey(groupId))
        .toList();
  }

  private boolean isNearQuota(TenantRecord tenant) {
    StorageQuota quota = tenant.getStorageQuota();
    Usage usage = total(tenant.getTenantId());
    return (quota.getMaxBytes() > 0 && usage.bytes() >= quota.getMaxBytes() / NEAR_FROM)
        || (quota.getMaxKeys() > 0 && usage.keys() >= quota.getMaxKeys() / NEAR_FROM);
  }

  private TenantUsage message(int tenantId) {
    return UsageLedger.message(tenantId, total(tenantId));
  }

  /**
   * Returns a tenant's usage, whether the totals have settled, and the groups that they lack.
   *
   * @param tenantId 0: all tenants that have data
   * @param leaderTerm as in {@link #report}
   */
  public synchronized UsageTotals of(long leaderTerm, int tenantId, CatalogView view, long nowMs) {
    begin(leaderTerm, nowMs);
    Set<Integer> asked = new TreeSet<>(tenantId == 0 ? totals.keySet() : Set.of(tenantId));
    if (tenantId == 0) {
      transfers.values().forEach(transfer -> asked.add(transfer.move().getTenantId()));
    }
    return UsageTotals.newBuilder()
        .setSettled(isSettled(view, nowMs))
        .addAllUnknownGroups(unreported(view))
        .addAllTenants(asked.stream().map(this::message).toList())
        .build();
  }
}
