package io.quorate.client.admin;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** A storage node. */
public record NodeInfo(
    String nodeId,
    String address,
    @Schema(
            value = "`failed`: a replica stopped serving",
            values = {"up", "unreachable", "failed"})
        String state,
    @Schema("Empty while it is unreachable") String version,
    long uptimeMs,
    int leaders,
    int replicas,
    long diskFreeBytes,
    @Schema("0 while it is unreachable") long diskTotalBytes,
    String metricsAddress,
    @Schema("The failure domain, from `node.zone`; may be empty") String zone,
    @Schema("In maintenance, the node leads no group that another node can lead")
        boolean maintenance,
    List<Finding> findings,
    @Schema(value = "null: the node has no certificate, or is unreachable", format = "date-time")
        @Nullable String certificateExpiresAt,
    @Schema("An operator has drained it, so the autopilot gives it no replicas") boolean drained,
    @Schema(
            "While it is unreachable: the nodes that have a working link to it. If there is one, it is running")
        List<String> reachedBy) {
  public NodeInfo {
    findings = Lists.copyOrEmpty(findings);
    reachedBy = Lists.copyOrEmpty(reachedBy);
  }
}
