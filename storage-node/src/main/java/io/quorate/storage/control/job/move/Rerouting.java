package io.quorate.storage.control.job.move;

import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.Handover;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.LostShards;
import io.quorate.model.catalog.Memberships;
import io.quorate.model.catalog.MoveWorks;
import io.quorate.model.job.Claim;
import io.quorate.model.job.Use;
import io.quorate.storage.control.admin.transaction.AuditLog;
import io.quorate.storage.control.admin.transaction.CatalogNumbers;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import io.quorate.storage.control.job.Jobs;
import io.quorate.storage.control.job.revert.Reverts;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Changes the routes of a tenant in the catalog, with the records that depend on them. Pure. */
final class Rerouting {
  private Rerouting() {}

  /**
   * Writes the new routes. A tenant with dedicated groups gains the target, and gives up the groups
   * that it leaves.
   */
  static void apply(
      TenantRecord tenant,
      int firstShard,
      int lastShard,
      Handover handover,
      CatalogTransaction catalog) {
    int tenantId = tenant.getTenantId();
    List<ShardRangeRecord> before = catalog.routes(tenantId);
    List<ShardRangeRecord> after = MoveWorks.rerouted(before, firstShard, lastShard, handover);
    before.stream()
        .filter(Predicate.not(Set.copyOf(after)::contains))
        .forEach(route -> catalog.delete(CatalogKeys.route(tenantId, route.getFirstShard())));
    after.stream()
        .filter(Predicate.not(Set.copyOf(before)::contains))
        .forEach(route -> catalog.put(CatalogKeys.route(tenantId, route.getFirstShard()), route));
    // A move must not change the id of the tenant's data, which depends on the floors of its
    // groups.
    LongSummaryStatistics floors = floors(before, catalog);
    TenantRecord.Builder next =
        tenant.toBuilder()
            .setMovedFloors(
                tenant.getMovedFloors() + floors.getSum() - floors(after, catalog).getSum())
            .setFormerFloor(Math.max(tenant.getFormerFloor(), floors.getMax()));
    if (tenant.getAllowedGroupsCount() > 0) {
      Set<String> allowed = new TreeSet<>(tenant.getAllowedGroupsList());
      before.forEach(route -> allowed.remove(route.getGroupId()));
      after.forEach(route -> allowed.add(route.getGroupId()));
      next.clearAllowedGroups().addAllAllowedGroups(allowed);
    }
    catalog.put(next.build());
    Reverts.handedOver(tenant, handover, catalog);
  }

  private static LongSummaryStatistics floors(
      List<ShardRangeRecord> routes, CatalogTransaction catalog) {
    return routes.stream()
        .map(ShardRangeRecord::getGroupId)
        .distinct()
        .mapToLong(groupId -> Memberships.revisionFloor(catalog.group(groupId)))
        .summaryStatistics();
  }

  /** Records that shards have brought long revisions to a group, so that later plans know it. */
  static void carryLongFloor(String from, String to, CatalogTransaction catalog) {
    GroupRecord source = catalog.group(from);
    GroupRecord target = catalog.group(to);
    if (MoveWorks.lengthensRevisions(source, target)) {
      catalog.put(target.toBuilder().setRevisionFloor(source.getRevisionFloor()).build());
    }
  }

  /** Replaces a wrong route after a recovery, and fails the jobs that rely on it. */
  static void correct(
      TenantRecord tenant,
      int firstShard,
      int lastShard,
      Handover handover,
      CatalogTransaction catalog) {
    apply(
        handover.getLost() || handover.getFound()
            ? LostShards.with(tenant, firstShard, lastShard, handover.getLost())
            : tenant,
        firstShard,
        lastShard,
        handover,
        catalog);
    Jobs.failBlockers(
        Claim.tenant(Use.HANDOVER, tenant.getTenantId()),
        "a recovery has changed the groups of tenant " + tenant.getName(),
        catalog);
  }

  /** Records a route that the repair after a recovery has found. Newer routes stay. */
  static void claim(ShardRangeRecord claim, CatalogTransaction catalog) {
    Handover found = MoveWorks.lastHandover(claim);
    catalog.describe(
        found.getLost() ? "tenant.lose_shards" : "tenant.recover_route",
        "group/" + claim.getGroupId());
    catalog.detail("shards", claim.getFirstShard() + "-" + claim.getLastShard());
    if (claim.getHandoversCount() == 0) {
      catalog.audit().setAction(AuditLog.NO_LINE);
    }
    long epoch = CatalogNumbers.nextEpoch(catalog);
    // A node that knows the epoch of a lost route then also knows of the loss.
    Handover handover = found.getLost() ? found.toBuilder().setEpoch(epoch).build() : found;
    for (ShardRangeRecord route : catalog.routes(claim.getTenantId())) {
      int first = Math.max(route.getFirstShard(), claim.getFirstShard());
      int last = Math.min(route.getLastShard(), claim.getLastShard());
      if (first <= last && route.getEpoch() < claim.getEpoch()) {
        catalog
            .findTenant(claim.getTenantId())
            .ifPresent(tenant -> {
              catalog.audit().setTenant(tenant.getName());
              correct(tenant, first, last, handover, catalog);
              TenantMoves.routesChanged(tenant.getTenantId(), catalog);
            });
      }
    }
  }
}
