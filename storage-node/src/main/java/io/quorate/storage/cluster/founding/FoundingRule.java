package io.quorate.storage.cluster.founding;

import io.quorate.internal.v1.NodeStatus;
import io.quorate.internal.v1.RaftHello;
import io.quorate.proto.health.ClusterObservation.NodeAnswer;
import io.quorate.proto.health.GroupMembers;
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
 * forget. Pure.
 *
 * @param metaMembers the voters of a new group {@code meta}
 * @param excused the nodes that an operator has declared empty, so that they need not respond
 */
record FoundingRule(NodeIdentity self, List<String> metaMembers, Set<String> excused) {

  sealed interface Decision {}

  /** The node takes part in the founding by these nodes, given with their incarnations. */
  record Found(SortedMap<String, String> founders) implements Decision {}

  /** The node stays empty. The reason is for operators, and says what they can do. */
  record Wait(String reason) implements Decision {}

  /**
   * Decides on one round of status requests.
   *
   * @param answers of all other initial nodes, by node id
   * @param caller a member of a cluster that is not an initial node, and has called this node
   */
  Decision decide(Map<String, NodeAnswer> answers, Optional<RaftHello> caller) {
    SortedMap<String, String> founders = new TreeMap<>(Map.of(self.nodeId(), self.incarnation()));
    List<String> members = new ArrayList<>();
    SortedMap<String, String> silent = new TreeMap<>();
    for (String nodeId : new TreeMap<>(answers).keySet()) {
      if (answers.get(nodeId) instanceof NodeAnswer.Answered answered) {
        NodeStatus peer = answered.status();
        if (self.incarnation().equals(peer.getRecordedIncarnationsMap().get(self.nodeId()))) {
          return new Found(new TreeMap<>(peer.getRecordedIncarnationsMap()));
        }
        if (!peer.getClusterName().isEmpty() && !peer.getClusterName().equals(self.clusterName())) {
          return waiting(
              "%s has the cluster.name \"%s\". Correct the configuration"
                  .formatted(nodeId, peer.getClusterName()));
        }
        if (!isEmpty(peer)) {
          members.add(member(nodeId, peer.getClusterId()));
        } else if (!peer.getIncarnation().isEmpty()) {
          founders.put(nodeId, peer.getIncarnation());
        }
      } else if (answers.get(nodeId) instanceof NodeAnswer.Silent none) {
        silent.put(nodeId, none.reason());
      }
    }
    caller.ifPresent(hello -> members.add(member(hello.getNodeId(), hello.getClusterId())));
    if (!members.isEmpty()) {
      return waiting(
          String.join(", and ", members)
              + ". If this node had data, bring its data directory back, or replace the node. To"
              + " found a new cluster, stop all nodes and empty their data directories");
    }
    // With a minority, meta would have no leader, and so could never admit the missing nodes.
    long missingVoters = metaMembers.stream().filter(silent::containsKey).count();
    if (excused.containsAll(silent.keySet()) && 2 * missingVoters < metaMembers.size()) {
      return new Found(founders);
    }
    return waiting(
        "it waits for %s, which may have a cluster's data. Start all nodes of peers (%s)"
            .formatted(String.join(", ", silent.keySet()), String.join("; ", silent.values())));
  }

  /** Nodes of releases up to 0.6.0 record no founders, and open {@code meta} at once. */
  private static boolean isEmpty(NodeStatus peer) {
    return peer.getClusterId().isEmpty()
        && peer.getRecordedIncarnationsCount() == 0
        && peer.getReplicasList().stream()
            .allMatch(
                replica ->
                    replica.getLogLastIndex() == 0
                        && !Set.of(GroupMembers.STARTING, GroupMembers.FAILED)
                            .contains(replica.getRole()));
  }

  private static String member(String nodeId, String clusterId) {
    return clusterId.isEmpty()
        ? nodeId + " has begun to found a cluster without this data directory"
        : nodeId + " belongs to cluster " + clusterId;
  }

  private Wait waiting(String why) {
    return new Wait(
        "%s has an empty data directory, and founds no cluster: %s".formatted(self.nodeId(), why));
  }
}
