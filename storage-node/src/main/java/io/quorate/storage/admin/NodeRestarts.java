package io.quorate.storage.admin;

import static io.quorate.storage.admin.AdminErrors.conflict;

import io.quorate.internal.v1.AdvanceJobRequest;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.internal.v1.RestartNodesRequest;
import io.quorate.proto.error.ErrorCode;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Rolling restarts, as jobs: one node at a time is drained of leaders until it has restarted. The
 * cluster does not restart the process itself. Pure.
 */
final class NodeRestarts {

  private NodeRestarts() {}

  static JobRecord begin(RestartNodesRequest request, CatalogTransaction catalog) {
    catalog.describe("cluster.restart", "cluster");
    for (JobRecord running : Jobs.running(catalog)) {
      if (running.getRestartsCount() > 0) {
        throw ErrorCode.CHANGE_IN_PROGRESS.error(
            "job %s is already restarting nodes: wait for it, or cancel it"
                .formatted(running.getJobId()));
      }
    }
    List<String> all = catalog.nodes().stream().map(NodeRecord::getNodeId).toList();
    Set<String> wanted = new LinkedHashSet<>(request.getNodeIdsList());
    for (String nodeId : wanted) {
      if (!all.contains(nodeId)) {
        throw NodeChanges.noNode(nodeId);
      }
    }
    return Jobs.save(Jobs.create(catalog).addAllRestarts(wanted.isEmpty() ? all : wanted), catalog);
  }

  /** Records the next node's start time; a different one later means that it has restarted. */
  static void restarted(AdvanceJobRequest.NodeRestarted event, JobRecord.Builder job) {
    if (job.getRestartsCount() == 0 || !job.getRestarts(0).equals(event.getNodeId())) {
      throw conflict("the job waits for another node");
    }
    if (job.getNodeStartedAtMs() == 0) {
      job.setNodeStartedAtMs(event.getNodeStartedAtMs());
    } else if (job.getNodeStartedAtMs() != event.getNodeStartedAtMs()) {
      List<String> left = List.copyOf(job.getRestartsList().subList(1, job.getRestartsCount()));
      job.clearRestarts().addAllRestarts(left).clearNodeStartedAtMs();
    }
  }
}
