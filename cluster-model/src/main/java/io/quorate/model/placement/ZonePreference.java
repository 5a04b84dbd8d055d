package io.quorate.model.placement;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.NodeRecord;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The zones in which an operator wants leaders, as a ranking of nodes. Without such zones, all
 * nodes have the same rank. Pure.
 *
 * @param zones the best first
 */
public record ZonePreference(List<String> zones, Map<String, String> zoneByNode) {
  public static ZonePreference of(CatalogView view) {
    List<String> zones = view.getCluster().getLeaderZonesList();
    return new ZonePreference(
        zones,
        zones.isEmpty()
            ? Map.of()
            : view.getNodesList().stream()
                .collect(Collectors.toMap(NodeRecord::getNodeId, NodeRecord::getZone)));
  }

  /** The zones that these nodes are in, sorted. */
  public static List<String> zonesOf(List<NodeRecord> nodes) {
    return nodes.stream()
        .map(NodeRecord::getZone)
        .filter(zone -> !zone.isEmpty())
        .distinct()
        .sorted()
        .toList();
  }

  /** Is 0 for a node in the best zone. The nodes of all unlisted zones share the highest number. */
  public int rank(String nodeId) {
    int index = zones.indexOf(zoneByNode.getOrDefault(nodeId, ""));
    return index < 0 ? zones.size() : index;
  }

  /** Those of the nodes that have the best rank among them. */
  public Set<String> best(Set<String> nodeIds) {
    int best = nodeIds.stream().mapToInt(this::rank).min().orElse(0);
    return withRank(best, nodeIds);
  }

  public Set<String> withRank(int rank, Set<String> nodeIds) {
    return nodeIds.stream().filter(nodeId -> rank(nodeId) == rank).collect(Collectors.toSet());
  }
}
