package io.quorate.model.health;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.NodeStatus;
import io.quorate.internal.v1.ObservedCluster;
import io.quorate.internal.v1.ObservedNode;
import io.quorate.internal.v1.ReplicaStatus;
import io.quorate.model.catalog.Memberships;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The catalog and each node's status, from one round of requests.
 *
 * @param nodes the probe result for every node of the catalog, by node id
 * @param replicas the reported replica statuses, by group and node
 */
public record ClusterObservation(
    Instant at,
    CatalogView catalog,
    Map<String, NodeAnswer> nodes,
    Map<String, SortedMap<String, ReplicaStatus>> replicas) {

  /** The findings by which peers reject a node, so that it can't host replicas. */
  public static final Set<String> REJECTIONS =
      Set.of("data_directory_empty", "data_directory_replaced", "wrong_cluster");

  public ClusterObservation(Instant at, CatalogView catalog, Map<String, NodeAnswer> nodes) {
    this(at, catalog, Map.copyOf(nodes), new HashMap<>());
    for (String nodeId : nodes.keySet()) {
      statusOf(nodeId).stream()
          .filter(status -> !isOfAnotherCluster(status))
          .flatMap(status -> status.getReplicasList().stream())
          .forEach(replica ->
              replicas
                  .computeIfAbsent(replica.getGroupId(), group -> new TreeMap<>())
                  .put(nodeId, replica));
    }
  }

  /** The result of one node's status request. */
  public sealed interface NodeAnswer {

    /**
     * The node's status.
     *
     * @param sentAtMs when the request was sent, by the sender's wall clock
     * @param roundTripMs how long the response took
     */
    record Answered(NodeStatus status, long sentAtMs, long roundTripMs) implements NodeAnswer {}

    /**
     * The request failed or timed out.
     *
     * @param reason human-readable
     * @param isAddressTaken whether another node has replied at its address
     */
    record Silent(String reason, boolean isAddressTaken) implements NodeAnswer {
      public Silent(String reason) {
        this(reason, false);
      }
    }
  }

  /** The statuses of all nodes that replied. */
  public Stream<NodeStatus> answers() {
    return nodes.keySet().stream().flatMap(nodeId -> statusOf(nodeId).stream());
  }

  /** A node's status; empty if it did not reply. */
  public Optional<NodeStatus> statusOf(String nodeId) {
    return nodes.get(nodeId) instanceof NodeAnswer.Answered answered
        ? Optional.of(answered.status())
        : Optional.empty();
  }

  /**
   * The nodes that report a working link to a silent node, which is therefore running. Empty for a
   * node that has replied.
   */
  public List<String> nodesReaching(String nodeId) {
    if (!(nodes.get(nodeId) instanceof NodeAnswer.Silent silent) || silent.isAddressTaken()) {
      return List.of();
    }
    return answers()
        .filter(status -> !isOfAnotherCluster(status))
        .filter(status ->
            status.getConnectedNodesList().contains(nodeId) || status.containsBrokenLinks(nodeId))
        .map(NodeStatus::getNodeId)
        .sorted()
        .toList();
  }

  /** The judgement on which operators' plans and the controller's decisions are based. */
  public ObservedCluster observed() {
    ObservedCluster.Builder cluster = ObservedCluster.newBuilder().setAtMs(at.toEpochMilli());
    for (String nodeId : Memberships.nodeIds(catalog)) {
      statusOf(nodeId)
          .ifPresent(status -> {
            cluster
                .addReachableNodes(nodeId)
                .putNodes(
                    nodeId,
                    ObservedNode.newBuilder()
                        .setDiskFreeBytes(status.getDiskFreeBytes())
                        .setDiskTotalBytes(status.getDiskTotalBytes())
                        .setStartedAtMs(status.getStartedAtMs())
                        .putAllJobWork(jobWork(status))
                        .build());
            if (isOfAnotherCluster(status)
                || status.getFindingsList().stream()
                    .anyMatch(finding -> REJECTIONS.contains(finding.getCode()))) {
              cluster.addRejectedNodes(nodeId);
            }
          });
    }
    catalog
        .getGroupsList()
        .forEach(group ->
            cluster.putGroups(group.getGroupId(), new GroupMembers(group, this).observed()));
    return cluster.build();
  }

  /** Whether a node belongs to another cluster, or to none. */
  public boolean isOfAnotherCluster(NodeStatus status) {
    return !status.getClusterId().equals(catalog.getCluster().getClusterId());
  }

  private static Map<Long, Long> jobWork(NodeStatus status) {
    Map<Long, Long> work = new HashMap<>();
    status
        .getCopiesList()
        .forEach(copy ->
            work.merge(
                copy.getJobId(), copy.getWork() + copy.getKeys() + copy.getBytesDone(), Long::sum));
    return work;
  }
}
