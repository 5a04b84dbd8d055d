package io.quorate.storage.service.status;

import io.quorate.internal.v1.Finding;
import io.quorate.internal.v1.MemberStatus;
import io.quorate.internal.v1.ReplicaStatus;
import io.quorate.storage.data.apply.Checkpoint;
import io.quorate.storage.data.apply.state.Usage;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.group.TenantOperations.Rate;
import io.quorate.storage.data.group.WorkShares;
import io.quorate.storage.data.mvcc.Position;
import io.quorate.storage.data.raft.RaftReplica;
import io.quorate.storage.data.replica.Replica;
import io.quorate.storage.data.replica.ReplicaState;
import io.quorate.storage.platform.finding.Findings;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Builds the status of replicas for operators. Pure, except for reading their status. */
final class ReplicaStatuses {
  /** A tenant is reported if it has at least this part of a group's data or load. */
  private static final double LEAST_SHARE = 0.02;

  private ReplicaStatuses() {}

  /**
   * Returns a replica's status.
   *
   * @param rejected why peers reject this node, if they do; the replica is then reported as failed
   */
  static ReplicaStatus.Builder of(Replica replica, Optional<Finding> rejected) {
    ReplicaStatus.Builder status =
        ReplicaStatus.newBuilder()
            .setGroupId(replica.groupId())
            .setJoinedEpoch(replica.joinedEpoch());
    ReplicaState state = replica.state();
    if (state instanceof ReplicaState.Serving serving) {
      serving(serving.group(), status);
    } else if (state instanceof ReplicaState.Failed failed) {
      status.setRole("failed").addFindings(failed.finding());
    } else {
      status.setRole(state instanceof ReplicaState.Starting ? "starting" : "stopping");
    }
    rejected.ifPresent(reason -> status.setRole("failed").addFindings(reason));
    return status;
  }

  static void serving(Group group, ReplicaStatus.Builder into) {
    RaftReplica.Status raft = group.replica().status();
    Position position = group.machine().position();
    String leaderId = raft.leaderId();
    into.setRole(raft.role())
        .setTerm(raft.term())
        .addAllOldVoters(raft.oldVoters())
        .setLeaderId(leaderId == null ? "" : leaderId)
        .setCommittedIndex(raft.committedIndex())
        .setAppliedIndex(raft.appliedIndex())
        .setAppliedTimeMs(position.stampMs())
        .setCopiedBytes(group.replica().copiedBytes())
        .setCatchingUp(group.replica().isCatchingUp())
        .setLogFirstIndex(raft.logFirstIndex())
        .setLogLastIndex(raft.logLastIndex())
        .setLogLastTerm(raft.logLastTerm())
        .setLogBytes(raft.logBytes())
        .setSnapshotIndex(raft.snapshotIndex())
        .setRevision(position.revision())
        .setCompactRevision(position.compactRevision())
        .setKeys(position.keys())
        .setDataBytes(
            group.machine().usageByTenant().values().stream().mapToLong(Usage::bytes).sum())
        .setChecksum(position.checksum())
        .setVerifiedRevision(verifiedRevision(group.machine().lastCheckpoint()))
        .setSizeBytes(group.machine().upkeep().sizeBytes());
    Map<Integer, Rate> rates = group.load().rates();
    if (group.replica().isLeader()) {
      addLargestTenants(group.machine().usageByTenant(), rates, into);
      into.addAllBusiest(new WorkShares(rates).busiest());
    }
    for (RaftReplica.Member member : raft.members()) {
      MemberStatus.Builder status =
          into.addMembersBuilder()
              .setNodeId(member.nodeId())
              .setLearner(member.learner())
              .setMatchIndex(member.matchIndex())
              .setNextIndex(member.nextIndex())
              .setLagEntries(
                  member.matchIndex() == 0
                      ? 0
                      : Math.max(0, raft.logLastIndex() - member.matchIndex()))
              .setAlive(member.alive())
              .setHasApplied(member.hasApplied())
              .setImpaired(member.isImpaired());
      if (member.silentMs() >= 0) {
        status.setSilentMs(member.silentMs());
      }
    }
    if (group.replica().isCopyStalled()) {
      into.addFindings(copyStalled(group.groupId()));
    }
    if (group.replica().isStalled()) {
      into.addFindings(stalled(group.groupId()));
    }
    group
        .machine()
        .checkpoints()
        .failure()
        .ifPresent(error -> into.addFindings(checkpointFailing(group.groupId(), error)));
    if (group.machine().failure() != null) {
      into.setRole("failed");
    }
  }

  private static void addLargestTenants(
      Map<Integer, Usage> usages, Map<Integer, Rate> rates, ReplicaStatus.Builder into) {
    double total = rates.values().stream().mapToDouble(Rate::load).sum();
    into.setLoad((long) total)
        .setOperationsPerSecond((long) rates.values().stream().mapToDouble(Rate::all).sum());
    Stream.concat(
            usages.entrySet().stream()
                .filter(tenant -> tenant.getValue().bytes() >= LEAST_SHARE * into.getDataBytes())
                .map(Map.Entry::getKey),
            rates.entrySet().stream()
                .filter(tenant -> tenant.getValue().load() >= LEAST_SHARE * total)
                .map(Map.Entry::getKey))
        .distinct()
        .forEach(tenantId ->
            into.addTenantsBuilder()
                .setTenantId(tenantId)
                .setDataBytes(usages.getOrDefault(tenantId, Usage.NONE).bytes())
                .setOperationsPerSecond((long) rates.getOrDefault(tenantId, Rate.NONE).all())
                .setLoad((long) rates.getOrDefault(tenantId, Rate.NONE).load())
                .setSpanningPercent(rates.getOrDefault(tenantId, Rate.NONE).spanningPercent()));
  }

  private static Finding copyStalled(String groupId) {
    return Findings.warning(
        "replica_copy_stalled",
        "the replica's download of a snapshot of "
            + groupId
            + " makes no progress or has started again",
        "Check the network between this node and the group's leader, and the disks of both. The"
            + " node's log says why an attempt ended. The download is retried automatically.");
  }

  private static Finding stalled(String groupId) {
    return Findings.warning(
        "replica_stalled",
        "the replica of "
            + groupId
            + " hears from its leader, but has applied no entry for a minute or more",
        "Check this node's disk and log, and restart the node. If the replica stalls again, copy it"
            + " from the other replicas with quorate cluster repair.");
  }

  private static Finding checkpointFailing(String groupId, String error) {
    return Findings.error(
        "checkpoint_failing",
        "the replica of "
            + groupId
            + " can't write checkpoints, so its store and its log grow: "
            + error,
        "Check the disk, and the permissions of the store's directory. The node keeps retrying.");
  }

  private static long verifiedRevision(@Nullable Checkpoint last) {
    return last == null ? 0 : Math.max(0, last.comparedRevision());
  }
}
