package io.quorate.storage.move;

import io.quorate.internal.v1.Handover;
import io.quorate.internal.v1.MoveCall;
import io.quorate.internal.v1.MoveCommand;
import io.quorate.internal.v1.MoveDecision;
import io.quorate.internal.v1.MovePhase;
import io.quorate.internal.v1.MoveStatus;
import io.quorate.internal.v1.ShardInventory;
import io.quorate.internal.v1.ShardMove;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.proto.catalog.TenantDirectory;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Makes routes and groups agree again after a recovery, in which the catalog or a group may have
 * lost steps of moves. For each shard, the highest epoch wins. Pure.
 */
record MoveRepair(TenantDirectory tenants, Map<String, ShardInventory> inventories) {
  /** Shards that a group has listed, within one of the catalog's routes. */
  private record Overlap(String groupId, ShardInventory.Owned listed, ShardRangeRecord route) {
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

  /** Whether all data groups have responded. */
  boolean isComplete() {
    return inventories.size() == tenants.view().getGroupsCount() - 1;
  }

  /** The routes that the catalog has lost. */
  List<ShardRangeRecord> claims() {
    List<Overlap> newer = overlaps().filter(Overlap::isNewer).toList();
    List<ShardRangeRecord> claims =
        newer.stream()
            .filter(one -> !one.listed().getReleased())
            .map(one -> one.claim(one.listed().getEpoch()))
            .toList();
    if (!claims.isEmpty() || !isComplete()) {
      return claims;
    }
    // The source has released these shards, and the target has lost their adoption.
    return newer.stream()
        .filter(Overlap::isRouted)
        .map(
            one ->
                new Overlap(stagingGroup(one).orElse(one.groupId()), one.listed(), one.route())
                    .claim(one.listed().getEpoch() + 1))
        .toList();
  }

  private Optional<String> stagingGroup(Overlap shards) {
    return inventories.entrySet().stream()
        .filter(
            group ->
                group.getValue().getMovesList().stream()
                    .filter(MoveRepair::isStaging)
                    .map(MoveStatus::getMove)
                    .anyMatch(
                        move ->
                            move.getTenantId() == shards.route().getTenantId()
                                && move.getFirstShard() <= shards.first()
                                && move.getLastShard() >= shards.last()))
        .map(Map.Entry::getKey)
        .findFirst();
  }

  private static boolean isStaging(MoveStatus status) {
    return status.getPhase() == MovePhase.MOVE_PHASE_IMPORTING
        || status.getPhase() == MovePhase.MOVE_PHASE_SEALED;
  }

  /** The next steps of the groups. They delete rows, so they wait until the routes are certain. */
  List<MoveCall> commands() {
    if (!isComplete() || !claims().isEmpty()) {
      return List.of();
    }
    List<MoveCall> calls = new ArrayList<>();
    inventories.forEach(
        (groupId, inventory) ->
            inventory.getMovesList().stream()
                .filter(this::isOrphan)
                .forEach(status -> calls.add(call(groupId, finish(groupId, status)))));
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

  private MoveCommand.Builder finish(String groupId, MoveStatus status) {
    ShardMove move = status.getMove();
    MoveCommand.Builder command = MoveCommand.newBuilder().setMove(move);
    if (MoveDriver.isCleaning(status)) {
      return command.setClean(true);
    }
    // Anything else is aborted. A source that should have released its shards does so next.
    long epoch =
        tenants.routes(move.getTenantId()).stream()
            .filter(
                route ->
                    isStaging(status)
                        && route.getGroupId().equals(groupId)
                        && route.getFirstShard() <= move.getLastShard()
                        && route.getLastShard() >= move.getFirstShard())
            .mapToLong(ShardRangeRecord::getEpoch)
            .min()
            .orElse(0);
    return command.setResolveTarget(MoveDecision.newBuilder().setEpoch(epoch));
  }

  /**
   * A former owner keeps its rows if the new one has lost the whole move: they are the only copy.
   */
  private boolean isLeftBehind(Overlap one) {
    return !one.listed().getReleased()
        && !one.isRouted()
        && running().noneMatch(move -> move.getTenantId() == one.route().getTenantId())
        && inventories
            .getOrDefault(one.route().getGroupId(), ShardInventory.getDefaultInstance())
            .getOwnedList()
            .stream()
            .anyMatch(
                owner ->
                    owner.getTenantId() == one.route().getTenantId()
                        && owner.getEpoch() == one.route().getEpoch()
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
