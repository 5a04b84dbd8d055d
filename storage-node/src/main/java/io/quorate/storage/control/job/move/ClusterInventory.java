package io.quorate.storage.control.job.move;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.MoveStatus;
import io.quorate.internal.v1.ShardInventory;
import io.quorate.internal.v1.ShardMove;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.LostShards;
import io.quorate.model.catalog.Memberships;
import io.quorate.model.catalog.MoveCodec;
import io.quorate.model.catalog.MoveOutcome;
import io.quorate.model.catalog.MovePhases;
import io.quorate.model.catalog.MoveWorks;
import io.quorate.model.catalog.TenantDirectory;
import io.quorate.model.job.Claims;
import io.quorate.model.placement.GroupChoice;
import io.quorate.storage.cluster.health.NodeStates.LostRemoval;
import io.quorate.storage.control.job.move.ShardCopies.Listing;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What the catalog, the data groups and the nodes say about shards in one round of a repair. The
 * columns of {@link RouteRule} and {@link OrphanRule} are questions to it. Pure and immutable.
 */
final class ClusterInventory {
  /**
   * What the nodes have reported to the leader of {@code meta}.
   *
   * @param areComplete false while a new leader may not have heard from all nodes
   * @param ledGroups even those that the catalog has lost
   */
  record Reports(
      boolean areComplete, Set<String> ledGroups, Map<String, LostRemoval> lostRemovals) {}

  final TenantDirectory tenants;
  final CatalogView view;
  final Reports reports;

  /** All routed shards. */
  final List<ShardCopies> shards = new ArrayList<>();

  /** The moves that jobs drive. */
  final List<ShardMove> running;

  final List<OrphanedMove> orphans = new ArrayList<>();

  /** The groups that were removed in epochs that the catalog has lost. */
  final Set<String> gone = new TreeSet<>();

  /** The data groups that may own shards, and have not listed them. */
  final Set<String> missing = new TreeSet<>();

  private final Map<String, ShardInventory> inventories;
  private final Map<String, GroupRecord> groups = new TreeMap<>();

  ClusterInventory(
      TenantDirectory tenants, Map<String, ShardInventory> inventories, Reports reports) {
    this.tenants = tenants;
    this.view = tenants.view();
    this.reports = reports;
    this.running = running(view);
    this.inventories = inventories;
    view.getGroupsList().forEach(group -> groups.put(group.getGroupId(), group));
    groups.remove(CatalogKeys.GROUP);
    divideRoutes();
    reports.lostRemovals().entrySet().stream()
        .filter(lost -> isGone(lost.getKey(), lost.getValue()))
        .forEach(lost -> gone.add(lost.getKey()));
    missing.addAll(reports.ledGroups());
    missing.addAll(groups.keySet());
    view.getCluster().getRemovedGroupsList().forEach(missing::remove);
    missing.remove(CatalogKeys.GROUP);
    missing.removeAll(inventories.keySet());
    missing.removeAll(gone);
  }

  private void divideRoutes() {
    Map<Integer, List<Listing>> listings = new HashMap<>();
    inventories.forEach((groupId, inventory) -> {
      for (ShardInventory.Owned owned : inventory.getOwnedList()) {
        listings
            .computeIfAbsent(owned.getTenantId(), id -> new ArrayList<>())
            .add(new Listing(groupId, owned));
      }
      inventory.getMovesList().stream()
          .filter(status -> isOrphaned(status.getMove().getMoveId()))
          .forEach(status ->
              orphans.add(
                  new OrphanedMove(
                      groupId,
                      status,
                      isSuperseded(status.getMove()) || wasReplaced(groupId, status))));
    });
    for (ShardRangeRecord route : view.getRoutesList()) {
      int tenantId = route.getTenantId();
      List<OrphanedMove> staged =
          orphans.stream()
              .filter(
                  one -> MovePhases.isStaging(one.phase()) && one.move().getTenantId() == tenantId)
              .toList();
      shards.addAll(ShardCopies.of(route, listings.getOrDefault(tenantId, List.of()), staged));
    }
  }

  /**
   * A move's id is an epoch, so one that is above the catalog's may be of a job that has just
   * begun.
   */
  private boolean isOrphaned(long moveId) {
    return moveId <= view.getEpoch()
        && running.stream().noneMatch(move -> move.getMoveId() == moveId);
  }

  private boolean isSuperseded(ShardMove move) {
    return inventories.values().stream()
        .flatMap(inventory -> inventory.getMovesList().stream())
        .filter(status -> MovePhases.isSource(status.getPhase()))
        .map(MoveStatus::getMove)
        .anyMatch(later ->
            later.getMoveId() > move.getMoveId()
                && later.getTenantId() == move.getTenantId()
                && ShardCopies.overlap(later, move.getFirstShard(), move.getLastShard()));
  }

