package io.quorate.storage.move;

import io.quorate.internal.v1.Handover;
import io.quorate.internal.v1.MovePhase;
import io.quorate.internal.v1.MoveStatus;
import io.quorate.internal.v1.ShardInventory;
import io.quorate.internal.v1.ShardMove;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.proto.catalog.MoveWorks;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * What the groups have of some adjacent shards of one route, and which of these copies is to serve.
 * Pure.
 *
 * @param listings of the groups that own or have released all of these shards
 * @param staged of the groups with a copy of them from a move that no job drives
 */
record ShardCopies(
    ShardRangeRecord route, int first, int last, List<Listing> listings, List<Staged> staged) {
  record Listing(String groupId, ShardInventory.Owned shards) {
    long epoch() {
      return shards.getEpoch();
    }
  }

  record Staged(String groupId, MoveStatus status) {
    boolean isWhole() {
      return status.getPhase() == MovePhase.MOVE_PHASE_SEALED;
    }

    long moveId() {
      return status.getMove().getMoveId();
    }
  }

  /** Divides a route wherever one of its tenant's listings or staged copies begins or ends. */
  static List<ShardCopies> of(ShardRangeRecord route, List<Listing> listings, List<Staged> staged) {
    NavigableSet<Integer> bounds = new TreeSet<>(List.of(route.getLastShard() + 1));
    listings.forEach(
        one -> bounds.addAll(List.of(one.shards.getFirstShard(), one.shards.getLastShard() + 1)));
    staged.stream()
        .map(one -> one.status.getMove())
        .forEach(move -> bounds.addAll(List.of(move.getFirstShard(), move.getLastShard() + 1)));
    List<ShardCopies> parts = new ArrayList<>();
    int next = route.getFirstShard();
    for (int end : bounds.subSet(next, false, route.getLastShard() + 1, true)) {
      int first = next;
      parts.add(
          new ShardCopies(
              route,
              first,
              end - 1,
              listings.stream()
                  .filter(
                      one ->
                          one.shards.getFirstShard() <= first && first <= one.shards.getLastShard())
                  .toList(),
              staged.stream().filter(one -> overlap(one.status.getMove(), first, first)).toList()));
      next = end;
    }
    return parts;
  }

  private static boolean overlap(ShardMove move, int first, int last) {
    return move.getFirstShard() <= last && first <= move.getLastShard();
  }

  boolean areOf(ShardMove move) {
    return route.getTenantId() == move.getTenantId() && overlap(move, first, last);
  }

  boolean areRoutedTo(String groupId) {
    return route.getGroupId().equals(groupId);
  }

  Stream<Listing> owners() {
    return listings.stream().filter(one -> !one.shards.getReleased());
  }

  /** Whether the group of the route owns the shards, although perhaps in an older state. */
  boolean areServed() {
    return owners().anyMatch(one -> areRoutedTo(one.groupId));
  }

  /** Whether a group has released the shards in a move that the catalog has lost. */
  boolean haveLeft() {
    return listings.stream()
        .anyMatch(one -> one.shards.getReleased() && one.epoch() > route.getEpoch());
  }

  /** The route to an owner that has got the shards in an epoch that the catalog has lost. */
  Optional<ShardRangeRecord> newerRoute() {
    return newestOwner()
        .filter(owner -> owner.epoch() > route.getEpoch())
        // Only lost shards are assigned to a group without a move.
        .map(
            owner ->
                routeTo(
                    handover(owner, owner.epoch())
                        .setLost(owner.shards.getAdoptedRevision() == 0)));
  }

  /**
   * The route to the newest former owner, if the group of the route has lost a later move. Its own
   * older copy stays in use once an earlier repair has chosen it, since it has taken writes.
   */
  Optional<ShardRangeRecord> routeToFormerOwner(long epoch) {
    boolean hasBeenChosen = areServed() && MoveWorks.lastHandover(route).getSource().isEmpty();
    return newestOwner()
        .filter(owner -> !areRoutedTo(owner.groupId) && !hasBeenChosen)
        .filter(owner -> ownWholeCopy().filter(copy -> copy.moveId() >= owner.epoch()).isEmpty())
        .map(owner -> routeTo(handover(owner, epoch)));
  }

  /** The route to an owner from before the shards were marked as lost. */
  Optional<ShardRangeRecord> routeToFoundCopy(long epoch) {
    long lostEpoch = lastLossEpoch();
    return owners()
        .filter(owner -> owner.epoch() < lostEpoch && !areRoutedTo(owner.groupId))
        .max(Comparator.comparingLong(Listing::epoch))
        .map(owner -> routeTo(handover(owner, epoch).setFound(true)));
  }

  /**
   * Whether the routed group has not got the shards from their former owners, which then keep their
   * rows: these may be the only copy of keys that were given up.
   */
  boolean wereStartedEmpty() {
    return MoveWorks.lastHandover(route).getLost()
        || (route.getHandoversCount() > 0
            && owners()
                .filter(owner -> areRoutedTo(owner.groupId))
                .anyMatch(
                    owner ->
                        owner.epoch() == route.getEpoch()
                            && owner.shards.getAdoptedRevision() == 0));
  }

  private long lastLossEpoch() {
    return route.getHandoversList().stream()
        .filter(Handover::getLost)
        .mapToLong(Handover::getEpoch)
        .max()
        .orElse(0);
  }

  /** The same route in a later epoch, if its group owns the shards. */
  Optional<ShardRangeRecord> renewedRoute(long epoch) {
    return owners()
        .filter(owner -> areRoutedTo(owner.groupId))
        .findFirst()
        .map(owner -> routeTo(handover(owner, epoch)));
  }

  /** The verified copy in the group of the route, which only has to adopt it. */
  Optional<Staged> ownWholeCopy() {
    return staged.stream().filter(one -> areRoutedTo(one.groupId) && one.isWhole()).findFirst();
  }

  /**
   * The route of shards that no group owns. Without a verified copy they are lost, and go to a
   * group that has a part of them, or else to the given one.
   */
  ShardRangeRecord routeWithoutOwner(long epoch, String fallback) {
    Optional<Staged> best =
        staged.stream().max(Comparator.comparing(Staged::isWhole).thenComparing(Staged::moveId));
    return routeTo(
        Handover.newBuilder()
            .setEpoch(epoch)
            .setTarget(best.map(Staged::groupId).orElse(fallback))
            .setLost(best.filter(Staged::isWhole).isEmpty()));
  }

  private Optional<Listing> newestOwner() {
    return owners().max(Comparator.comparingLong(Listing::epoch));
  }

  private static Handover.Builder handover(Listing owner, long epoch) {
    return Handover.newBuilder()
        .setEpoch(epoch)
        .setTarget(owner.groupId)
        .setTargetRevision(owner.shards.getAdoptedRevision());
  }

  private ShardRangeRecord routeTo(Handover.Builder handover) {
    return ShardRangeRecord.newBuilder()
        .setTenantId(route.getTenantId())
        .setFirstShard(first)
        .setLastShard(last)
        .setGroupId(handover.getTarget())
        .setEpoch(handover.getEpoch())
        .addHandovers(handover)
        .build();
  }
}
