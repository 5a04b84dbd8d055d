package io.quorate.model.placement;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.GroupChange;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.WantedMembers;
import io.quorate.model.catalog.Memberships;
import io.quorate.model.job.Claims;
import io.quorate.model.job.MembershipJob;
import io.quorate.model.job.Use;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Decides whether a node transfers the leadership of one of its groups: only to a node that leads
 * at least two groups fewer, so that a balanced cluster stays unchanged and leadership does not
 * oscillate. Pure.
 */
public final class LeaderBalance {
  private static final int MIN_DIFFERENCE = 2;

  private LeaderBalance() {}

  /**
   * A group with a replica on this node.
   *
   * @param leaderId empty when it has none
   * @param targets nodes that can take the leadership now, if this node is the leader
   * @param preferredId the catalog's preferred leader
   */
  public record LocalGroup(
      String groupId, String leaderId, Set<String> targets, String preferredId) {}

  public record Transfer(LocalGroup group, String target) {}

  /**
   * Picks the transfer that improves the balance most; ties go to the preferred leader.
   *
   * @param reported how many groups each node leads in the whole cluster; up to two seconds old
   * @param isDraining whether the node gives up each group with a target, regardless of the balance
   */
  public static Optional<Transfer> next(
      String selfId,
      Collection<LocalGroup> groups,
      Map<String, Integer> reported,
      boolean isDraining) {
    Map<String, Integer> led = new HashMap<>();
    groups.forEach(group -> led.merge(group.leaderId(), 1, Integer::sum));
    int maxLed = isDraining ? Integer.MAX_VALUE : led.getOrDefault(selfId, 0) - MIN_DIFFERENCE;
    if (!isDraining) {
      // Others also lead groups without a replica here. A drain is faster than their reports.
      reported.forEach((nodeId, count) -> led.merge(nodeId, count, Math::max));
    }
    return groups.stream()
        .filter(group -> group.leaderId().equals(selfId))
        .flatMap(group -> group.targets().stream().map(target -> new Transfer(group, target)))
        .filter(transfer -> led.getOrDefault(transfer.target(), 0) <= maxLed)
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
  public static boolean ownsSlot(String selfId, List<String> nodeIds, long slot) {
    int index = nodeIds.stream().sorted().toList().indexOf(selfId);
    return index >= 0 && Math.floorMod(slot, nodeIds.size()) == index;
  }

  /**
   * Nodes in maintenance or of removed machines, and the one that a rolling restart waits for, lead
   * no groups.
   */
  public static Set<String> draining(CatalogView view) {
    Set<String> nodeIds = new HashSet<>(Claims.of(view).names(Use.LEADER_DRAIN));
    view.getNodesList().stream()
        .filter(node -> node.getMaintenance() || Memberships.isCutOff(node.getNodeId(), view))
        .forEach(node -> nodeIds.add(node.getNodeId()));

    return nodeIds;
  }

  /** Nodes that jobs are adding replicas to: they are busy, and not warmed up yet. */
  public static Set<String> joining(CatalogView view) {
    Map<String, List<String>> current = new HashMap<>();
    List<WantedMembers> wanted = new ArrayList<>();
    for (GroupRecord group : view.getGroupsList()) {
      GroupChange change = group.getChange();
      current.put(
          group.getGroupId(),
          group.hasChange() ? change.getBefore().getVotersList() : group.getReplicasList());
      if (group.hasChange()) {
        wanted.add(change.getWanted());
      }
    }
    MembershipJob.pendingSteps(view.getJobsList()).forEach(wanted::add);
    Set<String> nodeIds = new HashSet<>();
    for (WantedMembers members : wanted) {
      Set<String> added = new HashSet<>(members.getVotersList());
      current.getOrDefault(members.getGroupId(), members.getVotersList()).forEach(added::remove);
      nodeIds.addAll(added);
    }
    return nodeIds;
  }
}
