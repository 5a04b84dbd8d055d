package io.quorate.storage.cluster.founding;

import io.quorate.internal.v1.Finding;
import io.quorate.internal.v1.RaftHello;
import io.quorate.storage.platform.finding.Findings;

/** The finding by which an empty node tells its peers that a member of a cluster calls it. */
final class MemberCallFinding {
  /** Other nodes read this code, so it must not change. */
  static final String CODE = "member_calls";

  private MemberCallFinding() {}

  static Finding of(String emptyNodeId, RaftHello caller) {
    return Findings.warning(
        CODE,
        "%s belongs to cluster %s and calls %s"
            .formatted(caller.getNodeId(), caller.getClusterId(), emptyNodeId),
        "Bring the data directory of %s back, or replace the node.".formatted(emptyNodeId));
  }
}
