package io.quorate.storage.service.metrics;

import io.quorate.runtime.metrics.Metric;
import io.quorate.runtime.metrics.MetricSource;
import io.quorate.storage.data.raft.RaftReplica;
import io.quorate.storage.data.raft.RaftReplica.Member;
import io.quorate.storage.data.raft.RaftReplica.Status;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The metrics of a Raft group of which the cluster keeps time series. Its leader samples them. */
public final class GroupSampler {
  private GroupSampler() {}

  /** Returns a row for each of the replicas, by its key. */
  public static Map<String, float[]> sample(Stream<RaftReplica> leaders) {
    return leaders.collect(
        Collectors.toMap(
            leader -> MetricSource.GROUP.key(leader.groupId()), leader -> row(leader.status())));
  }

  static float[] row(Status status) {
    List<Member> voters = status.members().stream().filter(member -> !member.learner()).toList();
    return MetricSource.GROUP.row(
        Map.of(
            Metric.TERM, (double) status.term(),
            Metric.LOG_BYTES, (double) status.logBytes(),
            Metric.LAG, (double) status.maxLagEntries(),
            Metric.VOTERS, (double) voters.size(),
            Metric.VOTERS_DOWN, (double) voters.stream().filter(voter -> !voter.alive()).count()));
  }
}
