package io.quorate.storage.control.autopilot;

import io.quorate.client.admin.AutopilotRequests.AutopilotPlan;
import io.quorate.client.admin.AutopilotRequests.PlannedMove;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.ChangeMembersRequest;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.MoveTenantRequest;
import io.quorate.internal.v1.ObservedCluster;
import io.quorate.internal.v1.ObservedGroup;
import io.quorate.internal.v1.ObservedNode;
import io.quorate.internal.v1.WantedMembers;
import io.quorate.model.catalog.Memberships;
import io.quorate.model.job.MembershipJob;
import java.util.ArrayList;
import java.util.List;

/**
 * The relocations that the autopilot would make if it balanced, its waits were over, and each
 * relocation succeeded.
 */
public final class Forecast {
  private final CatalogView.Builder view;
  private final ObservedCluster.Builder observed;
  private final List<PlannedMove> relocations = new ArrayList<>();

  private Forecast(CatalogView view, ObservedCluster observed) {
    this.view = view.toBuilder();
    this.view.getClusterBuilder().clearBalancingDisabled();
    this.observed = observed.toBuilder();
  }

  public static AutopilotPlan of(CatalogView view, ObservedCluster observed, int maxSteps) {
    GroupCapacity capacity = Autopilot.of(observed).capacity();
    Forecast forecast = new Forecast(view, observed);
    for (int step = 0; step < maxSteps; step++) {
      Autopilot.Verdict verdict =
          new Autopilot(0, 0, capacity).next(forecast.view.build(), forecast.observed.build());
      ChangeMembersRequest job =
          verdict.change().orElse(CatalogChange.getDefaultInstance()).getChangeMembers();
      if (job.getStepsCount() == 0 || job.getKind().equals(MembershipJob.VOTERS)) {
        return new AutopilotPlan(
            forecast.relocations,
            verdict.change().map(Forecast::text).orElse("") + verdict.reason());
      }
      for (int i = 0; i < job.getStepsCount(); i++) {
        forecast.apply(job.getPlannedFor(i), job.getSteps(i), verdict.reason());
      }
      forecast.view.getNodesBuilderList().stream()
          .filter(node -> node.getNodeId().equals(job.getFailedNode()))
          .forEach(node -> node.setAvoidedAtMs(observed.getAtMs()));
    }
    return new AutopilotPlan(forecast.relocations, "further moves may follow");
  }

  /**
   * The plan ends with a step that concerns shards, since its effect on the load must be measured.
   */
  private static String text(CatalogChange change) {
    MoveTenantRequest move = change.getMoveTenant();
    if (change.hasMoveTenant()) {
      return "shards %s-%s of %s would move to %s, because "
          .formatted(move.getFirstShard(), move.getLastShard(), move.getTenant(), move.getTarget());
    }
    if (change.hasChangeMembers()) {
      return "each group would get three voters, because ";
    }
    return change.hasCreateGroup() ? "a group would be added, because " : "";
  }

  private void apply(GroupRecord group, WantedMembers wanted, String reason) {
    List<String> members = Memberships.all(wanted);
    String from = onlyIn(group.getReplicasList(), members);
    String to = onlyIn(members, group.getReplicasList());
    view.setGroups(
        view.getGroupsList().indexOf(group),
        group.toBuilder()
            .clearReplicas()
            .addAllReplicas(members)
            .clearLearners()
            .addAllLearners(wanted.getLearnersList()));
    ObservedGroup.Builder seen = observed.getGroupsOrThrow(group.getGroupId()).toBuilder();
    seen.getMembersBuilderList().stream()
        .filter(member -> member.getNodeId().equals(from))
        .forEach(member -> member.setNodeId(to).setCaughtUp(true));
    observed.putGroups(group.getGroupId(), seen.build());
    addFreeBytes(from, ReplicaLayout.COPIES_ON_DISK * seen.getSizeBytes());
    addFreeBytes(to, -ReplicaLayout.COPIES_ON_DISK * seen.getSizeBytes());
    relocations.add(new PlannedMove(group.getGroupId(), from, to, seen.getSizeBytes(), reason));
  }

  private void addFreeBytes(String nodeId, long bytes) {
    ObservedNode node = observed.getNodesOrDefault(nodeId, ObservedNode.getDefaultInstance());
    observed.putNodes(
        nodeId, node.toBuilder().setDiskFreeBytes(node.getDiskFreeBytes() + bytes).build());
  }

  private static String onlyIn(List<String> nodeIds, List<String> others) {
    return nodeIds.stream().filter(id -> !others.contains(id)).findFirst().orElseThrow();
  }
}
