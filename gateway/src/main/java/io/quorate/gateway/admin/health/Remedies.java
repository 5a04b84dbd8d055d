package io.quorate.gateway.admin.health;

import io.quorate.client.admin.MemberInfo;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.internal.v1.NodeStatus;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.catalog.Memberships;
import io.quorate.model.health.ClusterObservation;
import io.quorate.model.health.GroupMembers;
import io.quorate.model.job.MembershipJob;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Remedies for lost nodes and replicas. Each names only commands that the cluster would accept in
 * its observed state, never advises to start a node that a recovery has given up, and never advises
 * a recovery that running voters make needless. Pure.
 */
record Remedies(ClusterObservation observation) {

  /** For a node that does not respond. */
  String unreachable(String nodeId) {
    if (isGivenUp(nodeId)) {
      return "Do not start %s with its old data: a group was recovered without it%s. Instead, %s"
          .formatted(
              nodeId,
              hasSingleCopy() ? ", and has one replica until you add more" : "",
              removal(nodeId));
    }
    List<String> witnesses = observation.nodesReaching(nodeId);
    if (!witnesses.isEmpty()) {
      return "%s is running, because %s can reach it. Look at its CPU, memory and disk, and at the network between it and this gateway. If that does not help, restart it with its data."
          .formatted(nodeId, ClusterView.named(witnesses));
    }
    CatalogView catalog = observation.catalog();
    List<GroupRecord> groups = Memberships.groupsOf(catalog, nodeId);
    String context = "";
    if (groups.isEmpty()) {
      context = "No group depends on it any more. ";
    } else if (catalog.getNodesList().stream()
        .anyMatch(node -> node.getNodeId().equals(nodeId) && node.getMaintenance())) {
      context = "It is in maintenance. ";
    } else if (catalog.getCluster().getAutopilot()
        && stopped(groups).isEmpty()
        && groups.stream().anyMatch(this::isReplaceable)) {
      context = "The autopilot may replace it (quorate cluster autopilot status). ";
    }
    return "%sStart %s, or fix its network. %sIf it is lost, %s"
        .formatted(context, nodeId, newDisk(nodeId, groups), removal(nodeId));
  }

  /** Without a spare node, a new disk is the only remedy that needs no further machine. */
  private String newDisk(String nodeId, List<GroupRecord> groups) {
    return canRejoin(nodeId) && !groups.stream().allMatch(this::canDrain)
        ? "With a new disk, run quorate machine token --replace %s, or start it empty if it was installed by hand. "
            .formatted(nodeId)
        : "";
  }

  /** For a node that responds, but has no cluster. */
  String empty(String nodeId) {
    return "Unless %s is just joining, check its mounts and node.data_dir, and start it with its data. If that is lost, %s"
        .formatted(
            nodeId,
            canRejoin(nodeId)
                ? "copy its replicas again: quorate cluster rejoin " + nodeId
                : removal(nodeId));
  }

  private boolean canRejoin(String nodeId) {
    List<GroupRecord> groups = Memberships.groupsOf(observation.catalog(), nodeId);
    return FormatLevel.OPERATIONS.isActiveIn(observation.catalog())
        && stopped(groups).isEmpty()
        && groups.stream().noneMatch(GroupRecord::hasChange);
  }

  /** Whether the autopilot has a node for a replica of the group, and no job is changing it. */
  private boolean isReplaceable(GroupRecord group) {
    return !group.hasChange()
        && usableNodes()
            .filter(node ->
                !MembershipJob.isDrained(node, observation.catalog())
                    && !group.getReplicasList().contains(node.getNodeId()))
            .flatMap(node -> observation.statusOf(node.getNodeId()).stream())
            .anyMatch(status -> !NodeAssessment.isDiskLow(status));
  }

  /** The first of these groups, or {@code meta}, that lacks a quorum and is not being recovered. */
  private Optional<GroupRecord> stopped(List<GroupRecord> groups) {
    return Stream.concat(
            Memberships.group(observation.catalog(), CatalogKeys.GROUP).stream(), groups.stream())
        .filter(
            group -> group.getChange().getWanted().getSurvivor().isEmpty() && lacksQuorum(group))
        .findFirst();
  }

  private boolean hasSingleCopy() {
    return observation.catalog().getGroupsList().stream()
        .anyMatch(group -> group.getRecoveredEpoch() > 0 && group.getReplicasCount() == 1);
  }

