package io.quorate.storage.control.controller;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.GroupChange;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.storage.control.job.membership.MembershipSteps;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.raft.RaftReplica;
import io.quorate.storage.platform.clock.MonotonicClock;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the recovery of a data group back until its survivor has confirmed the loss of the quorum.
 * Only the survivor can reject the recovery, since only it knows that it has not overridden the
 * quorum yet. On the reconciler thread, except for {@link #rejections}.
 */
public final class RecoveryGate {
  private static final Logger LOG = LoggerFactory.getLogger(RecoveryGate.class);

  private record Recovery(long epoch, LossCheck check) {}

  private final String nodeId;
  private final QuorumProbe probe;
  private final RevisionFloors floors;
  private final long electionTimeoutMs;
  private final Map<String, Recovery> recoveries = new HashMap<>();
  private final Map<Long, String> rejections = new ConcurrentHashMap<>();

  public RecoveryGate(
      String nodeId, QuorumProbe probe, RevisionFloors floors, long electionTimeoutMs) {
    this.nodeId = nodeId;
    this.probe = probe;
    this.floors = floors;
    this.electionTimeoutMs = electionTimeoutMs;
  }

  /** By the epoch of a rejected change, the evidence that its group works. */
  public Map<Long, String> rejections() {
    return Map.copyOf(rejections);
  }

  /** Whether a replica may take the next step of its group's change in this tick. */
  boolean permits(Group group, GroupChange change, CatalogView view) {
    Recovery last = recoveries.get(group.groupId());
    if (last != null && last.epoch() != change.getEpoch()) {
      recoveries.remove(group.groupId());
      rejections.remove(last.epoch());
    }
    String survivor = change.getWanted().getSurvivor();
    if (survivor.isEmpty() || group.isMeta()) {
      return true;
    }
    // Earlier versions know no rejection. A leader then ends the job by an ordinary change of
    // members, which loses no write.
    boolean mayReject = FormatLevel.LONG_RUNNING.isActiveIn(view);
    return (!mayReject && group.replica().isLeader())
        || (survivor.equals(nodeId)
            && !rejections.containsKey(change.getEpoch())
            && permitsSurvivor(group, change.getEpoch(), mayReject));
  }

  private boolean permitsSurvivor(Group group, long epoch, boolean mayReject) {
    RaftReplica replica = group.replica();
    boolean isAlone =
        MembershipSteps.members(replica.status()).getVotersList().equals(List.of(nodeId));
    if (isAlone && replica.isLeader()) {
      return true;
    }
    LossCheck check =
        recoveries
            .computeIfAbsent(
                group.groupId(),
                groupId ->
                    new Recovery(
                        epoch,
                        new LossCheck(probe, groupId, electionTimeoutMs, MonotonicClock::nowMs)))
            .check();
    if (check.confirmsLoss()) {
      return replica.leaderId() == null;
    }
    Optional<String> evidence = check.refutation();
    // A survivor that has just elected itself may not have its new configuration in its log yet.
    boolean isTakingOver = replica.status().role().equals("leader") && !replica.isLeader();
    if (mayReject && evidence.isPresent() && !isAlone && !isTakingOver) {
      LOG.warn(
          "recovery rejected, the group has a quorum group={} evidence=\"{}\"",
          group.groupId(),
          evidence.get());
      floors.release(group);
      rejections.put(epoch, evidence.get());
    }
    return false;
  }
}
