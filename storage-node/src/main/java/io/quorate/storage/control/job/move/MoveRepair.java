package io.quorate.storage.control.job.move;

import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.Handover;
import io.quorate.internal.v1.MoveCall;
import io.quorate.internal.v1.MoveCommand;
import io.quorate.internal.v1.ShardMove;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.storage.control.job.move.ShardCopies.Listing;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * One round of making routes and groups agree after a recovery, in which the catalog or a group may
 * have lost moves. A round takes only the first of these steps that has work, so rows are deleted
 * only when no route is left to correct. Pure.
 *
 * <ol>
 *   <li>Correct the routes, by the table {@link RouteRule}.
 *   <li>Repeat the removals of groups that the catalog has lost.
 *   <li>End the moves that no job drives, by the table {@link OrphanRule}.
 *   <li>Make former owners release the shards that another group serves.
 * </ol>
 */
record MoveRepair(ClusterInventory cluster) {
  /** A claim without shards only raises the catalog's epoch. */
  private static final ShardRangeRecord NO_SHARDS = ShardRangeRecord.getDefaultInstance();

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
      catalog.accept(CatalogChange.newBuilder().setClaimShards(NO_SHARDS));
    }
    return changes.isEmpty() && commands.isEmpty() && releases.isEmpty();
  }

  /** The corrections of the catalog: its routes first, and then the removals that it has lost. */
  List<CatalogChange.Builder> changes() {
    List<CatalogChange.Builder> claims =
        cluster.shards.stream()
            .flatMap(copies ->
                RouteRule.of(copies, cluster)
                    .correction(copies, cluster)
                    .map(handover -> claim(copies, handover))
                    .stream())
            .toList();
    return !claims.isEmpty()
        ? claims
        : cluster.gone.stream()
            .filter(groupId -> cluster.tenants.shardsByGroup().getOrDefault(groupId, 0) == 0)
            .map(groupId -> CatalogChange.newBuilder().setForgetGroup(groupId))
            .toList();
  }

  private static CatalogChange.Builder claim(ShardCopies copies, Handover.Builder handover) {
    return CatalogChange.newBuilder()
        .setClaimShards(
            ShardRangeRecord.newBuilder()
                .setTenantId(copies.route().getTenantId())
                .setFirstShard(copies.first())
                .setLastShard(copies.last())
                .setGroupId(handover.getTarget())
                .setEpoch(handover.getEpoch())
                .addHandovers(handover));
  }

  /** The next steps of the orphaned moves. */
  List<MoveCall> commands() {
    return cluster.orphans.stream()
        .flatMap(orphan ->
            OrphanRule.of(orphan, cluster)
                .command(orphan, cluster)
                .map(command -> call(orphan.groupId(), command))
                .stream())
        .toList();
  }

  /**
   * The releases of former owners. A group accepts only rising move ids, so each has the catalog's
   * epoch as its id, and the epoch must rise before the next round.
   */
  List<MoveCall> releases() {
    Map<String, MoveCall> oneForEachTenant = new TreeMap<>();
    for (ShardCopies copies : cluster.shards) {
      int tenantId = copies.route().getTenantId();
      if (copies.areOtherCopiesSpare()
          && !cluster.isAhead(copies)
          && cluster.running.stream().noneMatch(move -> move.getTenantId() == tenantId)) {
        copies
            .owners()
            .filter(owner -> owner.epoch() < copies.route().getEpoch())
            .map(Listing::groupId)
            .filter(groupId -> !copies.areRoutedTo(groupId) && !cluster.isMoving(groupId, tenantId))
            .forEach(groupId ->
                oneForEachTenant.putIfAbsent(groupId + "/" + tenantId, release(groupId, copies)));
      }
    }
    return List.copyOf(oneForEachTenant.values());
  }

  private MoveCall release(String groupId, ShardCopies copies) {
    ShardMove.Builder move =
        ShardMove.newBuilder()
            .setMoveId(cluster.view.getEpoch())
            .setTenantId(copies.route().getTenantId())
            .setFirstShard(copies.first())
            .setLastShard(copies.last());
    return call(
        groupId,
        MoveCommand.newBuilder()
            .setMove(move)
            .setResolveSource(OrphanRule.forced(List.of(copies))));
  }

  private static MoveCall call(String groupId, MoveCommand.Builder command) {
    return MoveCall.newBuilder().setGroupId(groupId).setCommand(command).build();
  }

  /** Whether nothing is unknown. A running move may still leave work for a repair. */
  boolean isConclusive() {
    return cluster.knowsAllGroups() && cluster.running.isEmpty();
  }

  /** Whether all shards are accounted for without the groups that are being removed. */
  boolean allowsRemoval() {
    Set<String> removed =
        cluster.view.getJobsList().stream()
            .map(job -> job.getMove().getRemovedGroup())
            .collect(Collectors.toSet());
    return cluster.reports.areComplete()
        && removed.containsAll(cluster.missing)
        && cluster.shards.stream().allMatch(copies -> copies.areServed() || cluster.areNew(copies));
  }

  /**
   * Whether a move may have advanced while the groups listed their shards, which voids the lists.
   */
  boolean hasChangedSince(CatalogView before) {
    return before.getEpoch() != cluster.view.getEpoch()
        || !ClusterInventory.running(before).equals(cluster.running);
  }
}
