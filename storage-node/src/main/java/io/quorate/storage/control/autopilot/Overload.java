package io.quorate.storage.control.autopilot;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.ObservedCluster;
import io.quorate.internal.v1.ObservedNode;
import io.quorate.storage.control.autopilot.ReplicaLayout.Host;
import io.quorate.storage.control.autopilot.ReplicaLayout.PlacedGroup;
import io.quorate.storage.control.autopilot.ReplicaLayout.Relocation;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Finds what would relieve an overloaded group. Another node helps in two ways: it allows a further
 * group for some of the shards, or it takes another busy group's replica off the group's nodes. It
 * does not help a group whose load can't be divided, and that has its nodes to itself.
 *
 * <p>Transfers of leadership are no remedy here: they don't change a group's load, and the nodes
 * spread the leaders by themselves. Pure.
 */
final class Overload {
  /** A group with less than this part of a group's capacity is not worth moving. */
  private static final double BUSY_GROUP = 0.1;

  /** A node with less than this part of a group's capacity is as good as a new one. */
  private static final double IDLE_NODE = 0.5;

  /**
   * What would help.
   *
   * @param advice completes the sentence "g1 stays overloaded, and ..."
   */
  record Remedy(boolean needsNode, String advice) {}

  private record Neighbour(PlacedGroup group, Host host) {}

  private final CatalogView view;
  private final ObservedCluster observed;
  private final ReplicaLayout layout;
  private final Autopilot autopilot;

  Overload(CatalogView view, ObservedCluster observed, ReplicaLayout layout) {
    this.view = view;
    this.observed = observed;
    this.layout = layout;
    this.autopilot = Autopilot.of(observed);
  }

  Remedy remedy(PlacedGroup group) {
    if (shardsCanLeave(group, view, observed)) {
      return new Remedy(
          false,
          autopilotBalances(view)
              ? "some of its shards will move"
              : "a move of shards would help: turn the autopilot and its balancing on, or move a tenant");
    }
    List<Neighbour> neighbours = neighbours(group);
    Optional<Relocation> possible =
        neighbours.stream()
            .flatMap(neighbour -> toIdleNode(neighbour).stream())
            .min(Comparator.comparingInt(Relocation::crowding));
    if (shardsCouldLeaveWithMoreNodes(group)) {
      return addNode("the nodes have no room for another group");
    } else if (possible.isPresent()) {
      Relocation move = possible.get();
      return new Remedy(
          false,
          "%s has little load: run quorate cluster replace %s %s --group %s"
              .formatted(move.to().id(), move.from().id(), move.to().id(), move.group().id()));
    } else if (!neighbours.isEmpty()) {
      Neighbour blocked = neighbours.get(0);
      return addNode(
          "it shares %s with the load of %s, which no other node can take"
              .formatted(blocked.host().id(), blocked.group().id()));
    }
    return new Remedy(
        false,
        "another node would not help: find its busiest tenant with quorate cluster work %s, and limit its rate, spread its load over more shards, or use faster machines"
            .formatted(group.id()));
  }

  /** If the last node that was added is not used, the next one would not be either. */
  private Remedy addNode(String reason) {
    return layout.hosts.values().stream()
        .filter(host -> host.isAvailable() && host.groups.isEmpty())
        .findFirst()
        .map(empty ->
            new Remedy(
                false,
                "%s: move replicas to %s, which has none, or check the size of its disk"
                    .formatted(reason, empty.id())))
        .orElseGet(() -> new Remedy(true, reason + ": add a node"));
  }

  static boolean autopilotBalances(CatalogView view) {
    return view.getCluster().getAutopilot() && !view.getCluster().getBalancingDisabled();
  }

  private boolean shardsCanLeave(PlacedGroup group, CatalogView catalog, ObservedCluster seen) {
    return ShardBalance.canRelieve(
        group.id(), catalog, seen, autopilot.capacity(), autopilot.holdMs());
  }

  /** Imagines as many empty nodes as a new group needs. */
  private boolean shardsCouldLeaveWithMoreNodes(PlacedGroup group) {
    CatalogView.Builder larger = view.toBuilder();
    ObservedCluster.Builder seen = observed.toBuilder();
    for (int i = 0; i < group.hosts().size(); i++) {
      // No real node has a space in its id.
      String nodeId = "new node " + i;
      larger.addNodesBuilder().setNodeId(nodeId);
      seen.addReachableNodes(nodeId)
          .putNodes(nodeId, ObservedNode.newBuilder().setDiskFreeBytes(Long.MAX_VALUE).build());
    }
    return shardsCanLeave(group, larger.build(), seen.build());
  }

  /** The voters of other busy groups on a group's nodes. */
  private List<Neighbour> neighbours(PlacedGroup group) {
    return group.hosts().stream()
        .filter(group::isVoter)
        .flatMap(host ->
            host.groups.stream()
                .filter(other -> !other.id().equals(group.id()) && other.isVoter(host))
                .filter(other -> load(other) >= BUSY_GROUP * capacity())
                .map(other -> new Neighbour(other, host)))
        .sorted(Comparator.comparingLong((Neighbour one) -> load(one.group())).reversed())
        .toList();
  }

  /** Any zone will do, or else an autoscaler could add nodes to the wrong one without an end. */
  private Optional<Relocation> toIdleNode(Neighbour neighbour) {
    return layout.hosts.values().stream()
        .filter(host -> host.canTake(neighbour.group(), ReplicaBalance.ROOMY_DISK))
        .filter(host -> load(host) < IDLE_NODE * capacity())
        .map(host -> new Relocation(neighbour.group(), neighbour.host(), host))
        .min(
            Comparator.comparingInt(Relocation::crowding)
                .thenComparingLong(relocation -> load(relocation.to())));
  }

  private long capacity() {
    return autopilot.capacity().operationsPerSecond();
  }

  private static long load(Host host) {
    return host.groups.stream().mapToLong(Overload::load).sum();
  }

  private static long load(PlacedGroup group) {
    return GroupCapacity.load(group.observed());
  }
}
