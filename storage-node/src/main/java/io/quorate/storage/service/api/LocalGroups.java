package io.quorate.storage.service.api;

import io.quorate.model.placement.Placement;
import io.quorate.storage.cluster.rpc.GrpcFailure;
import io.quorate.storage.cluster.rpc.Leaders;
import io.quorate.storage.data.group.Group;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Decides whether this node serves a scan, watch or batch, which needs all its groups at one node.
 *
 * <p>Redirects can't form a circle, because every node points to the leader of the same group, the
 * first by its id. That leader serves the request, or ends it with a final error.
 */
record LocalGroups(Leaders leaders) {
  /**
   * Returns the local replicas by their groups' ids.
   *
   * @param needsLeader false for a group of which any replica will do
   * @throws GrpcFailure NOT_LEADER if another node or a later retry may succeed, or else {@link
   *     GrpcFailure#needsGateway}
   */
  Map<String, Group> require(Collection<String> groupIds, Predicate<String> needsLeader) {
    if (groupIds.size() > 1) {
      List<String> sorted = groupIds.stream().sorted().toList();
      List<String> led = sorted.stream().filter(needsLeader).toList();
      if (!led.isEmpty()) {
        requireOneLeader(led);
      }
      requireReplicas(sorted, led.isEmpty());
    }
    Map<String, Group> local = new LinkedHashMap<>();
    groupIds.forEach(id -> local.put(id, leaders.require(id, !needsLeader.test(id))));
    return local;
  }

  /** A group that is electing its leader passes, and then fails with a retryable error. */
  private void requireOneLeader(List<String> groupIds) {
    long knownLeaders =
        groupIds.stream()
            .flatMap(id ->
                leaders.groups().serving(id).map(group -> group.replica().leaderId()).stream())
            .distinct()
            .count();
    if (knownLeaders > 1) {
      throw GrpcFailure.needsGateway(
          "the request needs the groups "
              + String.join(", ", groupIds)
              + ", which have different leaders");
    }
    leaders.require(groupIds.get(0), false);
  }

  private void requireReplicas(List<String> groupIds, boolean mayRedirect) {
    for (String id : groupIds) {
      if (leaders.groups().serving(id).isEmpty()
          && !(mayRedirect && hasAll(Placement.preferredLeader(leaders.view(), id), groupIds))) {
        throw GrpcFailure.needsGateway(
            "the request needs the groups "
                + String.join(", ", groupIds)
                + ", and this node does not serve "
                + id);
      }
    }
  }

  private boolean hasAll(String nodeId, List<String> groupIds) {
    return leaders.view().getGroupsList().stream()
        .filter(group -> groupIds.contains(group.getGroupId()))
        .allMatch(group -> group.getReplicasList().contains(nodeId));
  }
}
