package io.quorate.storage.cut;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.RoundReply;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Remembers which node probably leads each group, also for groups that this node does not host. A
 * wrong guess is replaced by the leader that the node names, or else by the group's next replica.
 * Thread-safe.
 */
final class LeaderGuesses {
  private final Map<String, String> nodeByGroup = new ConcurrentHashMap<>();

  /** The groups by their probable leader. Groups that the view lacks are left out. */
  Map<String, List<String>> byNode(CatalogView view, Collection<String> groupIds) {
    Set<String> wanted = new HashSet<>(groupIds);
    Map<String, List<String>> byNode = new HashMap<>();
    for (GroupRecord group : view.getGroupsList()) {
      if (wanted.contains(group.getGroupId()) && group.getReplicasCount() > 0) {
        String nodeId = nodeByGroup.getOrDefault(group.getGroupId(), group.getReplicas(0));
        byNode.computeIfAbsent(nodeId, absent -> new ArrayList<>()).add(group.getGroupId());
      }
    }
    return byNode;
  }

  /** Corrects the guesses for the groups that a node could not serve. */
  void learn(CatalogView view, String nodeId, RoundReply reply) {
    if (reply.getFailedCount() == 0) {
      return;
    }
    for (GroupRecord group : view.getGroupsList()) {
      if (reply.containsFailed(group.getGroupId())) {
        List<String> replicas = group.getReplicasList();
        String next = replicas.get((replicas.indexOf(nodeId) + 1) % replicas.size());
        nodeByGroup.put(group.getGroupId(), reply.getLeadersOrDefault(group.getGroupId(), next));
      }
    }
  }
}
