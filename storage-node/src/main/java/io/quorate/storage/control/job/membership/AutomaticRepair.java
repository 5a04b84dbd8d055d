package io.quorate.storage.control.job.membership;

import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.ChangeMembersRequest;
import io.quorate.internal.v1.GroupChange;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.ObservedCluster;
import io.quorate.internal.v1.ObservedGroup;
import io.quorate.internal.v1.ObservedMember;
import io.quorate.internal.v1.WantedMembers;
import io.quorate.model.catalog.Memberships;
import io.quorate.model.job.MembershipJob;
import io.quorate.storage.cluster.health.NodeStates;
import java.util.Optional;

/**
 * Begins the repair job of a replica whose node reports it as damaged, at the leader of {@code
 * meta}. The job deletes the replica, so the other voters must be a quorum by themselves, and must
 * have caught up with a leader. Pure.
 *
 * @param nowMs monotonic
 */
public record AutomaticRepair(
    CatalogView view, NodeStates states, ObservedCluster observed, long nowMs) {

  public Optional<CatalogChange.Builder> next() {
    return view.getGroupsList().stream()
        // A recovered catalog may not know the group's members.
        .filter(group -> group.getKnownEpoch() == 0)
        .flatMap(group ->
            group.getReplicasList().stream()
                .filter(nodeId -> states.isDamaged(nodeId, group, nowMs))
                .flatMap(nodeId -> repair(nodeId, group).stream()))
        .findFirst()
        .map(job -> CatalogChange.newBuilder().setChangeMembers(job));
  }

  private Optional<ChangeMembersRequest.Builder> repair(String nodeId, GroupRecord group) {
    boolean isIdle = MembershipJob.isIdle(group, view);
    if (!isIdle && !isCopyOfRepair(nodeId, group.getChange())) {
      return Optional.empty();
    }
    WantedMembers members = isIdle ? Memberships.of(group) : group.getChange().getWanted();
    WantedMembers others =
        Memberships.of(
            group.getGroupId(),
            Memberships.without(members.getVotersList(), nodeId),
            Memberships.without(members.getLearnersList(), nodeId));
    long healthy =
        observed
            .getGroupsOrDefault(group.getGroupId(), ObservedGroup.getDefaultInstance())
            .getMembersList()
            .stream()
            .filter(member -> member.getCaughtUp() && !member.getLearner())
            .map(ObservedMember::getNodeId)
            .filter(voter ->
                others.getVotersList().contains(voter) && !states.isDamaged(voter, group, nowMs))
            .count();
    if (2 * healthy <= members.getVotersCount()) {
      return Optional.empty();
    }
    return Optional.of(
        ChangeMembersRequest.newBuilder()
            .setKind(MembershipJob.REPAIR)
            .setTarget("group/" + group.getGroupId())
            .setReplacesJobId(group.getChange().getJobId())
            .addPlannedFor(group)
            .addSteps(others)
            .addSteps(members.toBuilder().setGroupId(group.getGroupId())));
  }

  /** Whether the replica is the new copy of a running repair, which would wait for it forever. */
  private boolean isCopyOfRepair(String nodeId, GroupChange change) {
    return Memberships.all(change.getWanted()).contains(nodeId)
        && !Memberships.all(change.getBefore()).contains(nodeId)
        && MembershipJob.repairOf(change, view)
            .filter(job -> job.getResult().isEmpty())
            .isPresent();
  }
}
