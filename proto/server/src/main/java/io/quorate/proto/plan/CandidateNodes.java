package io.quorate.proto.plan;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.internal.v1.ObservedCluster;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.placement.Placement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The nodes that can take replicas while one plan is made. It counts the replicas that the plan has
 * placed so far, so that a drain spreads them. Not thread-safe.
 */
final class CandidateNodes {
  private final List<NodeRecord> nodes;
  private final ObservedCluster observed;
  private final Map<String, String> zones = new HashMap<>();
  private final Map<String, Integer> replicas = new HashMap<>();

  CandidateNodes(CatalogView catalog, ObservedCluster observed) {
    this.nodes = catalog.getNodesList();
    this.observed = observed;
    nodes.forEach(node -> zones.put(node.getNodeId(), node.getZone()));
    catalog.getGroupsList().forEach(group -> group.getReplicasList().forEach(this::countReplica));
  }

  void countReplica(String node) {
    replicas.merge(node, 1, Integer::sum);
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
