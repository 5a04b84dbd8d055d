package io.quorate.gateway.batch;

import io.quorate.proto.frame.NodeTimes;
import io.quorate.proto.frame.Reply;
import io.quorate.proto.frame.WorkReport;
import io.quorate.runtime.fair.Work;
import io.quorate.runtime.pipeline.MinRoundTrip;

/**
 * Estimates how long a frame to one group spends in the network: on the way to its node and back,
 * and between the leader and its quorum. On its event loop only.
 */
final class GroupDelay {
  /** A larger frame takes long on any link, for its bytes alone. */
  private static final long MAX_SAMPLED_WORK = 4L * Work.TURN;

  private final MinRoundTrip toLeader = new MinRoundTrip();
  private final MinRoundTrip toReplica = new MinRoundTrip();
  private long toQuorumNanos;

  void replied(
      boolean anyReplica, Reply.Results<?> reply, long work, long sentNanos, long nowNanos) {
    NodeTimes times = reply.times();
    if (times != null && work <= MAX_SAMPLED_WORK) {
      long tripNanos = nowNanos - sentNanos - 1_000 * times.totalMicros();
      (anyReplica ? toReplica : toLeader).add(tripNanos, nowNanos);
    }
    WorkReport report = reply.work();
    if (report != null && !anyReplica) {
      toQuorumNanos = 1_000 * report.quorumTripMicros();
    }
  }

  long nanos(boolean anyReplica) {
    return anyReplica ? toReplica.nanos() : toLeader.nanos() + toQuorumNanos;
  }
}
