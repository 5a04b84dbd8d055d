package io.quorate.storage.background.scrub;

import io.quorate.internal.v1.ScrubRequest;
import io.quorate.model.catalog.Memberships;
import io.quorate.proto.rpc.Methods;
import io.quorate.storage.cluster.catalog.CatalogFeed;
import io.quorate.storage.cluster.client.PeerCalls;
import io.quorate.storage.data.group.Group;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a replica with a damaged snapshot requests from other nodes. No method waits for the
 * response. A node of an earlier release rejects the calls, which only delays the repair.
 */
public record PeerScrubs(String selfId, PeerCalls calls, CatalogFeed feed) {
  private static final Logger LOG = LoggerFactory.getLogger(PeerScrubs.class);
  private static final long TIMEOUT_MS = 5_000;

  /** Makes the group's leader append an entry that changes no key. */
  public void appendEntry(Group group) {
    String leader = group.replica().leaderId();
    if (leader != null) {
      call(leader, ScrubRequest.newBuilder().setGroupId(group.groupId()).setAppendEntry(true));
    }
  }

  /** Starts a scrub of the other replicas, since one of them has sent a damaged snapshot. */
  public void scrubOthers(String groupId) {
    feed.current().flatMap(view -> Memberships.group(view, groupId)).stream()
        .flatMap(group -> group.getReplicasList().stream())
        .filter(nodeId -> !nodeId.equals(selfId))
        .forEach(
            nodeId -> call(nodeId, ScrubRequest.newBuilder().setGroupId(groupId).setStart(true)));
  }

  private void call(String nodeId, ScrubRequest.Builder request) {
    var _ =
        calls
            .call(nodeId, Methods.NODE_SCRUB, request.build(), TIMEOUT_MS)
            .whenComplete((status, error) -> {
              if (error != null) {
                LOG.warn("scrub request failed node={} error={}", nodeId, error.getMessage());
              }
            });
  }
}
