package io.quorate.model.job;

import io.quorate.client.admin.GroupInfo;
import io.quorate.client.admin.MemberInfo;
import io.quorate.internal.v1.GroupChange;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.NodeStatus;
import io.quorate.model.catalog.Memberships;
import io.quorate.model.health.GroupMembers;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** A rolling restart. */
public record RestartJob(JobRecord record) implements Job {
  public static final String KIND = "cluster.restart";

  @Override
  public List<Claim> claims() {
    List<Claim> claims = new ArrayList<>(List.of(Claim.cluster(Use.ROLLING_RESTART)));
    record.getRestartsList().forEach(nodeId -> claims.add(Claim.node(Use.NODE_ACCESS, nodeId)));
    if (record.getRestartsCount() > 0 && record.getNodeStartedAtMs() != 0) {
      claims.add(Claim.node(Use.LEADER_DRAIN, record.getRestarts(0)));
    }
    return claims;
  }

  @Override
  public boolean copiesData() {
    return false;
  }

  @Override
  public List<Step> steps(Function<String, GroupChange> changes) {
    String name = record.getNodeStartedAtMs() == 0 ? "wait for replicas" : "restart the node";
    return record.getRestartsList().stream()
        .limit(1)
        .map(nodeId -> new Step(name, "", nodeId))
        .toList();
  }

  @Override
  public JobReport describe() {
    JobReport report = new JobReport(record, "Restart nodes, one at a time");
    if (report.isPlanned()) {
      report.progress = "would restart " + String.join(", ", record.getRestartsList());
    }
    return report;
  }

  @Override
  public void observe(JobReport report, ObservedJobs cluster) {
    String nodeId = record.getRestarts(0);
    Optional<NodeStatus> status =
        cluster
            .observation()
            .statusOf(nodeId)
            .filter(reply -> !cluster.observation().isOfAnotherCluster(reply));
    String step;
    if (record.getNodeStartedAtMs() == 0) {
      step = "waiting until all replicas have caught up, before " + nodeId;
    } else if (status.isEmpty()) {
      step = "waiting for the start of " + nodeId;
    } else if (status.get().getStartedAtMs() != record.getNodeStartedAtMs()) {
      step = nodeId + " has been restarted and catches up";
    } else if (leads(nodeId, cluster)) {
      step = "moving leaderships away from " + nodeId;
    } else if (isNeeded(nodeId, cluster)) {
      step = "waiting until all replicas are up, before " + nodeId;
    } else {
      step = "restart " + nodeId + " now";
      report.restart = nodeId;
    }
    int later = record.getRestartsCount() - 1;
    report.progress = later == 0 ? step : "%s; then %s more".formatted(step, later);
  }

  /**
   * Whether restarting the node would cost a group its quorum, because another voter is down or the
   * members are changing, as in a repair.
   */
  private static boolean isNeeded(String nodeId, ObservedJobs cluster) {
    return cluster.groups().stream()
        .filter(group -> group.failuresTolerated() == 0)
        .filter(group -> voters(group).anyMatch(voter -> voter.nodeId().equals(nodeId)))
        .anyMatch(group ->
            isChanging(group, cluster)
                || voters(group).anyMatch(voter -> !GroupMembers.isFollowing(voter)));
  }

  private static boolean isChanging(GroupInfo group, ObservedJobs cluster) {
    return Memberships.group(cluster.observation().catalog(), group.groupId())
        .filter(GroupRecord::hasChange)
        .isPresent();
  }

  private static Stream<MemberInfo> voters(GroupInfo group) {
    return group.members().stream().filter(member -> !member.learner());
  }

  /**
   * Whether the node still has a leadership to transfer. If no other voter can take over a group,
   * the node leads it until it stops.
   */
  private static boolean leads(String nodeId, ObservedJobs cluster) {
    return cluster.groups().stream()
        .filter(group -> nodeId.equals(group.leader()) && group.failuresTolerated() > 0)
        .flatMap(group -> group.members().stream())
        .anyMatch(member ->
            !member.learner()
                && !member.nodeId().equals(nodeId)
                && GroupMembers.isUp(member)
                && !isInMaintenance(member.nodeId(), cluster));
  }

  private static boolean isInMaintenance(String nodeId, ObservedJobs cluster) {
    return cluster.observation().catalog().getNodesList().stream()
        .anyMatch(node -> node.getNodeId().equals(nodeId) && node.getMaintenance());
  }
}