  /** Whether the catalog has committed a later copy of some of the same shards in this group. */
  private boolean wasReplaced(String groupId, MoveStatus copy) {
    ShardMove move = copy.getMove();
    return tenants.routes(move.getTenantId()).stream()
        .filter(route -> ShardCopies.overlap(move, route.getFirstShard(), route.getLastShard()))
        .flatMap(route -> route.getHandoversList().stream())
        .filter(handover -> !handover.getSource().isEmpty() && handover.getTarget().equals(groupId))
        .anyMatch(handover ->
            handover.getEpoch() > move.getMoveId()
                && handover.getTargetRevision() > copy.getRevision());
  }

  /** Whether a group has been unused since a removal that the catalog has lost. */
  private boolean isGone(String groupId, LostRemoval removal) {
    GroupRecord group = groups.get(groupId);
    return reports.areComplete()
        && !reports.ledGroups().contains(groupId)
        && !inventories.containsKey(groupId)
        && group != null
        && group.getKnownEpoch() != 0
        && group.getRecoveredEpoch() <= removal.epoch()
        && view.getRoutesList().stream()
            .noneMatch(
                route -> route.getGroupId().equals(groupId) && route.getEpoch() > removal.epoch())
        // A replica that has missed the removal may have the only copy, and can be recovered.
        && (!removal.hasReplica()
            || shards.stream()
                .allMatch(copies -> copies.areServed() || copies.laterOwner().isPresent()));
  }

  static List<ShardMove> running(CatalogView view) {
    return view.getJobsList().stream()
        .filter(job -> job.getMove().hasCurrent())
        .map(job -> job.getMove().getCurrent())
        .toList();
  }

  /** Whether every group that may own shards has listed them. */
  boolean knowsAllGroups() {
    return reports.areComplete() && missing.isEmpty();
  }

  /** Whether a group has listed an unfinished move of a tenant. */
  boolean isMoving(String groupId, int tenantId) {
    return inventories
        .getOrDefault(groupId, ShardInventory.getDefaultInstance())
        .getMovesList()
        .stream()
        .anyMatch(status -> status.getMove().getTenantId() == tenantId);
  }

  /** Whether a group is ahead of a catalog that was rolled back, and has not skipped epochs yet. */
  boolean isAhead(ShardCopies copies) {
    return copies.listings().stream().anyMatch(listed -> listed.epoch() > view.getEpoch());
  }

  boolean areMarkedAsLost(ShardCopies copies) {
    return tenants
        .find(copies.route().getTenantId())
        .filter(tenant ->
            IntStream.rangeClosed(copies.first(), copies.last())
                .allMatch(shard -> LostShards.contains(tenant, shard)))
        .isPresent();
  }

  /** Whether a job has written the route, and is still applying it to the groups. */
  boolean areBeingHandedOver(ShardCopies copies) {
    return view.getJobsList().stream()
        .flatMap(job -> MoveCodec.outcome(job.getMove()).stream())
        .anyMatch(outcome ->
            outcome instanceof MoveOutcome.Rerouted rerouted
                && rerouted.epoch() == copies.route().getEpoch());
  }

  /** Whether the routed group starts the shards by itself, as it does those of a new tenant. */
  boolean areNew(ShardCopies copies) {
    GroupRecord group = groups.get(copies.route().getGroupId());
    return group != null
        && !gone.contains(group.getGroupId())
        && !MoveWorks.needsCopy(copies.route(), group)
        && !copies.haveLeft();
  }

  /** The group in which lost shards start again, unless one has a part of them. */
  Optional<String> fallback(ShardRangeRecord route) {
    return Stream.of(
            List.of(route.getGroupId()),
            tenants.groups(route.getTenantId()),
            new GroupChoice(tenants, view.getGroupsList(), Claims.of(view)).shared(),
            groups.keySet())
        .flatMap(Collection::stream)
        .filter(groupId -> !gone.contains(groupId))
        .findFirst();
  }

  /** The routed shards of a move; none if its tenant was deleted. */
  List<ShardCopies> shardsOf(OrphanedMove orphan) {
    return shards.stream().filter(copies -> copies.areOf(orphan.move())).toList();
  }

  /** The other side of a move, if a group has listed it. */
  Optional<OrphanedMove> otherSide(OrphanedMove orphan) {
    return orphans.stream()
        .filter(other -> other.moveId() == orphan.moveId() && !other.equals(orphan))
        .findFirst();
  }

  /**
   * A revision above those that a move's target may have issued before its recovery; 0 if it was
   * not recovered during the move. If no other group lists the move, any may have been the target.
   */
  long floorOfTarget(OrphanedMove source) {
    Optional<OrphanedMove> target = otherSide(source);
    long floor =
        groups.values().stream()
            .filter(group -> !group.getGroupId().equals(source.groupId()))
            .filter(group -> target.isEmpty() || group.getGroupId().equals(target.get().groupId()))
            .mapToLong(Memberships::revisionFloor)
            .max()
            .orElse(0);
    return target.isEmpty() || floor > target.get().status().getRevision() ? floor : 0;
  }
}
