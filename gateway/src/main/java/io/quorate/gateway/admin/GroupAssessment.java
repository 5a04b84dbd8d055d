package io.quorate.gateway.admin;

import io.quorate.client.admin.Finding;
import io.quorate.client.admin.GroupInfo;
import io.quorate.client.admin.MemberInfo;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.internal.v1.ReplicaStatus;
import io.quorate.internal.v1.WantedMembers;
import io.quorate.proto.catalog.CatalogKeys;
import io.quorate.proto.catalog.Memberships;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Health checks of one group, from the status of its replicas: quorum, failure tolerance, lag and
 * consistency. Pure; {@link #check} lists the rules.
 */
final class GroupAssessment {
  /** Reported by a leader that has completed no read for a while. */
  static final String NOT_SERVING = "not_serving";

  /** With fewer voters a group tolerates no failure. */
  static final int LEAST_VOTERS = 3;

  /** Lag that raises a warning: about the entries that a busy group appends in a second. */
  static final long LAG_WARNING_ENTRIES = 10_000;

  private final GroupRecord group;
  private final Remedies remedies;
  private final String groupId;
  private final ClusterObservation observation;
  private final GroupMembers merged;
  private final List<MemberInfo> members;
  private final List<MemberInfo> voters;
  private final int votersUp;
  private final int quorum;
  private final boolean isChanging;
  private final FindingCollector findings = new FindingCollector();

  private GroupAssessment(GroupRecord group, ClusterObservation observation) {
    this.group = group;
    this.remedies = new Remedies(observation);
    this.groupId = group.getGroupId();
    this.observation = observation;
    this.merged = new GroupMembers(group, observation);
    this.members = merged.members();
    this.voters = members.stream().filter(member -> !member.learner()).toList();
    this.quorum = voters.size() / 2 + 1;
    this.isChanging = group.hasChange();
    int running = (int) voters.stream().filter(GroupMembers::isUp).count();
    int following = (int) voters.stream().filter(GroupMembers::isFollowing).count();
    // A new leader was elected by a quorum, but has had no response from it yet.
    this.votersUp =
        merged.leader().isEmpty() ? running : Math.max(following, Math.min(running, quorum));
  }

  static GroupInfo assess(GroupRecord group, ClusterObservation observation) {
    return new GroupAssessment(group, observation).view();
  }

  private GroupInfo view() {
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
        found);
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
    members.forEach(this::member);
    checksums();
    zones();
    missingVoters();
    drift();
    return findings.worstFirst();
  }

  private void quorum() {
    String down =
        voters.stream()
            .filter(voter -> !GroupMembers.isFollowing(voter))
            .map(voter -> voter.nodeId() + " (" + stateOf(voter) + ")")
            .collect(Collectors.joining(", "));
    if (votersUp < quorum) {
      findings.error(
          "no_quorum",
          groupId,
          "No quorum in %s, so no %s: %s of %s voters up, %s needed. Down: %s"
              .formatted(
                  groupId,
                  isCatalog() ? "sign-ins and no changes of the cluster" : "reads and no writes",
                  votersUp,
                  voters.size(),
                  quorum,
                  down),
          remedies.noQuorum(
              group,
              voters.stream()
                  .filter(voter -> !GroupMembers.isFollowing(voter))
                  .map(MemberInfo::nodeId)
                  .toList(),
              quorum - votersUp));
    } else if (votersUp < voters.size() && votersUp == quorum) {
      findings.error(
          "quorum_at_risk",
          groupId,
          "One more loss stops " + groupId + ". Down: " + down,
          "Restart nothing else before that is fixed. " + startOrReplace());
    } else if (votersUp < voters.size()) {
      findings.warning(
          "voter_down",
          groupId,
          "A voter of %s is down; further failures tolerated: %s. Down: %s"
              .formatted(groupId, votersUp - quorum, down),
          startOrReplace());
    }
  }

  private boolean isCatalog() {
    return groupId.equals(CatalogKeys.GROUP);
  }

  private String startOrReplace() {
    return voters.stream()
        .filter(voter -> voter.state().equals(NodeAssessment.UNREACHABLE))
        .map(MemberInfo::nodeId)
        .findFirst()
        .map(remedies::unreachable)
        .orElse("The findings of its replicas say how to repair them.");
  }

  private static String stateOf(MemberInfo voter) {
    return GroupMembers.isUp(voter) ? "no contact with the leader" : voter.state();
  }

  private void leader() {
    if (votersUp < quorum) {
      return; // already reported as no_quorum
    }
    if (merged.leader().isEmpty()) {
      findings.error(
          "no_leader",
          groupId,
          "No leader in " + groupId + " although enough voters are up",
          "An election takes about a second. If this stays, look at the network between the"
              + " nodes.");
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

  private String repair(String nodeId) {
    return remedies.repair(nodeId, group);
  }

  /** The remedy for a node that peers reject because its data directory was replaced. */
  private Optional<String> replacedDirectory(String nodeId) {
    return observation.statusOf(nodeId).stream()
        .flatMap(status -> status.getFindingsList().stream())
        .map(finding -> FindingCollector.of(finding, nodeId))
        .filter(finding -> finding.code().equals("data_directory_replaced"))
        .map(Finding::remedy)
        .findFirst();
  }

  private void member(MemberInfo member) {
    String subject = groupId + "@" + member.nodeId();
    findings.addAll(member.findings());
    if (member.state().equals(NodeAssessment.FAILED)
        && member.findings().stream().noneMatch(f -> f.severity().equals(FindingCollector.ERROR))) {
      findings.error(
          "replica_failed",
          subject,
          "the replica of %s on %s stopped serving".formatted(groupId, member.nodeId()),
          "Its node's log says why; restart the node. If it fails again: "
              + repair(member.nodeId()));
    }
    // A member that the catalog lacks can't be repaired; it is reported as members_differ.
    if (member.state().equals(GroupMembers.MISSING)
        && group.getReplicasList().contains(member.nodeId())) {
      findings.error(
          "replica_missing",
          subject,
          member.nodeId() + " is reachable but has no replica of " + groupId,
          replacedDirectory(member.nodeId())
              .orElse(
                  "Its data directory may have been lost; bring it back if it is still there. If"
                      + " not: "
                      + repair(member.nodeId())));
    }
    if (member.state().equals(GroupMembers.STARTING)) {
      findings.warning(
          "replica_starting",
          subject,
          "the replica of %s on %s is starting".formatted(groupId, member.nodeId()),
          "Wait; it loads its snapshot and replays its log.");
    }
    if (GroupMembers.isUp(member) && GroupMembers.missingEntries(member) > LAG_WARNING_ENTRIES) {
      findings.warning(
          "replica_lagging",
          subject,
          String.format(
              Locale.ROOT,
              "%s is %,d entries behind in %s",
              member.nodeId(),
              GroupMembers.missingEntries(member),
              groupId),
          "It catches up by itself unless its disk or network is too slow.");
    }
    if (GroupMembers.isUp(member) && GroupMembers.unappliedEntries(member) > LAG_WARNING_ENTRIES) {
      findings.warning(
          "apply_lagging",
          subject,
          String.format(
              Locale.ROOT,
              "%s has %,d committed entries of %s to apply",
              member.nodeId(),
              GroupMembers.unappliedEntries(member),
              groupId),
          "Look at the node's CPU and disk.");
    }
  }

  /** The only replica that differs from the others, or the placeholder NODE if that is unclear. */
  private static String outvoted(Collection<? extends Set<String>> byChecksum) {
    List<String> alone =
        byChecksum.stream().filter(nodes -> nodes.size() == 1).flatMap(Set::stream).toList();
    return alone.size() == 1 ? alone.get(0) : "NODE";
  }

  /** Whether several voters share a zone whose loss would leave the group without a quorum. */
  static boolean isTooManyInOneZone(long inZone, int voters) {
    return inZone > 1 && 2 * inZone >= voters;
  }

  /** Warns if a zone has at least half of the voters and a node in another could take a replica. */
  private void zones() {
    Map<String, String> zones = new TreeMap<>();
    observation.catalog().getNodesList().stream()
        .filter(node -> !node.getZone().isEmpty())
        .forEach(node -> zones.put(node.getNodeId(), node.getZone()));
    Map<String, List<String>> byZone = new TreeMap<>();
    for (MemberInfo voter : voters) {
      String zone = zones.get(voter.nodeId());
      if (zone != null) {
        byZone.computeIfAbsent(zone, any -> new ArrayList<>()).add(voter.nodeId());
      }
    }
    Optional<String> spare =
        spare(node -> !node.getZone().isEmpty() && !byZone.containsKey(node.getZone()));
    byZone.forEach(
        (zone, nodes) -> {
          if (isTooManyInOneZone(nodes.size(), voters.size()) && spare.isPresent()) {
            findings.warning(
                "zone_shared",
                groupId,
                "%s of %s voters of %s are in zone %s: its loss stops the group"
                    .formatted(nodes.size(), voters.size(), groupId, zone),
                "Move one to another zone: quorate cluster replace %s %s --group %s"
                    .formatted(nodes.get(nodes.size() - 1), spare.get(), groupId));
          }
        });
  }

  /** A node that could take a replica. */
  private Optional<String> spare(Predicate<NodeRecord> fits) {
    return remedies
        .usableNodes()
        .filter(fits)
        .map(NodeRecord::getNodeId)
        .filter(node -> members.stream().noneMatch(member -> member.nodeId().equals(node)))
        .findFirst();
  }

  /** Warns if the leader's Raft configuration is not the catalog's, although no job changes it. */
  private void drift() {
    WantedMembers.Builder actual = WantedMembers.newBuilder();
    members.forEach(
        member -> {
          if (member.learner()) {
            actual.addLearners(member.nodeId());
          } else {
            actual.addVoters(member.nodeId());
          }
        });
    WantedMembers wanted = Memberships.of(group);
    if (!isChanging
        && merged.leader().isPresent()
        && !Memberships.areSame(actual.build(), wanted)) {
      findings.warning(
          "members_differ",
          groupId,
          "%s has the voters %s and the learners %s, but the catalog has %s and %s"
              .formatted(
                  groupId,
                  actual.getVotersList(),
                  actual.getLearnersList(),
                  wanted.getVotersList(),
                  wanted.getLearnersList()),
          group.getKnownEpoch() == 0
              ? "Its leader restores the catalog's members within seconds, if their nodes and meta are"
                  + " up. If this stays, start those nodes, or replace the ones that are lost."
              : "The catalog went back, and takes the group's members within seconds. If this stays, let"
                  + " the nodes that it lacks join again, or replace the ones that are lost.");
    }
  }

  /**
   * Warns if a group has fewer voters than other groups, as after a recovery or a cancelled change.
   * The catalog should have three wherever possible.
   */
  private void missingVoters() {
    int usual =
        observation.catalog().getGroupsList().stream()
            .mapToInt(group -> group.getReplicasCount() - group.getLearnersCount())
            .reduce(isCatalog() ? LEAST_VOTERS : 1, Math::max);
    int wanted = Math.min(usual, LEAST_VOTERS);
    if (voters.size() < wanted && !isChanging) {
      spare(node -> true)
          .ifPresent(
              spare ->
                  findings.warning(
                      "few_voters",
                      groupId,
                      "%s has %s of %s voters: the loss of one more node can stop it"
                          .formatted(groupId, voters.size(), wanted),
                      "Add one: quorate cluster add %s %s".formatted(groupId, spare)));
    }
  }

  /** Replicas that applied the same entries must have the same state; 0 is no checksum. */
  private void checksums() {
    Map<Long, Map<String, TreeSet<String>>> byIndex = new TreeMap<>();
    for (MemberInfo member : members) {
      if (GroupMembers.isUp(member) && GroupMembers.hasChecksum(member)) {
        byIndex
            .computeIfAbsent(member.appliedIndex(), index -> new TreeMap<>())
            .computeIfAbsent(member.checksum(), checksum -> new TreeSet<>())
            .add(member.nodeId());
      }
    }
    byIndex.forEach(
        (index, byChecksum) -> {
          if (byChecksum.size() > 1) {
            findings.error(
                "checksum_mismatch",
                groupId,
                "replicas of %s differ at index %s: %s"
                    .formatted(groupId, index, byChecksum.values()),
                "Copy all data directories for an analysis; the replica that the others disagree"
                    + " with is wrong. "
                    + repair(outvoted(byChecksum.values())));
          }
        });
  }
}
