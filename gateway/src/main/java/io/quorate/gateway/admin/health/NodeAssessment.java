package io.quorate.gateway.admin.health;

import io.quorate.client.admin.Finding;
import io.quorate.client.admin.NodeInfo;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.internal.v1.NodeStatus;
import io.quorate.internal.v1.ReplicaStatus;
import io.quorate.model.catalog.Memberships;
import io.quorate.model.health.ClusterObservation;
import io.quorate.model.health.GroupMembers;
import io.quorate.model.health.LowDisk;
import io.quorate.model.job.MembershipJob;
import io.quorate.proto.time.Timestamps;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Health checks of one node, from its status, or from the catalog if it is unreachable. Pure. */
final class NodeAssessment {
  private NodeAssessment() {}

  /** Whether the finding means that peers reject the node, so that it can't host replicas. */
  static boolean isRejected(Finding finding) {
    return ClusterObservation.REJECTIONS.contains(finding.code());
  }

  static NodeInfo assess(NodeRecord record, ClusterObservation observation) {
    String nodeId = record.getNodeId();
    Optional<NodeStatus> reply = observation.statusOf(nodeId);
    NodeStatus status = reply.orElse(NodeStatus.getDefaultInstance());
    List<String> roles = status.getReplicasList().stream().map(ReplicaStatus::getRole).toList();
    boolean isSilent = reply.isEmpty();
    String state = roles.contains(GroupMembers.FAILED) ? GroupMembers.FAILED : GroupMembers.UP;
    return new NodeInfo(
        nodeId,
        record.getAddress(),
        isSilent ? GroupMembers.UNREACHABLE : state,
        status.getVersion(),
        status.getUptimeMs(),
        Collections.frequency(roles, "leader"),
        isSilent ? Memberships.groupsOf(observation.catalog(), nodeId).size() : roles.size(),
        status.getDiskFreeBytes(),
        status.getDiskTotalBytes(),
        isSilent ? record.getMetricsAddress() : status.getMetricsAddress(),
        record.getZone(),
        record.getMaintenance(),
        isSilent ? List.of(silence(record, observation)) : findings(record, status, observation),
        Timestamps.orNull(status.getCertificateExpiresAtMs()),
        MembershipJob.isDrained(record, observation.catalog()),
        observation.nodesReaching(nodeId));
  }

  private static List<Finding> findings(
      NodeRecord record, NodeStatus status, ClusterObservation observation) {
    List<Finding> findings = new ArrayList<>();
    status
        .getFindingsList()
        .forEach(f -> findings.add(GroupMembers.finding(f, record.getNodeId())));
    if (status.getClusterId().isEmpty()) {
      findings.add(
          new Finding(
              FindingCollector.ERROR,
              "data_directory_empty",
              record.getNodeId(),
              record.getNodeId() + " runs with a data directory that belongs to no cluster",
              new Remedies(observation).empty(record.getNodeId())));
    } else if (observation.isOfAnotherCluster(status)) {
      findings.add(
          new Finding(
              FindingCollector.ERROR,
              "wrong_cluster",
              record.getNodeId(),
              record.getNodeId() + " belongs to another cluster",
              "Check which process listens at "
                  + record.getAddress()
                  + " and its data directory. If the whole cluster was installed again, restart this gateway."));
    }
    disk(record.getNodeId(), status, findings);
    return findings;
  }

  static boolean isDiskLow(NodeStatus status) {
    return status.getDiskFreeBytes() < LowDisk.WARNING * status.getDiskTotalBytes();
  }

  private static void disk(String nodeId, NodeStatus status, List<Finding> findings) {
    boolean told = findings.stream().anyMatch(finding -> finding.code().startsWith("disk_"));
    if (!told && isDiskLow(status)) {
      double free = (double) status.getDiskFreeBytes() / status.getDiskTotalBytes();
      String severity = free < LowDisk.ERROR ? FindingCollector.ERROR : FindingCollector.WARNING;
      findings.add(
          new Finding(
              severity,
              "disk_low",
              nodeId,
              String.format(Locale.ROOT, "%s has %.1f %% of its disk left", nodeId, free * 100),
              "Free or add space; a node rejects writes before its disk is full."));
    }
  }

  private static Finding silence(NodeRecord record, ClusterObservation observation) {
    String nodeId = record.getNodeId();
    if (Memberships.isCutOff(nodeId, observation.catalog())) {
      return new Finding(
          FindingCollector.ERROR,
          "machine_removed",
          nodeId,
          "the machine " + nodeId + " was removed, but its node is still a member of the cluster",
          "Run quorate cluster decommission %s, after another machine has joined if its groups need one. Or let a machine take its place, with a token of: quorate machine token --replace %1$s"
              .formatted(nodeId));
    }
    String reason =
        observation.nodes().get(nodeId) instanceof ClusterObservation.NodeAnswer.Silent silent
            ? silent.reason()
            : "it was not asked";
    List<String> witnesses =
        observation
            .answers()
            .filter(status -> status.getUnreachableNodesList().contains(nodeId))
            .map(NodeStatus::getNodeId)
            .sorted()
            .toList();
    if (!witnesses.isEmpty()) {
      reason += "; " + ClusterView.named(witnesses) + " can't reach it either";
    }
    return new Finding(
        FindingCollector.ERROR,
        "node_unreachable",
        nodeId,
        nodeId + " does not respond at " + record.getAddress() + ": " + reason,
        new Remedies(observation).unreachable(nodeId));
  }
}