  /** For a group that needs so many more of its voters that are down. */
  String noQuorum(GroupRecord group, List<MemberInfo> down, int needed) {
    if (!group.getChange().getWanted().getSurvivor().isEmpty()) {
      return "Start none of its lost nodes. Wait for its recovery: quorate job follow "
          + group.getChange().getJobId();
    }
    List<MemberInfo> usable = down.stream().filter(voter -> !isGivenUp(voter.nodeId())).toList();
    String recovery = Memberships.howToRecover(group.getGroupId());
    if (usable.size() < needed) {
      return "Its nodes must not be started, because a recovery has given them up. Recover it: "
          + recovery;
    }
    List<String> running = usable.stream().filter(this::isRunning).map(MemberInfo::nodeId).toList();
    List<String> stopped =
        usable.stream().filter(voter -> !isRunning(voter)).map(MemberInfo::nodeId).toList();
    if (running.size() >= needed) {
      return "Do not recover the group, because that can lose writes. "
          + waitFor(running)
          + (stopped.isEmpty()
              ? ""
              : " It also helps to start %s with the old data."
                  .formatted(String.join(", ", stopped)));
    }
    return "%sStart any %s of %s, with their data. Only if these are lost permanently: %s"
        .formatted(
            running.isEmpty() ? "" : waitFor(running) + " ",
            needed - running.size(),
            stopped.size() == down.size() ? "them" : String.join(", ", stopped),
            recovery);
  }

  /** Whether a voter that is down still runs with its data. */
  private boolean isRunning(MemberInfo voter) {
    return GroupMembers.isUp(voter)
        || voter.state().equals(GroupMembers.STARTING)
        || !observation.nodesReaching(voter.nodeId()).isEmpty();
  }

  private static String waitFor(List<String> running) {
    return (running.size() == 1
            ? "%s is running: wait for it, fix what its finding names, or restart it with its data."
            : "%s are running: wait for them, fix what their findings name, or restart them with their data.")
        .formatted(String.join(", ", running));
  }

  /** For a replica that is unusable. */
  String repair(String nodeId, GroupRecord group) {
    return Memberships.of(group).getVotersList().equals(List.of(nodeId))
        ? "It is the only voter, so no other replica can replace it: restore a backup."
        : "Copy it again from the other replicas: quorate cluster repair %s %s"
            .formatted(nodeId, group.getGroupId());
  }

  /** The nodes that can take new replicas. */
  Stream<NodeRecord> usableNodes() {
    return observation.catalog().getNodesList().stream()
        .filter(node -> !node.getMaintenance())
        .filter(
            node -> observation.statusOf(node.getNodeId()).filter(this::isAccepted).isPresent());
  }

  private boolean isAccepted(NodeStatus status) {
    return status.getClusterId().equals(observation.catalog().getCluster().getClusterId())
        && status.getFindingsList().stream()
            .map(finding -> GroupMembers.finding(finding, status.getNodeId()))
            .noneMatch(NodeAssessment::isRejected);
  }

  /**
   * Whether a recovery has given a node up: with other old voters it could form a second quorum.
   */
  private boolean isGivenUp(String nodeId) {
    return observation.statusOf(nodeId).isEmpty()
        && observation.catalog().getNodesList().stream()
            .anyMatch(node -> node.getNodeId().equals(nodeId) && node.getLost());
  }

  /** The next step towards a cluster without this node, as the end of a sentence. */
  private String removal(String nodeId) {
    List<GroupRecord> groups = Memberships.groupsOf(observation.catalog(), nodeId);
    Optional<GroupRecord> stopped = stopped(groups);
    if (stopped.isPresent()) {
      return "first restore the quorum of %s, as the finding no_quorum says."
          .formatted(stopped.get().getGroupId());
    }
    if (groups.isEmpty()) {
      return "remove it: quorate cluster remove-node " + nodeId;
    }
    Optional<GroupRecord> changing = groups.stream().filter(GroupRecord::hasChange).findFirst();
    if (changing.isPresent()) {
      return "first let the job end that changes its groups, or cancel it: quorate job follow "
          + changing.get().getChange().getJobId();
    }
    return groups.stream().allMatch(this::canDrain)
        ? "move its replicas to other nodes: quorate cluster drain " + nodeId
        : "add a node that can take its replicas (quorate machine token, or by hand quorate cluster join-token), and then: quorate cluster drain "
            + nodeId;
  }

  private boolean lacksQuorum(GroupRecord group) {
    List<String> voters =
        group.hasChange()
            ? group.getChange().getBefore().getVotersList()
            : Memberships.of(group).getVotersList();
    return 2
            * voters.stream()
                .flatMap(node -> observation.statusOf(node).stream())
                .filter(status -> isAccepted(status) && GroupMembers.hungDisk(status).isEmpty())
                .count()
        <= voters.size();
  }

  /** Whether the planner would find a replacement, or could do without one. */
  private boolean canDrain(GroupRecord group) {
    return Memberships.of(group).getVotersCount() > Memberships.LEAST_VOTERS
        || usableNodes().anyMatch(node -> !group.getReplicasList().contains(node.getNodeId()));
  }
}
