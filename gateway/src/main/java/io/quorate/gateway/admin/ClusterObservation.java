package io.quorate.gateway.admin;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.NodeStatus;
import io.quorate.internal.v1.ReplicaStatus;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The catalog and each node's status, as the gateway saw them in one probe round.
 *
 * @param nodes the probe result for every node of the catalog, by node id
 * @param replicas the reported replica statuses, by group and node
 */
record ClusterObservation(
    Instant at,
    CatalogView catalog,
    Map<String, NodeAnswer> nodes,
    Map<String, SortedMap<String, ReplicaStatus>> replicas) {

  ClusterObservation(Instant at, CatalogView catalog, Map<String, NodeAnswer> nodes) {
    this(at, catalog, Map.copyOf(nodes), new HashMap<>());
    for (String nodeId : nodes.keySet()) {
      statusOf(nodeId).stream()
          .flatMap(status -> status.getReplicasList().stream())
          .forEach(
              replica ->
                  replicas
                      .computeIfAbsent(replica.getGroupId(), group -> new TreeMap<>())
                      .put(nodeId, replica));
    }
  }

  /** The result of one node's status request. */
  sealed interface NodeAnswer {

    /**
     * The node's status.
     *
     * @param sentAtMs when the request was sent, by the gateway's wall clock
     * @param roundTripMs how long the response took
     */
    record Answered(NodeStatus status, long sentAtMs, long roundTripMs) implements NodeAnswer {}

    /**
     * The request failed or timed out.
     *
     * @param reason human-readable
     */
    record Silent(String reason) implements NodeAnswer {}
  }

  /** The statuses of all nodes that replied. */
  Stream<NodeStatus> answers() {
    return nodes.keySet().stream().flatMap(nodeId -> statusOf(nodeId).stream());
  }

  /** A node's status; empty if it did not reply. */
  Optional<NodeStatus> statusOf(String nodeId) {
    return nodes.get(nodeId) instanceof NodeAnswer.Answered answered
        ? Optional.of(answered.status())
        : Optional.empty();
  }
}
