package io.quorate.client.admin;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** A summary of the cluster. */
public record ClusterInfo(
    String clusterId,
    String name,
    @Schema(
            value = "`degraded`: still serving, but needs attention",
            values = {"healthy", "degraded", "no_quorum", "unreachable"})
        String state,
    @Schema("The newest version that a node runs") String version,
    @Schema("The routing epoch") long epoch,
    int nodes,
    int nodesUp,
    int groups,
    @Schema("Groups with all replicas up and no findings") int groupsHealthy,
    @Schema("Groups with a leader and a quorum; null: unknown") @Nullable Integer groupsServing,
    @Schema("How many more nodes can fail before a group loses its quorum") int failuresTolerated,
    @Schema("The format level that all nodes understand; null: unknown")
        @Nullable Integer formatLevel,
    @Schema("The nodes that keep the format level from rising: they are down, or not upgraded")
        List<String> formatHeldBackBy) {

  public ClusterInfo {
    formatHeldBackBy = Lists.copyOrEmpty(formatHeldBackBy);
  }
}
