package io.quorate.model.job;

import io.quorate.client.admin.GroupInfo;
import io.quorate.client.admin.JobTransfer;
import io.quorate.client.admin.MemberInfo;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.GroupChange;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.internal.v1.WantedMembers;
import io.quorate.model.catalog.Memberships;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A job that changes the members of groups, such as a replacement, a repair or a recovery. */
public record MembershipJob(JobRecord record) implements Job {
  public static final String REPAIR = "member.repair";
  public static final String RECOVERY = "group.recover";
  public static final String DRAIN = "node.drain";
  public static final String REJOIN = "node.rejoin";
  public static final String VOTERS = "cluster.voters";

  private static final long SMALL_LAG_ENTRIES = 1_000;
  private static final long MEGABYTE = 1_000_000;

  private static boolean isRepair(JobRecord job) {
    return job.getKind().equals(REPAIR);
  }

  /** The repair that is making a group's change; empty if another job does, or none. */
  public static Optional<JobRecord> repairOf(GroupChange change, CatalogView view) {
    return view.getJobsList().stream()
        .filter(job -> job.getJobId() == change.getJobId() && isRepair(job))
        .findFirst();
  }

  /** Whether a job takes all replicas off a node. */
  public static boolean isDrain(JobRecord job) {
    return job.getKind().equals(DRAIN);
  }

  /** The groups whose members a job is changing now. */
  public static List<String> changingGroups(JobRecord job) {
    return job.getChangingList();
  }

  /** The changes of members that running jobs have yet to begin. */
  public static Stream<WantedMembers> pendingSteps(List<JobRecord> running) {
    return running.stream().flatMap(job -> job.getStepsList().stream());
  }

  /** Whether no job is changing the group's members, or is going to. */
  public static boolean isIdle(GroupRecord group, CatalogView view) {
    return !group.hasChange()
        && pendingSteps(view.getJobsList())
            .noneMatch(step -> step.getGroupId().equals(group.getGroupId()));
  }

  /** Whether an operator has drained a node. A cancelled drain leaves it replicas, and so ends. */
  public static boolean isDrained(NodeRecord node, CatalogView view) {
    return node.getDrained()
        && Memberships.groupsOf(view, node.getNodeId()).stream()
            .noneMatch(group -> isIdle(group, view));
  }

  @Override
  public List<Claim> claims() {
    List<Claim> claims = new ArrayList<>();
    record.getChangingList().forEach(id -> claims.add(Claim.group(Use.MEMBER_CHANGE, id)));
    record
        .getStepsList()
        .forEach(step -> claims.add(Claim.group(Use.MEMBER_CHANGE, step.getGroupId())));
    record.getStepsList().stream()
        .flatMap(step -> Memberships.all(step).stream())
        .distinct()
        .forEach(nodeId -> claims.add(Claim.node(Use.NODE_ACCESS, nodeId)));
    if (record.hasRejoining()) {
      claims.add(Claim.node(Use.NODE_ACCESS, record.getRejoining().getNodeId()));
    }
    return claims;
  }

  @Override
  public List<Step> steps(Function<String, GroupChange> changes) {
    return record.getChangingList().stream()
        .map(groupId -> new Step(stepName(changes.apply(groupId)), groupId, ""))
        .toList();
  }

  private static String stepName(GroupChange change) {
    if (!change.getWanted().getSurvivor().isEmpty()) {
      return "recover the group";
    } else if (change.getWanted().equals(change.getBefore())) {
      return "restore the members";
    }
    List<String> before = Memberships.all(change.getBefore());
    List<String> wanted = Memberships.all(change.getWanted());
    if (wanted.containsAll(before)) {
      return before.containsAll(wanted) ? "change roles" : "add members";
    }
    return before.containsAll(wanted) ? "remove members" : "replace members";
  }

  @Override
  public JobReport describe() {
    String stored = record.getDescription();
    String name = record.getTarget().substring(record.getTarget().indexOf('/') + 1);
    return new JobReport(
        record,
        switch (record.getKind()) {
          case "group.create" -> "Create the group " + name;
          case RECOVERY -> "Recover " + name + " without its quorum";
          case "member.promote" -> "Promote a learner of " + name;
          case "member.demote" -> "Demote a voter of " + name;
          case REJOIN -> "Rejoin " + name + " with a new data directory";
          case REPAIR -> "Repair a replica of " + name;
          default -> stored.isEmpty() ? "Change the replicas of " + name : stored;
        });
  }

