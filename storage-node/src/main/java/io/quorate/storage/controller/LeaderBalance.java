package io.quorate.storage.controller;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Decides whether a node transfers the leadership of one of its groups: only to a node that leads
 * at least two groups fewer, so that a balanced cluster stays unchanged and leadership does not
 * oscillate. Pure.
 */
final class LeaderBalance {
  private static final int WORTHWHILE_DIFFERENCE = 2;

  private LeaderBalance() {}

  /**
   * A group with a replica on this node.
   *
   * @param leaderId empty when it has none
   * @param targets nodes that can take the leadership now, if this node is the leader
   * @param preferredId the catalog's preferred leader
   */
  record Led(String groupId, String leaderId, Set<String> targets, String preferredId) {}

  record Transfer(Led group, String target) {}

  /**
   * Picks the transfer that improves the balance most; ties go to the preferred leader.
   *
   * @param reported how many groups each node leads in the whole cluster; up to two seconds old
   * @param rests whether the node is being drained of leaders, regardless of the balance
   */
  static Optional<Transfer> next(
      String selfId, Collection<Led> groups, Map<String, Integer> reported, boolean rests) {
    Map<String, Integer> led = new HashMap<>();
    groups.forEach(group -> led.merge(group.leaderId(), 1, Integer::sum));
    int most = rests ? Integer.MAX_VALUE : led.getOrDefault(selfId, 0) - WORTHWHILE_DIFFERENCE;
    if (!rests) {
      // Others also lead groups without a replica here. A drain is faster than their reports.
      reported.forEach((nodeId, count) -> led.merge(nodeId, count, Math::max));
    }
    return groups.stream()
        .filter(group -> group.leaderId().equals(selfId))
        .flatMap(group -> group.targets().stream().map(target -> new Transfer(group, target)))
        .filter(transfer -> led.getOrDefault(transfer.target(), 0) <= most)
        .min(
            Comparator.<Transfer>comparingInt(t -> led.getOrDefault(t.target(), 0))
                .thenComparing(t -> !t.target().equals(t.group().preferredId()))
                .thenComparing(t -> t.group().groupId())
                .thenComparing(Transfer::target));
  }

  /**
   * Whether this time slot is the node's. All nodes see the same imbalance, so they act
   * round-robin, and each sees the previous one's transfer.
   */
  static boolean isTurn(String selfId, List<String> nodeIds, long turn) {
    int place = nodeIds.stream().sorted().toList().indexOf(selfId);
    return place >= 0 && Math.floorMod(turn, nodeIds.size()) == place;
  }
}
