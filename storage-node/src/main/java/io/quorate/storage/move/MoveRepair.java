package io.quorate.storage.move;

import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.MoveCall;
import io.quorate.internal.v1.MoveCommand;
import io.quorate.internal.v1.MoveDecision;
import io.quorate.internal.v1.MovePhase;
import io.quorate.internal.v1.MoveStatus;
import io.quorate.internal.v1.ShardInventory;
import io.quorate.internal.v1.ShardMove;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.proto.catalog.CatalogKeys;
import io.quorate.proto.catalog.GroupChoice;
import io.quorate.proto.catalog.LostShards;
import io.quorate.proto.catalog.Memberships;
import io.quorate.proto.catalog.MoveWorks;
import io.quorate.proto.catalog.TenantDirectory;
import io.quorate.storage.health.NodeStates.LostRemoval;
import io.quorate.storage.move.ShardCopies.Listing;
import io.quorate.storage.move.ShardCopies.Staged;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One round of making routes and groups agree after a recovery, in which the catalog or a group may
 * have lost moves. The first row that fits decides where shards are routed. Pure.
 *
 * <pre>
 * a group owns them since a later epoch than the route's  to that group
 * they are marked as lost, and a former owner is back     to that group, and no longer lost
 * a job is handing them over, or they are new             unchanged
 * another group owns a newer copy than the routed one     to that group
 * the routed group owns them, or has a verified copy      unchanged
 * a group has not listed its shards                       unchanged, and not served, until it has
 * another group has a verified copy                       to that group
 * otherwise                                               marked as lost
 * </pre>
 *
 * <p>Rows are deleted only in a round that changes no route.
 */
final class MoveRepair {
  private final TenantDirectory tenants;
  private final CatalogView view;
  private final Map<String, ShardInventory> inventories;
  private final Map<String, GroupRecord> groups = new TreeMap<>();
  private final Set<String> gone = new TreeSet<>();
  private final Set<String> missing = new TreeSet<>();
  private final List<ShardCopies> shards = new ArrayList<>();

  private final Reports reports;

  /**
   * What the nodes have reported to the leader of {@code meta}.
   *
   * @param areComplete false while a new leader may not have heard from all nodes
   * @param ledGroups even those that the catalog has lost
   */
  record Reports(
      boolean areComplete, Set<String> ledGroups, Map<String, LostRemoval> lostRemovals) {}

  MoveRepair(TenantDirectory tenants, Map<String, ShardInventory> inventories, Reports reports) {
    this.reports = reports;
    this.tenants = tenants;
    this.view = tenants.view();
    this.inventories = inventories;
    view.getGroupsList().forEach(group -> groups.put(group.getGroupId(), group));
    groups.remove(CatalogKeys.GROUP);
    divideRoutes();
    // A replica that has missed the removal may have the only copy of shards, and can be recovered.
    boolean areAllFound =
        shards.stream().allMatch(copies -> copies.areServed() || copies.newerRoute().isPresent());
    reports
        .lostRemovals()
        .forEach(
            (groupId, removal) -> {
              if (reports.areComplete()
                  && !reports.ledGroups().contains(groupId)
                  && isUnusedSince(groupId, removal.epoch())
                  && (areAllFound || !removal.hasReplica())) {
                gone.add(groupId);
              }
            });
    missing.addAll(reports.ledGroups());
    missing.addAll(groups.keySet());
    view.getCluster().getRemovedGroupsList().forEach(missing::remove);
    missing.remove(CatalogKeys.GROUP);
    missing.removeAll(inventories.keySet());
    missing.removeAll(gone);
  }

  private boolean isUnusedSince(String groupId, long epoch) {
    GroupRecord group = groups.get(groupId);
    return group != null
        && group.getKnownEpoch() != 0
        && group.getRecoveredEpoch() <= epoch
        && !inventories.containsKey(groupId)
        && view.getRoutesList().stream()
            .noneMatch(route -> route.getGroupId().equals(groupId) && route.getEpoch() > epoch);
  }

