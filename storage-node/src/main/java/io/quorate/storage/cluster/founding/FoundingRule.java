package io.quorate.storage.cluster.founding;

import io.quorate.internal.v1.Finding;
import io.quorate.internal.v1.NodeStatus;
import io.quorate.internal.v1.RaftHello;
import io.quorate.model.health.ClusterObservation.NodeAnswer;
import io.quorate.model.health.GroupMembers;
import io.quorate.storage.platform.identity.NodeIdentity;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Decides whether an empty node founds a cluster. It does so if all other initial nodes are empty,
 * or if one of them has recorded this very data directory, which therefore never had a vote to
 * forget. It does not while a member of a cluster calls any of them. Pure.
 *
 * @param metaMembers the voters of a new group {@code meta}
 * @param excused the nodes that an operator has declared empty, so that they need not respond
 */
record FoundingRule(NodeIdentity self, List<String> metaMembers, Set<String> excused) {

  sealed interface Decision {}

  /** The node begins a founding by these nodes, given with their incarnations. */
  record Found(SortedMap<String, String> founders) implements Decision {}

  /** The node takes part in a founding that another of these nodes has begun. */
  record Resume(SortedMap<String, String> founders) implements Decision {}

  /** The node stays empty. The reason is for operators, and says what they can do. */
  record Wait(String reason) implements Decision {}

  /**
   * Decides on one round of status requests.
   *
   * @param answers of all other initial nodes, by node id
   * @param caller a member of a cluster that has called this node lately
   */
  Decision decide(Map<String, NodeAnswer> answers, Optional<RaftHello> caller) {
    List<String> calls = memberCalls(answers, caller);
    SortedMap<String, String> founders = new TreeMap<>(Map.of(self.nodeId(), self.incarnation()));
    List<String> members = new ArrayList<>();
    List<String> outdated = new ArrayList<>();
    Map<String, String> silent = new TreeMap<>();
    for (String nodeId : new TreeMap<>(answers).keySet()) {
      if (answers.get(nodeId) instanceof NodeAnswer.Answered answered) {
        NodeStatus peer = answered.status();
        // Once the new cluster exists, waiting prevents nothing, and the callers may be its own.
        if (self.incarnation().equals(peer.getRecordedIncarnationsMap().get(self.nodeId()))
            && (calls.isEmpty() || !peer.getClusterId().isEmpty())) {
          return new Resume(new TreeMap<>(peer.getRecordedIncarnationsMap()));
        }
        if (!peer.getClusterName().isEmpty() && !peer.getClusterName().equals(self.clusterName())) {
          return waiting(
              "%s has the cluster.name \"%s\". Correct the configuration"
                  .formatted(nodeId, peer.getClusterName()));
        }
        if (!isEmpty(peer)) {
          members.add(member(peer));
        } else if (peer.getIncarnation().isEmpty()) {
          outdated.add(nodeId);
        } else {
          founders.put(nodeId, peer.getIncarnation());
        }
      } else if (answers.get(nodeId) instanceof NodeAnswer.Silent none) {
        silent.put(nodeId, none.reason());
      }
    }
    members.addAll(calls);
    if (!members.isEmpty()) {
      return waiting(
          String.join(", and ", members)
              + ". If this node had data, bring its data directory back, or run quorate cluster rejoin. To"
              + " found a new cluster, stop all nodes, empty all their data directories, start them"
              + " again, and run quorate node --config FILE --found on one");
    }
    if (!outdated.isEmpty()) {
      return waiting(
          "a new cluster would reject nodes of release 0.6.0 or earlier. Upgrade "
              + String.join(", ", outdated));
    }
    // With a minority, meta would have no leader, and so could never admit the missing nodes.
    long missingVoters = metaMembers.stream().filter(silent::containsKey).count();
    if (excused.containsAll(silent.keySet()) && 2 * missingVoters < metaMembers.size()) {
      return new Found(founders);
    }
    return waiting(
        "it waits for %s, which may have a cluster's data. Start all initial nodes (%s)"
            .formatted(String.join(", ", silent.keySet()), String.join("; ", silent.values())));
  }

  /** Describes the calls that this node and its peers have had from members of a cluster. */
  private List<String> memberCalls(Map<String, NodeAnswer> answers, Optional<RaftHello> caller) {
    List<Finding> findings = new ArrayList<>();
    caller.ifPresent(hello -> findings.add(MemberCallFinding.of(self.nodeId(), hello)));
    for (NodeAnswer answer : answers.values()) {
      if (answer instanceof NodeAnswer.Answered answered) {
        findings.addAll(answered.status().getFindingsList());
      }
    }
    return findings.stream()
        .filter(finding -> finding.getCode().equals(MemberCallFinding.CODE))
        .map(Finding::getMessage)
        .sorted()
        .toList();
  }

  /** Nodes of releases up to 0.6.0 record no founders, and open {@code meta} at once. */
  static boolean isEmpty(NodeStatus peer) {
    return peer.getClusterId().isEmpty()
        && peer.getRecordedIncarnationsCount() == 0
        && peer.getReplicasList().stream()
            .allMatch(replica ->
                replica.getLogLastIndex() == 0
                    && !Set.of(GroupMembers.STARTING, GroupMembers.FAILED)
                        .contains(replica.getRole()));
  }

  static String member(NodeStatus peer) {
    String nodeId = peer.getNodeId();
    if (peer.getClusterId().isEmpty()) {
      return nodeId + " has begun to found a cluster";
    }
    String own = peer.getIncarnation();
    return peer.getRecordedIncarnationsOrDefault(nodeId, own).equals(own)
        ? nodeId + " belongs to cluster " + peer.getClusterId()
        : "%s has lost its data of cluster %s, but has stored that id again since"
            .formatted(nodeId, peer.getClusterId());
  }

  Wait waiting(String why) {
    return new Wait(
        "%s has an empty data directory, and founds no cluster: %s".formatted(self.nodeId(), why));
  }
}
