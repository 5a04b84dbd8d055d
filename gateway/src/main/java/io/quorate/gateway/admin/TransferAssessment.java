package io.quorate.gateway.admin;

import io.quorate.client.admin.GroupInfo;
import io.quorate.client.admin.JobTransfer;
import io.quorate.client.admin.MemberInfo;
import io.quorate.internal.v1.BackupWork;
import io.quorate.internal.v1.CopyProgress;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.NodeStatus;
import io.quorate.internal.v1.WantedMembers;
import io.quorate.proto.catalog.BackupWorks;
import io.quorate.proto.catalog.CatalogKeys;
import io.quorate.proto.catalog.Memberships;
import io.quorate.proto.health.ClusterObservation;
import io.quorate.proto.health.GroupMembers;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** Estimates the bytes, the rate and the time left of running jobs. Pure. */
record TransferAssessment(ClusterObservation observation, List<GroupInfo> groups) {
  /** Empty if the job copies nothing, or if its size is not known. */
  Optional<JobTransfer> of(JobRecord job) {
    return (job.hasBackup() ? ofKeys(job) : job.hasMove() ? ofShards(job) : ofReplicas(job))
        .filter(transfer -> transfer.bytesTotal() > 0);
  }

  /**
   * Adds up the current phase of a backup or restore. A node copies its groups one after the other,
   * and the job ends with the slowest node.
   */
  private Optional<JobTransfer> ofKeys(JobRecord job) {
    BackupWork work = BackupWorks.current(job);
    Set<String> unreported = new HashSet<>(BackupWorks.groups(work));
    unreported.remove(CatalogKeys.GROUP);
    long done = work.getBytesDone();
    long total = done;
    long rate = 0;
    Long secondsLeft = 0L;
    for (NodeStatus node : observation.answers().toList()) {
      long nodeLeft = 0;
      long nodeRate = 0;
      for (CopyProgress copy : node.getCopiesList()) {
        if (copy.getJobId() == job.getJobId()
            && copy.getBackupId().equals(work.getBackupId())
            && unreported.remove(copy.getGroupId())) {
          done += copy.getBytesDone();
          total += copy.getBytesTotal();
          nodeLeft += copy.getBytesTotal() - copy.getBytesDone();
          nodeRate += copy.getBytesPerSecond();
        }
      }
      rate += nodeRate;
      if (nodeLeft > 0 && secondsLeft != null) {
        secondsLeft = nodeRate == 0 ? null : Math.max(secondsLeft, seconds(nodeLeft, nodeRate));
      }
    }
    // Without a group's report, such as during an election, the total would be too small.
    return unreported.isEmpty()
        ? Optional.of(new JobTransfer(done, total, rate, done == total ? null : secondsLeft))
        : Optional.empty();
  }

  /** Subtracts what new replicas still lack from the plan's size. The rate is the job's mean. */
  private Optional<JobTransfer> ofReplicas(JobRecord job) {
    long planned = plannedBytes(job);
    if (planned == 0 || !job.getResult().isEmpty()) {
      return Optional.empty();
    }
    long left = 0;
    Map<String, List<String>> members = new HashMap<>();
    for (GroupRecord group : observation.catalog().getGroupsList()) {
      members.put(group.getGroupId(), group.getReplicasList());
      if (group.getChange().getJobId() == job.getJobId()) {
        members.put(group.getGroupId(), Memberships.all(group.getChange().getWanted()));
        for (String nodeId : Memberships.added(group.getChange())) {
          left += group(group.getGroupId()).map(state -> missing(state, nodeId)).orElse(0L);
        }
      }
    }
    for (WantedMembers step : job.getStepsList()) {
      List<String> wanted = Memberships.all(step);
      List<String> before = members.getOrDefault(step.getGroupId(), List.of());
      long added = wanted.stream().filter(nodeId -> !before.contains(nodeId)).count();
      left += added * group(step.getGroupId()).map(GroupInfo::sizeBytes).orElse(0L);
      members.put(step.getGroupId(), wanted);
    }
    return atMeanRate(job, Math.max(planned, left), left);
  }

  private Optional<JobTransfer> ofShards(JobRecord job) {
    long staged =
        observation
            .answers()
            .flatMap(node -> node.getCopiesList().stream())
            .filter(copy -> copy.getJobId() == job.getJobId() && !job.getMove().hasDecision())
            .mapToLong(CopyProgress::getBytesDone)
            .max()
            .orElse(0);
    long done = job.getMove().getMovedBytes() + staged;
    long total = Math.max(job.getCopyBytes(), done);
    return job.getResult().isEmpty()
            && job.getMove().hasCurrent()
            && job.getMove().getMovedShards() < job.getMove().getTotalShards()
        ? atMeanRate(job, total, total - done)
        : Optional.empty();
  }

  private Optional<JobTransfer> atMeanRate(JobRecord job, long total, long left) {
    long elapsedMs = observation.at().toEpochMilli() - job.getStartedAtMs();
    long rate = elapsedMs <= 0 ? 0 : (total - left) * 1_000 / elapsedMs;
    return Optional.of(
        new JobTransfer(
            total - left, total, rate, rate == 0 || left == 0 ? null : seconds(left, rate)));
  }

  /** An automatic repair has no plan with a size. It copies one replica of its group. */
  private long plannedBytes(JobRecord job) {
    if (job.getCopyBytes() > 0 || !job.getKind().equals("member.repair")) {
      return job.getCopyBytes();
    }
    return job.getChangingList().stream()
        .flatMap(groupId -> group(groupId).stream())
        .mapToLong(GroupInfo::sizeBytes)
        .sum();
  }

  private Optional<GroupInfo> group(String groupId) {
    return groups.stream().filter(group -> group.groupId().equals(groupId)).findFirst();
  }

  private static long missing(GroupInfo group, String nodeId) {
    for (MemberInfo member : group.members()) {
      if (member.nodeId().equals(nodeId) && GroupMembers.isUp(member)) {
        long lag = Math.min(group.sizeBytes(), member.lagBytes());
        return Math.max(0, lag - Objects.requireNonNullElse(member.copiedBytes(), 0L));
      }
    }
    return group.sizeBytes();
  }

  private static long seconds(long bytes, long bytesPerSecond) {
    return (bytes + bytesPerSecond - 1) / bytesPerSecond;
  }
}
