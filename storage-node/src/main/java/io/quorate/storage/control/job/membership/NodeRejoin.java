package io.quorate.storage.control.job.membership;

import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.internal.v1.WantedMembers;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.Memberships;
import io.quorate.proto.error.ErrorCode;
import io.quorate.storage.control.admin.topology.NodeChanges;
import io.quorate.storage.control.admin.transaction.CatalogNumbers;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import java.util.List;

/**
 * The return of a node that has lost its data directory, as part of a membership job. The node
 * first leaves all its groups. Only then does the catalog accept its new directory, so that it
 * never votes in a configuration that relies on what it has forgotten. It then joins again. Pure.
 */
final class NodeRejoin {
  private NodeRejoin() {}

  /** Whether a step must wait until the node's new directory is accepted. */
  static boolean holdsBack(JobRecord.Builder job, WantedMembers step) {
    return job.hasRejoining() && Memberships.all(step).contains(job.getRejoining().getNodeId());
  }

  /** Accepts the new directory, if the job has made all its removals. */
  static void acceptIfDue(JobRecord.Builder job, CatalogTransaction catalog) {
    if (!job.hasRejoining()
        || job.getChangingCount() > 0
        || !job.getStepsList().stream().allMatch(step -> holdsBack(job, step))) {
      return;
    }
    NodeRecord rejoining = job.getRejoining();
    String nodeId = rejoining.getNodeId();
    job.clearRejoining();
    if (!job.getResult().isEmpty()) {
      job.clearSteps();
      return;
    }
    // A recovery can have taken a group from this job.
    List<String> remaining =
        catalog.listWritten(CatalogKeys.GROUPS, GroupRecord.parser()).stream()
            .filter(group -> group.getReplicasList().contains(nodeId))
            .map(GroupRecord::getGroupId)
            .toList();
    if (!remaining.isEmpty()) {
      job.clearSteps()
          .setResult(ErrorCode.CONFLICT.code())
          .setError(
              "%s is still a member of %s; run quorate cluster rejoin %s again, and then add it to the groups that it has left"
                  .formatted(nodeId, String.join(", ", remaining), nodeId));
      return;
    }
    catalog.put(
        CatalogKeys.node(nodeId),
        NodeChanges.node(nodeId, catalog).toBuilder()
            .setIncarnation(rejoining.getIncarnation())
            .clearLost()
            .clearOutages()
            .build());
    var _ = CatalogNumbers.nextEpoch(catalog);
  }
}