  private void divideRoutes() {
    Map<Integer, List<Listing>> listings = new HashMap<>();
    Map<Integer, List<Staged>> staged = new HashMap<>();
    inventories.forEach(
        (groupId, inventory) -> {
          for (ShardInventory.Owned owned : inventory.getOwnedList()) {
            listings
                .computeIfAbsent(owned.getTenantId(), id -> new ArrayList<>())
                .add(new Listing(groupId, owned));
          }
          for (MoveStatus status : inventory.getMovesList()) {
            if (isStaging(status) && isOrphan(status)) {
              staged
                  .computeIfAbsent(status.getMove().getTenantId(), id -> new ArrayList<>())
                  .add(new Staged(groupId, status));
            }
          }
        });
    for (ShardRangeRecord route : view.getRoutesList()) {
      shards.addAll(
          ShardCopies.of(
              route,
              listings.getOrDefault(route.getTenantId(), List.of()),
              staged.getOrDefault(route.getTenantId(), List.of())));
    }
  }

  /** The data groups that may own shards, and have not listed them. */
  Set<String> missing() {
    return missing;
  }

  private boolean knowsAllGroups() {
    return reports.areComplete() && missing.isEmpty();
  }

  /** Whether nothing is unknown. A running move may still leave work for a repair. */
  boolean isConclusive() {
    return knowsAllGroups() && running().allMatch(move -> move.getMoveId() == 0);
  }

  /** Whether all shards are accounted for without the groups that are being removed. */
  boolean allowsRemoval() {
    Set<String> removed =
        view.getJobsList().stream()
            .map(job -> job.getMove().getRemovedGroup())
            .collect(Collectors.toSet());
    return reports.areComplete()
        && removed.containsAll(missing)
        && shards.stream().allMatch(copies -> copies.areServed() || isNew(copies));
  }

  /**
   * Whether a move may have advanced while the groups listed their shards, which voids the lists.
   */
  boolean hasChangedSince(CatalogView before) {
    return before.getEpoch() != view.getEpoch()
        || !running()
            .toList()
            .equals(before.getJobsList().stream().map(job -> job.getMove().getCurrent()).toList());
  }

  /** The corrections of the catalog: its routes first, and then the removals that it has lost. */
  List<CatalogChange.Builder> changes() {
    List<CatalogChange.Builder> claims =
        shards.stream()
            .flatMap(copies -> claim(copies).stream())
            .map(claim -> CatalogChange.newBuilder().setClaimShards(claim))
            .toList();
    return !claims.isEmpty()
        ? claims
        : gone.stream()
            .filter(groupId -> tenants.shardsByGroup().getOrDefault(groupId, 0) == 0)
            .map(groupId -> CatalogChange.newBuilder().setForgetGroup(groupId))
            .toList();
  }

  private Optional<ShardRangeRecord> claim(ShardCopies copies) {
    ShardRangeRecord route = copies.route();
    if (isAhead(copies)) {
      return Optional.empty();
    }
    Optional<ShardRangeRecord> newer =
        copies
            .newerRoute()
            .or(
                () ->
                    isLost(copies)
                        ? copies.routeToFoundCopy(view.getEpoch() + 1)
                        : Optional.empty());
    if (newer.isPresent()
        || missing.contains(route.getGroupId())
        || isHandedOver(route)
        || isNew(copies)) {
      return newer;
    }
    // A group that is still missing must be able to win with a later epoch.
    long epoch = 1 + (knowsAllGroups() ? view.getEpoch() : route.getEpoch());
    Optional<ShardRangeRecord> former =
        copies.routeToFormerOwner(epoch).filter(any -> knowsAllGroups() || !copies.haveLeft());
    if (former.isEmpty() && copies.areServed() && copies.haveLeft() && knowsAllGroups()) {
      // The group that has released them rejects all requests of the tenant with an earlier epoch.
      return copies.renewedRoute(epoch);
    } else if (former.isPresent()
        || copies.areServed()
        || copies.ownWholeCopy().isPresent()
        || !knowsAllGroups()) {
      return former;
    }
    return fallback(route).map(groupId -> copies.routeWithoutOwner(epoch, groupId));
  }

  private boolean isLost(ShardCopies copies) {
    return tenants
        .find(copies.route().getTenantId())
        .filter(
            tenant ->
                IntStream.rangeClosed(copies.first(), copies.last())
                    .allMatch(shard -> LostShards.contains(tenant, shard)))
        .isPresent();
  }

  /** Whether a group is ahead of a catalog that was rolled back, and has not skipped epochs yet. */
  private boolean isAhead(ShardCopies copies) {
    return copies.listings().stream().anyMatch(listed -> listed.epoch() > view.getEpoch());
  }

