package io.quorate.storage.control.autopilot;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.NodeStatus;
import io.quorate.internal.v1.ObservedCluster;
import io.quorate.internal.v1.ObservedGroup;
import io.quorate.internal.v1.ObservedNode;
import io.quorate.internal.v1.ReplicaStatus;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.Memberships;
import io.quorate.model.health.ClusterObservation;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Reads from the nodes' statuses what only the autopilot needs: the replicas that run, and its
 * settings. A new value of a setting takes effect when all nodes that reply have it. Until then the
 * catalog's value applies, so the settings don't depend on which node leads {@code meta}.
 */
public final class NodeReports {
  private static final Set<String> NOT_RUNNING = Set.of("failed", "starting", "stopping");
  private static final String DIVERGED = "replica_diverged";
  private static final String COPY_STALLED = "replica_copy_stalled";
  private static final String STALLED = "replica_stalled";

  private NodeReports() {}

  /**
   * Judges one round of statuses.
   *
   * @param ownSettings the autopilot's settings in this node's configuration
   */
  public static ObservedCluster observed(ClusterObservation round, Map<String, Long> ownSettings) {
    ObservedCluster.Builder observed = round.observed().toBuilder();
    List<NodeStatus> statuses =
        round
            .answers()
            .filter(status -> !observed.getRejectedNodesList().contains(status.getNodeId()))
            .toList();
    for (NodeStatus status : statuses) {
      if (observed.containsNodes(status.getNodeId())) {
        observed.putNodes(
            status.getNodeId(),
            withReplicas(observed.getNodesOrThrow(status.getNodeId()), status, round.catalog()));
      }
    }
    boolean hasQuorum =
        !observed
            .getGroupsOrDefault(CatalogKeys.GROUP, ObservedGroup.getDefaultInstance())
            .getWithoutQuorum();
    Map<String, Long> saved = round.catalog().getCluster().getAutopilotSettingsMap();
    ownSettings.forEach((name, own) -> {
      SortedSet<Long> values = new TreeSet<>(Set.of(own));
      statuses.stream()
          .map(status -> status.getSharedSettingsMap().get(name))
          .filter(Objects::nonNull)
          .forEach(value -> values.add(Long.parseLong(value)));
      // Of each setting, the highest value makes the autopilot do the least.
      observed.putAutopilotSettings(
          name, values.size() == 1 && hasQuorum ? own : saved.getOrDefault(name, values.last()));
    });
    return observed.build();
  }

  private static ObservedNode withReplicas(ObservedNode node, NodeStatus status, CatalogView view) {
    ObservedNode.Builder next = node.toBuilder();
    for (ReplicaStatus replica : status.getReplicasList()) {
      if (!NOT_RUNNING.contains(replica.getRole()) && !isStuck(replica, status.getNodeId(), view)) {
        next.addRunningGroups(replica.getGroupId());
      } else if (hasFinding(replica, DIVERGED)) {
        next.addDivergedGroups(replica.getGroupId());
      }
    }
    return next.build();
  }

  /** A member replies while it makes no progress. A new one's job has a deadline of its own. */
  private static boolean isStuck(ReplicaStatus replica, String nodeId, CatalogView view) {
    return (hasFinding(replica, COPY_STALLED) || hasFinding(replica, STALLED))
        && Memberships.group(view, replica.getGroupId())
            .filter(group -> !Memberships.added(group.getChange()).contains(nodeId))
            .isPresent();
  }

  private static boolean hasFinding(ReplicaStatus replica, String code) {
    return replica.getFindingsList().stream().anyMatch(finding -> finding.getCode().equals(code));
  }
}
