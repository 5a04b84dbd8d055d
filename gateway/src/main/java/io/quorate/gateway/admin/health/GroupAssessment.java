package io.quorate.gateway.admin.health;

import io.quorate.client.admin.Finding;
import io.quorate.client.admin.GroupInfo;
import io.quorate.client.admin.GroupSnapshots;
import io.quorate.client.admin.MemberInfo;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.ReplicaStatus;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.health.ClusterObservation;
import io.quorate.model.health.GroupMembers;
import io.quorate.model.job.MoveJob;
import io.quorate.proto.time.Timestamps;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The health of one group, from the status of its replicas. It checks quorum and leader itself, and
 * adds the findings of {@link ReplicaAssessment} and {@link MembershipAssessment}. Pure.
 */
final class GroupAssessment {
  /** Reported by a leader that has completed no read for a while. */
  static final String NOT_SERVING = "not_serving";

  static final String QUORUM_AT_RISK = "quorum_at_risk";
  static final String VOTER_DOWN = "voter_down";

  private final GroupRecord group;
  private final Remedies remedies;
  private final String groupId;
  private final ClusterObservation observation;
  private final GroupMembers merged;
  private final List<MemberInfo> members;
  private final List<MemberInfo> voters;
  private final int votersUp;
  private final int quorum;
  private final FindingCollector findings = new FindingCollector();

  private GroupAssessment(GroupRecord group, ClusterObservation observation) {
    this.group = group;
    this.remedies = new Remedies(observation);
    this.groupId = group.getGroupId();
    this.observation = observation;
    this.merged = new GroupMembers(group, observation);
    this.members = merged.members();
    this.voters = members.stream().filter(member -> !member.learner()).toList();
    this.quorum = merged.quorum();
    this.votersUp = merged.votersUp();
  }

  static GroupInfo assess(
      GroupRecord group, GroupOccupancy occupancy, ClusterObservation observation) {
    return new GroupAssessment(group, observation).view(occupancy);
  }

  private GroupInfo view(GroupOccupancy occupancy) {
    List<Finding> found = check();
    ReplicaStatus best = merged.best().orElse(ReplicaStatus.getDefaultInstance());
    return new GroupInfo(
        groupId,
        state(found).id(),
        merged.leader().orElse(null),
        best.getTerm(),
        best.getCommittedIndex(),
        best.getAppliedIndex(),
        best.getRevision(),
        best.getCompactRevision(),
        best.getKeys(),
        best.getSizeBytes(),
        best.getLogFirstIndex(),
        best.getLogLastIndex(),
        best.getLogBytes(),
        best.getSnapshotIndex(),
        members.stream().mapToLong(MemberInfo::lagEntries).max().orElse(0),
        Math.max(0, votersUp - quorum),
        members,
        found,
        occupancy.dedicatedTo(groupId),
        MoveJob.removalOf(groupId, observation.catalog())
            .map(job -> Long.toUnsignedString(job.getJobId()))
            .orElse(null),
        groupId.equals(CatalogKeys.GROUP) ? null : occupancy.contents(groupId, best),
        occupancy.moves(group),
        snapshots(best.getLogLastIndex()),
        LeaderChangeAssessment.merge(merged.replicas()));
  }

  private @Nullable GroupSnapshots snapshots(long logLastIndex) {
    Collection<ReplicaStatus> replicas = merged.replicas().values();
    return replicas.stream()
        .filter(replica -> replica.getSnapshots() > 0)
        .max(Comparator.comparingLong(ReplicaStatus::getNewestSnapshotIndex))
        .map(newest ->
            new GroupSnapshots(
                replicas.stream().mapToInt(ReplicaStatus::getSnapshots).sum(),
                newest.getNewestSnapshotIndex(),
                Objects.toString(Timestamps.orNull(newest.getNewestSnapshotAtMs()), ""),
                Math.max(0, logLastIndex - newest.getNewestSnapshotIndex())))
        .orElse(null);
  }

