package io.quorate.storage.control.job.move;

import io.quorate.internal.v1.Handover;
import io.quorate.internal.v1.ShardInventory;
import io.quorate.internal.v1.ShardMove;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.model.catalog.MoveWorks;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * What the groups have of some adjacent shards of one route. The <i>routed group</i> is the one
 * that the route names. Pure.
 *
 * @param listings of the groups that own or have released all of these shards
 * @param staged the orphaned moves whose targets have a copy of them
 */
record ShardCopies(
    ShardRangeRecord route,
    int first,
    int last,
    List<Listing> listings,
    List<OrphanedMove> staged) {
  /** A line of a group's inventory. */
  record Listing(String groupId, ShardInventory.Owned shards) {
    long epoch() {
      return shards.getEpoch();
    }

    /** Whether the group has got the shards without a move, and thus without keys. */
    boolean wasAssigned() {
      return shards.getAdoptedRevision() == 0;
    }
  }

  /** Divides a route wherever one of its tenant's listings or staged copies begins or ends. */
  static List<ShardCopies> of(
      ShardRangeRecord route, List<Listing> listings, List<OrphanedMove> staged) {
    NavigableSet<Integer> bounds = new TreeSet<>(List.of(route.getLastShard() + 1));
    listings.forEach(
        one -> bounds.addAll(List.of(one.shards.getFirstShard(), one.shards.getLastShard() + 1)));
    staged.stream()
        .map(OrphanedMove::move)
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
                  .filter(one ->
                      one.shards.getFirstShard() <= first && first <= one.shards.getLastShard())
                  .toList(),
              staged.stream().filter(one -> overlap(one.move(), first, first)).toList()));
      next = end;
    }
    return parts;
  }

  static boolean overlap(ShardMove move, int first, int last) {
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

  /** The routed group, if it owns the shards, although perhaps in an older state. */
  Optional<Listing> routedOwner() {
    return owners().filter(one -> areRoutedTo(one.groupId)).findFirst();
  }

  boolean areServed() {
    return routedOwner().isPresent();
  }

  /** The routed group's verified copy, which it only has to adopt. */
  Optional<OrphanedMove> routedCopy() {
    return staged.stream()
        .filter(one -> areRoutedTo(one.groupId()) && one.hasWholeCopy())
        .findFirst();
  }

  /** The newest verified copy, or else the newest incomplete one. */
  Optional<OrphanedMove> bestCopy() {
    return staged.stream()
        .max(
            Comparator.comparing(OrphanedMove::hasWholeCopy)
                .thenComparingLong(OrphanedMove::moveId));
  }

  /** Whether a group has released the shards in a move that the catalog has lost. */
  boolean haveLeft() {
    return listings.stream()
        .anyMatch(one -> one.shards.getReleased() && one.epoch() > route.getEpoch());
  }

  /** The newest owner, if it has got the shards in an epoch that the catalog has lost. */
  Optional<Listing> laterOwner() {
    return newest(owners()).filter(owner -> owner.epoch() > route.getEpoch());
  }

  /**
   * The newest owner, if the routed group has lost a later move and so has an older copy or none.
   * An older copy stays in use once a repair has chosen it, since it has taken writes.
   */
  Optional<Listing> formerOwner() {
    boolean hasBeenChosen = areServed() && MoveWorks.lastHandover(route).getSource().isEmpty();
    return newest(owners())
        .filter(owner -> !areRoutedTo(owner.groupId) && !hasBeenChosen)
        .filter(owner -> routedCopy().filter(copy -> copy.moveId() >= owner.epoch()).isEmpty());
  }

  /**
   * The newest owner from before the shards were last marked as lost. The group that has started
   * them again does not count, although it may have adopted their remains at an earlier epoch.
   */
  Optional<Listing> ownerBeforeLoss() {
    return route.getHandoversList().stream()
        .filter(Handover::getLost)
        .max(Comparator.comparingLong(Handover::getEpoch))
        .flatMap(loss ->
            newest(
                owners()
                    .filter(owner ->
                        owner.epoch() < loss.getEpoch()
                            && !owner.groupId.equals(loss.getTarget())
                            && !areRoutedTo(owner.groupId))));
  }

  private static Optional<Listing> newest(Stream<Listing> owners) {
    return owners.max(Comparator.comparingLong(Listing::epoch));
  }

  /**
   * Whether former owners may delete their rows, because the routed group serves the newest copy.
   * If it has started the shards empty, their rows may be the only copy of keys that were given up.
   */
  boolean areOtherCopiesSpare() {
    return areServed() && formerOwner().isEmpty() && !wereStartedEmpty();
  }

  private boolean wereStartedEmpty() {
    return MoveWorks.lastHandover(route).getLost()
        || (route.getHandoversCount() > 0
            && routedOwner()
                .filter(owner -> owner.epoch() == route.getEpoch() && owner.wasAssigned())
                .isPresent());
  }
}
