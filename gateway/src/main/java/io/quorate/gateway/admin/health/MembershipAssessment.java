package io.quorate.gateway.admin.health;

import io.quorate.client.admin.MemberInfo;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.internal.v1.WantedMembers;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.Memberships;
import io.quorate.model.health.ClusterObservation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Health checks of a group's membership: the zones and the number of its voters, and whether its
 * Raft configuration is the catalog's.
 */
record MembershipAssessment(
    GroupRecord group,
    ClusterObservation observation,
    List<MemberInfo> members,
    FindingCollector findings) {

  void check(boolean hasLeader) {
    List<MemberInfo> voters = members.stream().filter(member -> !member.learner()).toList();
    zones(group.getGroupId(), voters);
    if (awaitsNodes() && group.getGroupId().equals(CatalogKeys.GROUP)) {
      findings.warning(
          "few_nodes",
          CatalogKeys.GROUP,
          "The cluster survives no failure: its data has one copy until three nodes have joined, and it has "
              + observation.catalog().getNodesCount(),
          "Run quorate join on another machine, with a token of: quorate machine token");
    }
    if (!group.hasChange()) {
      if (!awaitsNodes()) {
        missingVoters(group.getGroupId(), voters);
      }
      if (hasLeader) {
        drift(group.getGroupId());
      }
    }
  }

  /** A cluster that began on one machine gets its voters when it has enough nodes. */
  private boolean awaitsNodes() {
    return observation.catalog().getCluster().getGrowing()
        && observation.catalog().getNodesCount() < Memberships.LEAST_VOTERS;
  }

  /** Warns if a zone has at least half of the voters and a node in another could take a replica. */
  private void zones(String groupId, List<MemberInfo> voters) {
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
    byZone.forEach((zone, nodes) -> {
      if (Memberships.isTooManyInOneZone(nodes.size(), voters.size()) && spare.isPresent()) {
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
    return new Remedies(observation)
        .usableNodes()
        .filter(fits)
        .map(NodeRecord::getNodeId)
        .filter(node -> members.stream().noneMatch(member -> member.nodeId().equals(node)))
        .findFirst();
  }

  /** Warns if the leader's Raft configuration is not the catalog's, although no job changes it. */
  private void drift(String groupId) {
    WantedMembers.Builder actual = WantedMembers.newBuilder();
    members.forEach(member -> {
      if (member.learner()) {
        actual.addLearners(member.nodeId());
      } else {
        actual.addVoters(member.nodeId());
      }
    });
    WantedMembers wanted = Memberships.of(group);
    if (!Memberships.areSame(actual.build(), wanted)) {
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
  private void missingVoters(String groupId, List<MemberInfo> voters) {
    int usual =
        observation.catalog().getGroupsList().stream()
            .mapToInt(other -> other.getReplicasCount() - other.getLearnersCount())
            .reduce(groupId.equals(CatalogKeys.GROUP) ? Memberships.LEAST_VOTERS : 1, Math::max);
    int wanted = Math.min(usual, Memberships.LEAST_VOTERS);
    if (voters.size() < wanted) {
      spare(node -> true)
          .ifPresent(spare ->
              findings.warning(
                  "few_voters",
                  groupId,
                  "%s has %s of %s voters: the loss of one more node can stop it"
                      .formatted(groupId, voters.size(), wanted),
                  "Add one: quorate cluster add %s %s".formatted(groupId, spare)));
    }
  }
}
