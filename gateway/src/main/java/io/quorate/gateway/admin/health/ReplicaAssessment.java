package io.quorate.gateway.admin.health;

import io.quorate.client.admin.Finding;
import io.quorate.client.admin.MemberInfo;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.model.catalog.Memberships;
import io.quorate.model.health.ClusterObservation;
import io.quorate.model.health.GroupMembers;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Health checks of a group's replicas: their state, their lag, and their checksums. */
record ReplicaAssessment(
    GroupRecord group, ClusterObservation observation, FindingCollector findings) {

  static final Set<String> LAGS = Set.of("replica_lagging", "apply_lagging");

  void check(List<MemberInfo> members) {
    members.forEach(this::member);
    checksums(members);
  }

  private String repair(String nodeId) {
    return new Remedies(observation).repair(nodeId, group);
  }

  /** The remedy for a node that peers reject because its data directory was replaced. */
  private Optional<String> replacedDirectory(String nodeId) {
    return observation.statusOf(nodeId).stream()
        .flatMap(status -> status.getFindingsList().stream())
        .map(finding -> GroupMembers.finding(finding, nodeId))
        .filter(finding -> finding.code().equals("data_directory_replaced"))
        .map(Finding::remedy)
        .findFirst();
  }

  private void member(MemberInfo member) {
    String groupId = group.getGroupId();
    String subject = groupId + "@" + member.nodeId();
    findings.addAll(member.findings());
    if (member.state().equals(GroupMembers.FAILED)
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
    if (GroupMembers.isUp(member)
        && GroupMembers.missingEntries(member) > Memberships.MAX_LAG_ENTRIES) {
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
    if (GroupMembers.isUp(member)
        && GroupMembers.unappliedEntries(member) > Memberships.MAX_LAG_ENTRIES) {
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

  /** Replicas that applied the same entries must have the same state; 0 is no checksum. */
  private void checksums(List<MemberInfo> members) {
    String groupId = group.getGroupId();
    Map<Long, Map<String, TreeSet<String>>> byIndex = new TreeMap<>();
    for (MemberInfo member : members) {
      if (GroupMembers.isUp(member) && GroupMembers.hasChecksum(member)) {
        byIndex
            .computeIfAbsent(member.appliedIndex(), index -> new TreeMap<>())
            .computeIfAbsent(member.checksum(), checksum -> new TreeSet<>())
            .add(member.nodeId());
      }
    }
    byIndex.forEach((index, byChecksum) -> {
      if (byChecksum.size() > 1) {
        findings.error(
            "checksum_mismatch",
            groupId,
            "replicas of %s differ at index %s: %s".formatted(groupId, index, byChecksum.values()),
            "Copy all data directories for an analysis; the replica that the others disagree"
                + " with is wrong. "
                + repair(outvoted(byChecksum.values())));
      }
    });
  }
}
