package io.quorate.storage.background.erase;

import io.quorate.internal.v1.NodeStatus;
import io.quorate.internal.v1.ReplicaErasure;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What the last poll has found about the passes of other nodes. For one thread. */
final class PeerErasures {
  private static final Logger LOG = LoggerFactory.getLogger(PeerErasures.class);

  /** A node counts as down after so many. A busy one may miss a few, and still have a turn. */
  static final int MAX_MISSED_POLLS = 5;

  private static final ReplicaErasure ABSENT = ReplicaErasure.getDefaultInstance();
  private static final ReplicaErasure BUSY = ReplicaErasure.newBuilder().setHasTurn(true).build();

  private final Eraser.Host host;
  private final long timeoutMs;
  private final Map<String, NodeStatus> responses = new HashMap<>();
  private final Map<String, Integer> missedPolls = new HashMap<>();

  PeerErasures(Eraser.Host host, long timeoutMs) {
    this.host = host;
    this.timeoutMs = timeoutMs;
  }

  /** Polls the nodes in parallel; blocks. A poll of no node forgets which nodes were down. */
  void poll(Set<String> nodeIds) {
    responses.clear();
    if (nodeIds.isEmpty()) {
      missedPolls.clear();
    }
    Map<String, CompletableFuture<NodeStatus>> calls = new HashMap<>();
    for (String nodeId : nodeIds) {
      calls.put(nodeId, host.pollErasures(nodeId, timeoutMs).toCompletableFuture());
    }
    calls.forEach(this::await);
  }

  private void await(String nodeId, CompletableFuture<NodeStatus> call) {
    try {
      responses.put(nodeId, call.join());
      missedPolls.remove(nodeId);
    } catch (CompletionException e) {
      LOG.debug("erasures not polled node={}", nodeId, e);
      missedPolls.merge(nodeId, 1, (missed, one) -> Math.min(missed + one, MAX_MISSED_POLLS));
    }
  }

  /** A polled node's replica. A node of an earlier release takes no turns, and may be erasing. */
  ReplicaErasure replica(String nodeId, String groupId) {
    NodeStatus response = responses.get(nodeId);
    if (response == null) {
      return missedPolls.getOrDefault(nodeId, 0) < MAX_MISSED_POLLS ? BUSY : ABSENT;
    }
    return response.hasErasures()
        ? response.getErasures().getReplicasOrDefault(groupId, ABSENT)
        : BUSY;
  }
}
