package io.quorate.storage.control.job.restart;

import static io.quorate.storage.control.admin.transaction.AdminErrors.conflict;

import io.quorate.internal.v1.AdvanceJobRequest;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.internal.v1.ObservedCluster;
import io.quorate.internal.v1.ObservedMember;
import io.quorate.internal.v1.ObservedNode;
import io.quorate.internal.v1.RestartNodesRequest;
import io.quorate.model.job.Claim;
import io.quorate.model.job.Job;
import io.quorate.model.job.RestartJob;
import io.quorate.model.job.Use;
import io.quorate.storage.control.admin.topology.NodeChanges;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import io.quorate.storage.control.job.JobContext;
import io.quorate.storage.control.job.JobKind;
import io.quorate.storage.control.job.Jobs;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Rolling restarts, as jobs: one node at a time is drained of leaders until it has restarted. The
 * cluster does not restart the process itself. Pure.
 */
public final class NodeRestarts implements JobKind {
  @Override
  public boolean owns(JobRecord job) {
    return Job.of(job) instanceof RestartJob;
  }

  @Override
  public Optional<JobRecord> begin(CatalogChange change, CatalogTransaction catalog) {
    return change.hasRestartNodes()
        ? Optional.of(start(change.getRestartNodes(), catalog))
        : Optional.empty();
  }

  private static JobRecord start(RestartNodesRequest request, CatalogTransaction catalog) {
    catalog.describe(RestartJob.KIND, "cluster");
    catalog.claims().require(Claim.cluster(Use.ROLLING_RESTART));
    List<String> all = catalog.nodes().stream().map(NodeRecord::getNodeId).toList();
    Set<String> wanted = new LinkedHashSet<>(request.getNodeIdsList());
    for (String nodeId : wanted) {
      if (!all.contains(nodeId)) {
        throw NodeChanges.noNode(nodeId);
      }
    }
    return Jobs.save(Jobs.create(catalog).addAllRestarts(wanted.isEmpty() ? all : wanted), catalog);
  }

  /** The job does not advance while any member lags, because that could cost a quorum. */
  @Override
  public Optional<AdvanceJobRequest.Builder> nextEvent(JobRecord job, JobContext context) {
    String nodeId = job.getRestarts(0);
    long started = context.states().nodeStartedAtMs(nodeId);
    ObservedCluster observed = context.observed();
    if (started == 0
        || started == job.getNodeStartedAtMs()
        // An observation from before the restart would show all members as caught up.
        || started
            != observed
                .getNodesOrDefault(nodeId, ObservedNode.getDefaultInstance())
                .getStartedAtMs()
        || !context.view().getGroupsList().stream()
            .allMatch(group -> isCaughtUp(group.getGroupId(), observed))) {
      return Optional.empty();
    }
    AdvanceJobRequest.Builder event = AdvanceJobRequest.newBuilder();
    event.getRestartedBuilder().setNodeId(nodeId).setNodeStartedAtMs(started);
    return Optional.of(event);
  }

  private static boolean isCaughtUp(String groupId, ObservedCluster observed) {
    return observed.containsGroups(groupId)
        && observed.getGroupsOrThrow(groupId).getMembersList().stream()
            .allMatch(ObservedMember::getCaughtUp);
  }

  /** Records the next node's start time; a different one later means that it has restarted. */
  @Override
  public void advance(
      AdvanceJobRequest request, JobRecord.Builder job, CatalogTransaction catalog) {
    AdvanceJobRequest.NodeRestarted event = request.getRestarted();
    if (!job.getRestarts(0).equals(event.getNodeId())) {
      throw conflict("the job waits for another node");
    }
    if (job.getNodeStartedAtMs() == 0) {
      job.setNodeStartedAtMs(event.getNodeStartedAtMs());
    } else if (job.getNodeStartedAtMs() != event.getNodeStartedAtMs()) {
      List<String> left = List.copyOf(job.getRestartsList().subList(1, job.getRestartsCount()));
      job.clearRestarts().addAllRestarts(left).clearNodeStartedAtMs();
    }
  }

  @Override
  public boolean hasWork(JobRecord job) {
    return job.getRestartsCount() > 0;
  }

  @Override
  public void cancel(JobRecord.Builder job, CatalogTransaction catalog) {
    job.clearRestarts();
  }
}
