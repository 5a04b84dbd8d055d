package io.quorate.storage.admin;

import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.Handover;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.proto.catalog.CatalogKeys;
import io.quorate.proto.catalog.LostShards;
import io.quorate.proto.catalog.Memberships;
import io.quorate.proto.catalog.MoveWorks;
import io.quorate.proto.error.ErrorCode;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Changes the routes of a tenant in the catalog, with the records that depend on them. Pure. */
final class Rerouting {
  private Rerouting() {}

  static Optional<TenantRecord> tenant(int tenantId, CatalogTransaction catalog) {
    return catalog
        .placement()
        .find(tenantId)
        .flatMap(known -> catalog.findTenant(known.getName()))
        .filter(tenant -> tenant.getTenantId() == tenantId);
  }

  static List<ShardRangeRecord> routes(int tenantId, CatalogTransaction catalog) {
    return catalog.listWritten(CatalogKeys.routes(tenantId), ShardRangeRecord.parser());
  }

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
    List<ShardRangeRecord> before = routes(tenantId, catalog);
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
        .mapToLong(groupId -> Memberships.revisionFloor(group(groupId, catalog)))
        .summaryStatistics();
  }

  /** Records that shards have brought long revisions to a group, so that later plans know it. */
  static void carryLongFloor(String from, String to, CatalogTransaction catalog) {
    GroupRecord source = group(from, catalog);
    GroupRecord target = group(to, catalog);
    if (MoveWorks.lengthensRevisions(source, target)) {
      catalog.put(
          CatalogKeys.group(to),
          target.toBuilder().setRevisionFloor(source.getRevisionFloor()).build());
    }
  }

  static GroupRecord group(String groupId, CatalogTransaction catalog) {
    return catalog.require(CatalogKeys.group(groupId), GroupRecord.parser(), "group");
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
    failJobs(
        job -> MoveWorks.blocker(List.of(job), tenant.getTenantId()).isPresent(),
        "a recovery has changed the groups of tenant " + tenant.getName(),
        catalog);
  }

  /** Fails some of the running backups, restores and reverts. */
  static void failJobs(Predicate<JobRecord> chosen, String reason, CatalogTransaction catalog) {
    for (JobRecord running : catalog.listWritten(CatalogKeys.RUNNING_JOBS, JobRecord.parser())) {
      if (chosen.test(running)) {
        JobRecord.Builder job =
            running.toBuilder()
                .setResult(ErrorCode.CONFLICT.code())
                .setError(reason + "; start the job again");
        Backups.abandon(job, catalog);
        Reverts.abandon(job, catalog);
        var unused = Jobs.save(job, catalog);
      }
    }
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
    for (ShardRangeRecord route : routes(claim.getTenantId(), catalog)) {
      int first = Math.max(route.getFirstShard(), claim.getFirstShard());
      int last = Math.min(route.getLastShard(), claim.getLastShard());
      if (first <= last && route.getEpoch() < claim.getEpoch()) {
        tenant(claim.getTenantId(), catalog)
            .ifPresent(
                tenant -> {
                  catalog.audit().setTenant(tenant.getName());
                  correct(tenant, first, last, handover, catalog);
                  TenantMoves.routesChanged(tenant.getTenantId(), catalog);
                });
      }
    }
  }

  /** Lets a tenant's lost shards serve, with the keys that they have. */
  static TenantRecord acceptLoss(String name, CatalogTransaction catalog) {
    catalog.describe("tenant.accept_loss", "tenant/" + name).setTenant(name);
    TenantRecord tenant = catalog.tenant(name);
    if (!LostShards.isDamaged(tenant)) {
      throw ErrorCode.CONFLICT.error("tenant " + name + " has no lost shards");
    }
    Backups.requireNoJob(tenant, true, catalog);
    catalog.detail("shards", LostShards.text(tenant));
    return catalog.update(tenant, tenant.toBuilder().clearLostShards().build());
  }

  /** Lifts a tenant's reservations, so that other tenants can get shards in its groups. */
  static TenantRecord shareGroups(String name, CatalogTransaction catalog) {
    catalog.describe("tenant.share_groups", "tenant/" + name).setTenant(name);
    TenantRecord tenant = catalog.tenant(name);
    catalog.detail("groups", String.join(",", tenant.getAllowedGroupsList()));
    return catalog.update(tenant, tenant.toBuilder().clearAllowedGroups().build());
  }
}
