package io.quorate.storage.move;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.Handover;
import io.quorate.internal.v1.MoveCall;
import io.quorate.internal.v1.MoveCommand;
import io.quorate.internal.v1.MoveDecision;
import io.quorate.internal.v1.MovePhase;
import io.quorate.internal.v1.MoveStatus;
import io.quorate.internal.v1.ShardInventory;
import io.quorate.internal.v1.ShardMove;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.proto.catalog.CatalogKeys;
import io.quorate.proto.catalog.Memberships;
import io.quorate.proto.catalog.MoveWorks;
import io.quorate.proto.catalog.TenantDirectory;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Makes routes and groups agree again after a recovery, in which the catalog or a group may have
 * lost steps of moves. For each shard, the highest epoch wins. Pure.
 *
 * @param ledGroups whose leaders report to {@code meta}, even if the catalog has lost them
 */
record MoveRepair(
    TenantDirectory tenants, Map<String, ShardInventory> inventories, Set<String> ledGroups) {
  /** Shards that a group has listed, within one of the catalog's routes. */
  private record Overlap(String groupId, ShardInventory.Owned listed, ShardRangeRecord route) {
    /** All shards of a route, as if its group had listed them. */
    static Overlap of(ShardRangeRecord route) {
      return new Overlap(
          route.getGroupId(),
          ShardInventory.Owned.newBuilder().setLastShard(route.getLastShard()).build(),
          route);
    }

    int first() {
      return Math.max(listed.getFirstShard(), route.getFirstShard());
    }

    int last() {
      return Math.min(listed.getLastShard(), route.getLastShard());
    }

    boolean isRouted() {
      return route.getGroupId().equals(groupId);
    }

    boolean isNewer() {
      return listed.getEpoch() > route.getEpoch();
    }

    ShardRangeRecord claim(long epoch) {
      return ShardRangeRecord.newBuilder()
          .setTenantId(route.getTenantId())
          .setFirstShard(first())
          .setLastShard(last())
          .setGroupId(groupId)
          .setEpoch(epoch)
          .addHandovers(
              Handover.newBuilder()
                  .setEpoch(epoch)
                  .setTarget(groupId)
                  .setTargetRevision(listed.getAdoptedRevision()))
          .build();
    }
  }

  /** The data groups that may own shards, and have not listed them. */
  Set<String> missing() {
    Set<String> missing = new TreeSet<>(ledGroups);
    tenants.view().getGroupsList().forEach(group -> missing.add(group.getGroupId()));
    tenants.view().getCluster().getRemovedGroupsList().forEach(missing::remove);
    missing.remove(CatalogKeys.GROUP);
    missing.removeAll(inventories.keySet());
    return missing;
  }

  /** Whether nothing is unknown. A running move may still leave work for a repair. */
  boolean isConclusive() {
    return missing().isEmpty() && running().allMatch(move -> move.getMoveId() == 0);
  }

  /**
   * Whether a move may have advanced while the groups listed their shards, which voids the lists.
   */
  boolean hasChangedSince(CatalogView before) {
    return before.getEpoch() != tenants.view().getEpoch()
        || !running()
            .toList()
            .equals(before.getJobsList().stream().map(job -> job.getMove().getCurrent()).toList());
  }

  /** The routes that the catalog has lost. */
  List<ShardRangeRecord> claims() {
    List<Overlap> newer = overlaps().filter(Overlap::isNewer).toList();
    List<ShardRangeRecord> claims =
        newer.stream()
            .filter(one -> !one.listed().getReleased())
            .map(one -> one.claim(one.listed().getEpoch()))
            .toList();
    Set<ShardRangeRecord> lost = lostMoves();
    if (claims.isEmpty()) {
      claims =
          overlaps()
              .filter(one -> isOnlyCopy(one, lost))
              // Of several claims with one epoch, the first counts.
              .sorted(Comparator.comparingLong(one -> -one.listed().getEpoch()))
              .map(one -> one.claim(one.route().getEpoch() + 1))
              .toList();
    }
    if (!claims.isEmpty() || !missing().isEmpty()) {
      return claims;
    }
    return Stream.concat(
            // The source has released these shards, and the target has lost their adoption.
            newer.stream()
                .filter(Overlap::isRouted)
                .map(
                    one ->
                        new Overlap(
                                stagingGroup(one).orElse(one.groupId()), one.listed(), one.route())
                            .claim(one.listed().getEpoch() + 1)),
            // No copy of these is left, so their group starts them empty.
            lost.stream().map(route -> Overlap.of(route).claim(route.getEpoch() + 1)))
        .toList();
  }

  /** The routes whose groups have lost the whole move that brought them the shards. */
  private Set<ShardRangeRecord> lostMoves() {
    Set<ShardRangeRecord> known =
        overlaps()
            .filter(one -> one.isRouted() && (one.isNewer() || !one.listed().getReleased()))
            .map(Overlap::route)
            .collect(Collectors.toSet());
    return tenants.view().getRoutesList().stream()
        .filter(route -> MoveWorks.needsCopy(route) && !known.contains(route))
        .filter(route -> inventories.containsKey(route.getGroupId()))
        .filter(route -> staging(route.getGroupId(), Overlap.of(route)).findAny().isEmpty())
        .filter(
            route ->
                tenants.view().getJobsList().stream()
                    .noneMatch(job -> job.getMove().getDecision().getEpoch() == route.getEpoch()))
        .collect(Collectors.toSet());
  }

  /** Whether a source still has shards of which their new owner has lost all or a part. */
  private boolean isOnlyCopy(Overlap one, Set<ShardRangeRecord> lost) {
    return !one.listed().getReleased()
        && !one.isRouted()
        && (lost.contains(one.route())
            || staging(one.route().getGroupId(), one)
                .anyMatch(
                    status ->
                        isOrphan(status) && status.getPhase() != MovePhase.MOVE_PHASE_SEALED));
  }

  private Optional<String> stagingGroup(Overlap shards) {
    return inventories.keySet().stream()
        .filter(groupId -> staging(groupId, shards).findAny().isPresent())
        .findFirst();
  }

  private Stream<MoveStatus> staging(String groupId, Overlap shards) {
    return inventory(groupId).getMovesList().stream()
        .filter(
            status ->
                isStaging(status)
                    && status.getMove().getTenantId() == shards.route().getTenantId()
                    && status.getMove().getFirstShard() <= shards.first()
                    && status.getMove().getLastShard() >= shards.last());
  }

  private ShardInventory inventory(String groupId) {
    return inventories.getOrDefault(groupId, ShardInventory.getDefaultInstance());
  }

  private static boolean isStaging(MoveStatus status) {
    return status.getPhase() == MovePhase.MOVE_PHASE_IMPORTING
        || status.getPhase() == MovePhase.MOVE_PHASE_SEALED;
  }

  /** The next steps of the groups. They delete rows, so they wait until the routes are certain. */
  List<MoveCall> commands() {
    if (!claims().isEmpty()) {
      return List.of();
    }
    List<MoveCall> calls = new ArrayList<>();
    inventories.forEach(
        (groupId, inventory) ->
            inventory.getMovesList().stream()
                .filter(this::isOrphan)
                .flatMap(status -> finish(groupId, status).stream())
                .forEach(command -> calls.add(call(groupId, command))));
    if (calls.isEmpty()) {
      overlaps()
          .filter(this::isLeftBehind)
          .forEach(stale -> calls.add(call(stale.groupId(), release(stale))));
    }
    return calls;
  }

  private boolean isOrphan(MoveStatus status) {
    long moveId = status.getMove().getMoveId();
    return moveId <= tenants.view().getEpoch()
        && running().noneMatch(move -> move.getMoveId() == moveId);
  }

  /**
   * The next step of a move that no job drives; empty while its outcome depends on another group.
   */
  private Optional<MoveCommand.Builder> finish(String groupId, MoveStatus status) {
    ShardMove move = status.getMove();
    MoveCommand.Builder command = MoveCommand.newBuilder().setMove(move);
    if (MoveDriver.isCleaning(status)) {
      return Optional.of(command.setClean(true));
    }
    List<ShardRangeRecord> routes =
        tenants.routes(move.getTenantId()).stream()
            .filter(
                route ->
                    route.getFirstShard() <= move.getLastShard()
                        && route.getLastShard() >= move.getFirstShard())
            .toList();
    List<ShardRangeRecord> own =
        routes.stream().filter(route -> route.getGroupId().equals(groupId)).toList();
    boolean isSource =
        status.getPhase() == MovePhase.MOVE_PHASE_EXPORTING
            || status.getPhase() == MovePhase.MOVE_PHASE_FROZEN;
    boolean hasLeft = isSource && own.isEmpty();
    if (hasLeft && routes.stream().allMatch(this::isAdopted)) {
      return Optional.of(command.setResolveSource(decision(routes)));
    }
    List<MoveStatus> sides =
        inventories.values().stream()
            .flatMap(inventory -> inventory.getMovesList().stream())
            .filter(side -> side.getMove().getMoveId() == move.getMoveId())
            .toList();
    if ((sides.size() < 2 && !missing().isEmpty())
        || (hasLeft && sides.stream().anyMatch(MoveRepair::isStaging))) {
      return Optional.empty();
    }
    MoveDecision.Builder decision = decision(isStaging(status) ? own : List.of());
    if (status.getPhase() == MovePhase.MOVE_PHASE_FROZEN) {
      decision.setRevisionFloor(floorOfTarget(groupId, move));
    }
    return Optional.of(command.setResolveTarget(decision));
  }

  /**
   * A revision above those that a move's target may have issued before its recovery; 0 if it was
   * not recovered during the move. If no other group lists the move, any may have been the target.
   */
  private long floorOfTarget(String source, ShardMove move) {
    long highest = 0;
    for (GroupRecord group : tenants.view().getGroupsList()) {
      String groupId = group.getGroupId();
      if (groupId.equals(source) || groupId.equals(CatalogKeys.GROUP)) {
        continue;
      }
      long floor = Memberships.revisionFloor(group);
      for (MoveStatus side : inventory(groupId).getMovesList()) {
        if (side.getMove().getMoveId() == move.getMoveId()) {
          return floor > side.getRevision() ? floor : 0;
        }
      }
      highest = Math.max(highest, floor);
    }
    return highest;
  }

  /** A commit at the oldest epoch of some routes; an abort if there are none. */
  private static MoveDecision.Builder decision(List<ShardRangeRecord> routes) {
    return MoveDecision.newBuilder()
        .setEpoch(routes.stream().mapToLong(ShardRangeRecord::getEpoch).min().orElse(0));
  }

  /**
   * A former owner keeps its rows if the new one has lost the whole move: they are the only copy.
   */
  private boolean isLeftBehind(Overlap one) {
    return !one.listed().getReleased()
        && !one.isRouted()
        && running().noneMatch(move -> move.getTenantId() == one.route().getTenantId())
        && isAdopted(one.route());
  }

  private boolean isAdopted(ShardRangeRecord route) {
    return inventory(route.getGroupId()).getOwnedList().stream()
        .anyMatch(
            owner ->
                owner.getTenantId() == route.getTenantId()
                    && owner.getEpoch() == route.getEpoch()
                    && owner.getAdoptedRevision() > 0);
  }

  private static MoveCommand.Builder release(Overlap stale) {
    long epoch = stale.route().getEpoch();
    return MoveCommand.newBuilder()
        .setMove(
            ShardMove.newBuilder()
                .setMoveId(epoch)
                .setTenantId(stale.route().getTenantId())
                .setFirstShard(stale.first())
                .setLastShard(stale.last()))
        .setResolveSource(MoveDecision.newBuilder().setEpoch(epoch));
  }

  private static MoveCall call(String groupId, MoveCommand.Builder command) {
    return MoveCall.newBuilder().setGroupId(groupId).setCommand(command).build();
  }

  private Stream<ShardMove> running() {
    return tenants.view().getJobsList().stream().map(job -> job.getMove().getCurrent());
  }

  /** In the order of the routes' epochs, since a group accepts only rising ids of moves. */
  private Stream<Overlap> overlaps() {
    List<Overlap> all = new ArrayList<>();
    inventories.forEach(
        (groupId, inventory) -> {
          for (ShardInventory.Owned listed : inventory.getOwnedList()) {
            if (listed.getEpoch() <= tenants.view().getEpoch()) {
              tenants
                  .routes(listed.getTenantId())
                  .forEach(route -> all.add(new Overlap(groupId, listed, route)));
            }
          }
        });
    return all.stream()
        .filter(one -> one.first() <= one.last())
        .sorted(Comparator.comparingLong(one -> one.route().getEpoch()));
  }
}