  private HealthState state(List<Finding> found) {
    if (merged.replicas().isEmpty()) {
      return HealthState.UNREACHABLE;
    }
    if (votersUp < quorum) {
      return HealthState.NO_QUORUM;
    }
    return found.isEmpty() ? HealthState.HEALTHY : HealthState.DEGRADED;
  }

  private List<Finding> check() {
    quorum();
    leader();
    new ReplicaAssessment(group, observation, findings).check(members);
    new MembershipAssessment(group, observation, members, findings)
        .check(merged.leader().isPresent());
    return findings.worstFirst();
  }

  private void quorum() {
    List<MemberInfo> absent = voters.stream().filter(v -> !GroupMembers.isFollowing(v)).toList();
    String down =
        absent.stream()
            .map(voter -> voter.nodeId() + " (" + stateOf(voter) + ")")
            .collect(Collectors.joining(", "));
    if (votersUp < quorum) {
      findings.error(
          "no_quorum",
          groupId,
          "No quorum in %s, so no %s: %s of %s voters up, %s needed. Down: %s"
              .formatted(
                  groupId,
                  groupId.equals(CatalogKeys.GROUP)
                      ? "sign-ins and no changes of the cluster"
                      : "writes, and only stale reads",
                  votersUp,
                  voters.size(),
                  quorum,
                  down),
          remedies.noQuorum(
              group,
              absent.stream().filter(voter -> !GroupMembers.canVote(voter)).toList(),
              quorum - votersUp));
    } else if (votersUp < voters.size() && votersUp == quorum) {
      findings.error(
          QUORUM_AT_RISK,
          groupId,
          "One more loss stops " + groupId + ". Down: " + down,
          "Restart nothing else before that is fixed. " + startOrReplace());
    } else if (votersUp < voters.size()) {
      findings.warning(
          VOTER_DOWN,
          groupId,
          "A voter of %s is down; further failures tolerated: %s. Down: %s"
              .formatted(groupId, votersUp - quorum, down),
          startOrReplace());
    }
  }

  private String startOrReplace() {
    return voters.stream()
        .filter(voter -> voter.state().equals(GroupMembers.UNREACHABLE))
        .map(MemberInfo::nodeId)
        .findFirst()
        .map(remedies::unreachable)
        .orElse("The findings of its replicas say how to repair them.");
  }

  private static String stateOf(MemberInfo voter) {
    if (GroupMembers.hasHungDisk(voter)) {
      return "its disk hangs";
    }
    if (GroupMembers.isCatchingUp(voter)) {
      return "catching up";
    }
    return GroupMembers.isUp(voter) ? "no contact with the leader" : voter.state();
  }

  private void leader() {
    if (votersUp < quorum) {
      return; // already reported as no_quorum
    }
    if (merged.leader().isEmpty()) {
      Optional<String> named =
          merged
              .best()
              .map(ReplicaStatus::getLeaderId)
              .filter(id -> !id.isEmpty() && observation.statusOf(id).isEmpty());
      if (named.isPresent()) {
        findings.error(
            "no_leader",
            groupId,
            "The followers in %s name %s as their leader, but this gateway can't reach it"
                .formatted(groupId, named.get()),
            "If this stays, %s is running: look at the network and the certificates between it and this gateway."
                .formatted(named.get()));
        return;
      }
      findings.error(
          "no_leader",
          groupId,
          "No leader in " + groupId + " although enough voters are up",
          "An election takes about a second, or longer if a voter is slow. If this stays, look at"
              + " the voters' findings, and at the network between them. The group needs no"
              + " recovery.");
      return;
    }
    for (MemberInfo member : members) {
      if (GroupMembers.isUp(member) && member.cutOff()) {
        findings.warning(
            "peer_unreachable",
            groupId + "@" + member.nodeId(),
            "the leader of %s does not hear from %s, which the gateway can reach"
                .formatted(groupId, member.nodeId()),
            "Unless %s has a finding of its own, look at the network between it and %s."
                .formatted(member.nodeId(), merged.leader().get()));
      }
    }
  }
}