  @Override
  public void observe(JobReport report, ObservedJobs cluster) {
    List<String> parts = new ArrayList<>();
    cluster.observation().catalog().getGroupsList().stream()
        .filter(group -> group.getChange().getJobId() == record.getJobId())
        .forEach(group -> parts.add(group.getGroupId() + ": " + progress(group, cluster)));
    if (record.getStepsCount() > 0) {
      parts.add("then %s more".formatted(record.getStepsCount()));
    }
    report.progress = String.join("; ", parts);
    report.transfer = transfer(cluster);
  }

  private static String progress(GroupRecord group, ObservedJobs cluster) {
    var wanted = group.getChange().getWanted();
    List<String> nodeIds = Memberships.all(wanted);
    List<String> silent =
        nodeIds.stream().filter(node -> cluster.observation().statusOf(node).isEmpty()).toList();
    if (!silent.isEmpty()) {
      return "waiting for %s, which does not reply".formatted(String.join(", ", silent));
    }
    List<String> behind = new ArrayList<>();
    cluster.group(group.getGroupId()).stream()
        .flatMap(state -> state.members().stream())
        .filter(member -> nodeIds.contains(member.nodeId()))
        .filter(member -> member.lagEntries() > SMALL_LAG_ENTRIES)
        .forEach((MemberInfo member) -> behind.add(progress(member)));
    if (!behind.isEmpty()) {
      return String.join(", ", behind);
    }
    List<String> empty =
        JoiningReplica.of(group, cluster.observation())
            .filter(JoiningReplica::lacksState)
            .map(JoiningReplica::nodeId)
            .toList();
    return empty.isEmpty()
        ? "changing the members"
        : "copying the state to " + String.join(", ", empty);
  }

  private static String progress(MemberInfo member) {
    return member.copiedBytes() == null
        ? "%s is %s entries behind".formatted(member.nodeId(), member.lagEntries())
        : "copying the state to %s, %s of about %s MB"
            .formatted(
                member.nodeId(), member.copiedBytes() / MEGABYTE, member.lagBytes() / MEGABYTE);
  }

  /** Subtracts what new replicas still lack from the plan's size. The rate is the job's mean. */
  private @Nullable JobTransfer transfer(ObservedJobs cluster) {
    long planned = plannedBytes(cluster);
    if (planned == 0 || !record.getResult().isEmpty()) {
      return null;
    }
    long left = 0;
    Map<String, List<String>> members = new HashMap<>();
    for (GroupRecord group : cluster.observation().catalog().getGroupsList()) {
      members.put(group.getGroupId(), group.getReplicasList());
      if (group.getChange().getJobId() == record.getJobId()) {
        members.put(group.getGroupId(), Memberships.all(group.getChange().getWanted()));
        left +=
            JoiningReplica.of(group, cluster.observation())
                .mapToLong(JoiningReplica::missingBytes)
                .sum();
      }
    }
    for (WantedMembers step : record.getStepsList()) {
      List<String> wanted = Memberships.all(step);
      List<String> before = members.getOrDefault(step.getGroupId(), List.of());
      long added = wanted.stream().filter(nodeId -> !before.contains(nodeId)).count();
      left += added * cluster.group(step.getGroupId()).map(GroupInfo::sizeBytes).orElse(0L);
      members.put(step.getGroupId(), wanted);
    }
    return cluster.atMeanRate(record, Math.max(planned, left), left);
  }

  /** An automatic repair has no plan with a size. It copies one replica of its group. */
  private long plannedBytes(ObservedJobs cluster) {
    if (record.getCopyBytes() > 0 || !isRepair(record)) {
      return record.getCopyBytes();
    }
    return record.getChangingList().stream()
        .flatMap(groupId -> cluster.group(groupId).stream())
        .mapToLong(GroupInfo::sizeBytes)
        .sum();
  }
}
