package io.quorate.model.plan;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.internal.v1.ObservedCluster;
import io.quorate.model.job.MembershipJob;
import io.quorate.model.placement.Placement;
import io.quorate.proto.error.ErrorCode;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The nodes that can take replicas while one plan is made. It counts the replicas that the plan has
 * placed so far, so that a drain spreads them. Not thread-safe.
 */
final class CandidateNodes {
  private final List<NodeRecord> nodes;
  private final List<String> drained;
  private final ObservedCluster observed;
  private final Map<String, String> zones = new HashMap<>();
  private final Map<String, Integer> replicas = new HashMap<>();

  CandidateNodes(CatalogView catalog, ObservedCluster observed) {
    this.nodes = catalog.getNodesList();
    this.drained =
        nodes.stream()
            .filter(node -> MembershipJob.isDrained(node, catalog))
            .map(NodeRecord::getNodeId)
            .toList();
    this.observed = observed;
    nodes.forEach(node -> zones.put(node.getNodeId(), node.getZone()));
    catalog.getGroupsList().forEach(group -> group.getReplicasList().forEach(this::countReplica));
  }

  void countReplica(String node) {
    replicas.merge(node, 1, Integer::sum);
  }

  /** Picks the voter whose loss costs a group least, and no longer counts its replica. */
  String leastNeeded(List<String> voters, List<String> down) {
    String node =
        voters.stream()
            .max(
                Comparator.<String, Boolean>comparing(down::contains)
                    .thenComparingLong(voter -> inZoneOf(voter, voters))
                    .thenComparingInt(voter -> replicas.getOrDefault(voter, 0))
                    .thenComparing(Comparator.naturalOrder()))
            .orElseThrow();
    replicas.merge(node, -1, Integer::sum);
    return node;
  }

  private long inZoneOf(String node, List<String> others) {
    return zone(node).isEmpty()
        ? 1
        : others.stream().filter(other -> zone(other).equals(zone(node))).count();
  }

  /** The {@link #spare} nodes that no operator has drained. */
  List<String> undrained(List<String> members) {
    return spare(members).stream().filter(node -> !drained.contains(node)).toList();
  }

  /** The nodes that are up, including those in maintenance. */
  List<String> up() {
    return nodes.stream().map(NodeRecord::getNodeId).filter(this::isUp).toList();
  }

  /** The nodes that are up, not in maintenance, and not among a group's members. */
  List<String> spare(List<String> members) {
    return nodes.stream()
        .filter(node -> !node.getMaintenance())
        .map(NodeRecord::getNodeId)
        .filter(node -> !members.contains(node) && isUp(node))
        .toList();
  }

  /** The candidate that fits best beside a group's other members. */
  String best(List<String> candidates, List<String> others) {
    return Placement.replica(candidates, others, this::zone, replicas);
  }

  String zone(String node) {
    return zones.getOrDefault(node, "");
  }

  boolean isUp(String node) {
    return observed.getReachableNodesList().contains(node)
        && !observed.getRejectedNodesList().contains(node);
  }

  void requireKnown(String node) {
    if (!zones.containsKey(node)) {
      throw ErrorCode.NODE_NOT_FOUND.error("there is no node " + node);
    }
  }

  /** Fails unless a node runs with a data directory that the catalog does not have. */
  void requireNewDirectory(String node, String incarnation) {
    requireKnown(node);
    if (incarnation.isEmpty()) {
      throw ErrorCode.NODE_UNREACHABLE.error(
          "%s does not reply as a node of this cluster: start it at its address, with an empty data directory"
              .formatted(node));
    }
    if (nodes.stream().anyMatch(known -> known.getIncarnation().equals(incarnation))) {
      throw ErrorCode.CONFLICT.error(
          "%s has the data directory that the cluster knows; use quorate cluster repair to copy one of its replicas again, or quorate cluster add to give it more"
              .formatted(node));
    }
  }

  void requireUp(String node) {
    if (!isUp(node)) {
      String reason =
          observed.getRejectedNodesList().contains(node)
              ? "%s is rejected by the other nodes: see quorate cluster health, or choose another node"
              : "%s does not reply: start it, or choose another node";
      throw ErrorCode.NODE_UNREACHABLE.error(reason.formatted(node));
    }
  }
}