  private boolean isHandedOver(ShardRangeRecord route) {
    return view.getJobsList().stream()
        .anyMatch(job -> job.getMove().getDecision().getEpoch() == route.getEpoch());
  }

  /** Whether the routed group starts the shards by itself, as it does those of a new tenant. */
  private boolean isNew(ShardCopies copies) {
    GroupRecord group = groups.get(copies.route().getGroupId());
    return group != null
        && !gone.contains(group.getGroupId())
        && !MoveWorks.needsCopy(copies.route(), group)
        && !copies.haveLeft();
  }

  /** The group in which lost shards start again. */
  private Optional<String> fallback(ShardRangeRecord route) {
    return Stream.of(
            List.of(route.getGroupId()),
            tenants.groups(route.getTenantId()),
            new GroupChoice(tenants, view.getGroupsList(), view.getJobsList()).shared(),
            groups.keySet())
        .flatMap(Collection::stream)
        .filter(groupId -> !gone.contains(groupId))
        .findFirst();
  }

  /** The next steps of the groups, for a round without {@link #changes}. */
  List<MoveCall> commands() {
    List<MoveCall> calls = new ArrayList<>();
    inventories.forEach(
        (groupId, inventory) ->
            inventory.getMovesList().stream()
                .filter(this::isOrphan)
                .flatMap(status -> finish(groupId, status).stream())
                .forEach(command -> calls.add(call(groupId, command))));
    return calls;
  }

  private boolean isOrphan(MoveStatus status) {
    long moveId = status.getMove().getMoveId();
    return moveId <= view.getEpoch() && running().noneMatch(move -> move.getMoveId() == moveId);
  }

  private static boolean isStaging(MoveStatus status) {
    return status.getPhase() == MovePhase.MOVE_PHASE_IMPORTING
        || status.getPhase() == MovePhase.MOVE_PHASE_SEALED;
  }

  /**
   * The next step of a move that no job drives; empty while its outcome depends on another group.
   */
  private Optional<MoveCommand.Builder> finish(String groupId, MoveStatus status) {
    ShardMove move = status.getMove();
    MoveCommand.Builder command = MoveCommand.newBuilder().setMove(move);
    List<ShardCopies> moved = shards.stream().filter(copies -> copies.areOf(move)).toList();
    if (MoveDriver.isCleaning(status)) {
      return Optional.of(command.setClean(true));
    } else if (moved.stream().anyMatch(this::isAhead)) {
      return Optional.empty();
    } else if (isStaging(status)) {
      return decideAtTarget(groupId, status, moved).map(command::setResolveTarget);
    } else if (status.getPhase() == MovePhase.MOVE_PHASE_MISMATCHED) {
      return Optional.of(command.setResolveTarget(MoveDecision.getDefaultInstance()));
    }
    if (!moved.isEmpty() && moved.stream().noneMatch(copies -> copies.areRoutedTo(groupId))) {
      // The source stays frozen until the new owner has the shards.
      return moved.stream().allMatch(ShardCopies::areServed)
          ? Optional.of(command.setResolveSource(commit(moved)))
          : Optional.empty();
    }
    MoveDecision.Builder abort = MoveDecision.newBuilder();
    if (status.getPhase() == MovePhase.MOVE_PHASE_FROZEN) {
      abort.setRevisionFloor(floorOfTarget(groupId, move));
    }
    return isOtherSideKnown(move) ? Optional.of(command.setResolveTarget(abort)) : Optional.empty();
  }

  /** A target adopts an incomplete copy only when the catalog keeps its shards from serving. */
  private Optional<MoveDecision> decideAtTarget(
      String groupId, MoveStatus status, List<ShardCopies> moved) {
    if (!moved.isEmpty() && moved.stream().allMatch(copies -> copies.areRoutedTo(groupId))) {
      boolean isUsable =
          status.getPhase() == MovePhase.MOVE_PHASE_SEALED
              || moved.stream()
                  .allMatch(copies -> MoveWorks.lastHandover(copies.route()).getLost());
      return isUsable && isOtherSideKnown(status.getMove())
          ? Optional.of(commit(moved))
          : Optional.empty();
    }
    return knowsAllGroups() || moved.stream().allMatch(ShardCopies::areServed)
        ? Optional.of(MoveDecision.getDefaultInstance())
            .filter(any -> isOtherSideKnown(status.getMove()))
        : Optional.empty();
  }

