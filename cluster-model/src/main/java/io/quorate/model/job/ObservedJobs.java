package io.quorate.model.job;

import io.quorate.client.admin.GroupInfo;
import io.quorate.client.admin.JobTransfer;
import io.quorate.internal.v1.CopyProgress;
import io.quorate.internal.v1.JobRecord;
import io.quorate.model.health.ClusterObservation;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The state of the cluster from which the progress of running jobs is estimated. */
public record ObservedJobs(ClusterObservation observation, List<GroupInfo> groups) {
  Optional<GroupInfo> group(String groupId) {
    return groups.stream().filter(group -> group.groupId().equals(groupId)).findFirst();
  }

  /** What the nodes are copying for a job. */
  Stream<CopyProgress> copies(JobRecord job) {
    return observation
        .answers()
        .flatMap(node -> node.getCopiesList().stream())
        .filter(copy -> copy.getJobId() == job.getJobId());
  }

  JobTransfer atMeanRate(JobRecord job, long total, long left) {
    long elapsedMs = observation.at().toEpochMilli() - job.getStartedAtMs();
    long rate = elapsedMs <= 0 ? 0 : (total - left) * 1_000 / elapsedMs;
    return new JobTransfer(
        total - left, total, rate, rate == 0 || left == 0 ? null : seconds(left, rate));
  }

  static long seconds(long bytes, long bytesPerSecond) {
    return (bytes + bytesPerSecond - 1) / bytesPerSecond;
  }
}
