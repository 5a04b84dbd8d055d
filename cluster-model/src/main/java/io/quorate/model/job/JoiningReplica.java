package io.quorate.model.job;

import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.ReplicaStatus;
import io.quorate.model.catalog.Memberships;
import io.quorate.model.health.ClusterObservation;
import io.quorate.model.health.GroupMembers;
import java.util.stream.Stream;

/**
 * The progress of a replica that a membership change adds to a group. Pure.
 *
 * <p>It is judged by its own status, and not by its leader's list of members. That list shows no
 * lag before the replica's first reply, and omits a learner while it is promoted to a voter.
 *
 * @param own the replica's status; empty while its node has none
 * @param source the status of the leader, or else of the most advanced replica
 */
record JoiningReplica(String nodeId, ReplicaStatus own, ReplicaStatus source) {
  private static final ReplicaStatus NONE = ReplicaStatus.getDefaultInstance();

  /** The replicas that a group's current change adds. */
  static Stream<JoiningReplica> of(GroupRecord group, ClusterObservation observation) {
    GroupMembers members = new GroupMembers(group, observation);
    return Memberships.added(group.getChange()).stream()
        .map(nodeId -> {
          ReplicaStatus own = members.replicas().getOrDefault(nodeId, NONE);
          // A replica of an earlier membership is about to be deleted.
          boolean isStale =
              own.hasJoinedEpoch() && own.getJoinedEpoch() < group.getJoinedOrDefault(nodeId, 0);
          return new JoiningReplica(nodeId, isStale ? NONE : own, members.best().orElse(NONE));
        });
  }

  /** Whether it has applied nothing yet, or needs a snapshot. */
  boolean lacksState() {
    return own.getAppliedIndex() == 0 || own.getAppliedIndex() + 1 < source.getLogFirstIndex();
  }

  /**
   * An estimate. The log after a snapshot counts early, so that the snapshot's end raises nothing.
   */
  long missingBytes() {
    long size = source.getSizeBytes();
    return Math.min(
        size,
        lacksState()
            ? Math.max(size - own.getCopiedBytes(), logBytesAfter(source.getSnapshotIndex()))
            : logBytesAfter(own.getAppliedIndex()));
  }

  private long logBytesAfter(long index) {
    long entries = Math.max(1, source.getLogLastIndex() - source.getLogFirstIndex() + 1);
    long lag = Math.max(0, source.getAppliedIndex() - index);
    return (long) ((double) source.getLogBytes() / entries * lag);
  }
}