  private boolean isOtherSideKnown(ShardMove move) {
    return knowsAllGroups()
        || inventories.values().stream()
                .flatMap(inventory -> inventory.getMovesList().stream())
                .filter(side -> side.getMove().getMoveId() == move.getMoveId())
                .count()
            >= 2;
  }

  /**
   * A revision above those that a move's target may have issued before its recovery; 0 if it was
   * not recovered during the move. If no other group lists the move, any may have been the target.
   */
  private long floorOfTarget(String source, ShardMove move) {
    long highest = 0;
    for (GroupRecord group : view.getGroupsList()) {
      String groupId = group.getGroupId();
      if (groupId.equals(source) || groupId.equals(CatalogKeys.GROUP)) {
        continue;
      }
      long floor = Memberships.revisionFloor(group);
      for (MoveStatus side :
          inventories.getOrDefault(groupId, ShardInventory.getDefaultInstance()).getMovesList()) {
        if (side.getMove().getMoveId() == move.getMoveId()) {
          return floor > side.getRevision() ? floor : 0;
        }
      }
      highest = Math.max(highest, floor);
    }
    return highest;
  }

  /** A commit at the oldest epoch of some routes. */
  private static MoveDecision commit(List<ShardCopies> moved) {
    return MoveDecision.newBuilder()
        .setEpoch(moved.stream().mapToLong(copies -> copies.route().getEpoch()).min().orElseThrow())
        .build();
  }

  /**
   * Makes former owners give up shards that their new owner serves, for a round without {@link
   * #commands}. A group accepts only rising move ids, so each has the catalog's epoch as its id,
   * and the epoch must rise before the next round.
   */
  List<MoveCall> releases() {
    Map<String, MoveCall> oneForEachTenant = new TreeMap<>();
    for (ShardCopies copies : shards) {
      int tenantId = copies.route().getTenantId();
      if (copies.areServed()
          && !copies.wereStartedEmpty()
          && !isAhead(copies)
          && running().noneMatch(move -> move.getTenantId() == tenantId)) {
        copies
            .owners()
            .filter(owner -> owner.epoch() < copies.route().getEpoch())
            .map(Listing::groupId)
            .filter(groupId -> !copies.areRoutedTo(groupId) && !isMoving(groupId, tenantId))
            .forEach(
                groupId ->
                    oneForEachTenant.putIfAbsent(
                        groupId + "/" + tenantId, release(groupId, copies)));
      }
    }
    return List.copyOf(oneForEachTenant.values());
  }

  private boolean isMoving(String groupId, int tenantId) {
    return inventories
        .getOrDefault(groupId, ShardInventory.getDefaultInstance())
        .getMovesList()
        .stream()
        .anyMatch(status -> status.getMove().getTenantId() == tenantId);
  }

  private MoveCall release(String groupId, ShardCopies copies) {
    return call(
        groupId,
        MoveCommand.newBuilder()
            .setMove(
                ShardMove.newBuilder()
                    .setMoveId(view.getEpoch())
                    .setTenantId(copies.route().getTenantId())
                    .setFirstShard(copies.first())
                    .setLastShard(copies.last()))
            .setResolveSource(commit(List.of(copies))));
  }

  /**
   * Takes this round's steps.
   *
   * @return whether there were none
   */
  boolean run(Consumer<CatalogChange.Builder> catalog, Consumer<MoveCall> leaders) {
    List<CatalogChange.Builder> changes = changes();
    changes.forEach(catalog);
    List<MoveCall> commands = changes.isEmpty() ? commands() : List.of();
    commands.forEach(leaders);
    List<MoveCall> releases = changes.isEmpty() && commands.isEmpty() ? releases() : List.of();
    releases.forEach(leaders);
    if (!releases.isEmpty()) {
      // A claim without shards only raises the epoch.
      catalog.accept(
          CatalogChange.newBuilder().setClaimShards(ShardRangeRecord.getDefaultInstance()));
    }
    return changes.isEmpty() && commands.isEmpty() && releases.isEmpty();
  }

  private static MoveCall call(String groupId, MoveCommand.Builder command) {
    return MoveCall.newBuilder().setGroupId(groupId).setCommand(command).build();
  }

  private Stream<ShardMove> running() {
    return view.getJobsList().stream().map(job -> job.getMove().getCurrent());
  }
}
