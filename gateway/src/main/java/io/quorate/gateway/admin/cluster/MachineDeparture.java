package io.quorate.gateway.admin.cluster;

import io.quorate.client.admin.GroupInfo;
import io.quorate.client.admin.MemberInfo;
import io.quorate.gateway.admin.health.ClusterView;
import io.quorate.gateway.upstream.NodeClient;
import io.quorate.internal.v1.TransferLeaderRequest;
import io.quorate.model.catalog.Memberships;
import io.quorate.model.health.GroupMembers;
import io.quorate.proto.rpc.Methods;
import io.vertx.core.Future;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prepares the removal of machines, so that no write fails when they are cut off. One per event
 * loop.
 *
 * @param newestViews supplies a view probed after the call
 */
public record MachineDeparture(NodeClient nodes, Supplier<Future<ClusterView>> newestViews) {
  private static final Logger log = LoggerFactory.getLogger(MachineDeparture.class);

  /** A machine that keeps its leaderships must not delay its removal. */
  private static final long TRANSFER_TIMEOUT_MS = 3_000;

  /**
   * Tries to move the leaderships of these machines' nodes to others. Returns the nodes that can't
   * vote, for the catalog's check of the quorums.
   */
  public Future<List<String>> prepare(Collection<String> machines) {
    return newestViews
        .get()
        .compose(view ->
            Future.all(view.groups().stream().map(group -> handOver(group, machines)).toList())
                .map(
                    Memberships.nodeIds(view.observation().catalog()).stream()
                        .filter(nodeId -> isDown(nodeId, view))
                        .toList()));
  }

  private static boolean isDown(String nodeId, ClusterView view) {
    List<MemberInfo> replicas =
        view.groups().stream()
            .flatMap(group -> group.members().stream())
            .filter(member -> member.nodeId().equals(nodeId))
            .toList();
    return view.observation().statusOf(nodeId).isEmpty()
        || (!replicas.isEmpty() && replicas.stream().noneMatch(GroupMembers::isUp));
  }

  private Future<?> handOver(GroupInfo group, Collection<String> machines) {
    String leader = group.leader();
    if (leader == null || !machines.contains(leader)) {
      return Future.succeededFuture();
    }
    return group.members().stream()
        .filter(member -> !member.learner() && GroupMembers.isFollowing(member))
        .filter(member -> !machines.contains(member.nodeId()))
        .max(Comparator.comparingLong(MemberInfo::appliedIndex))
        .<Future<?>>map(successor -> transfer(group.groupId(), leader, successor.nodeId()))
        .orElseGet(Future::succeededFuture);
  }

  private Future<?> transfer(String groupId, String leader, String successor) {
    TransferLeaderRequest request =
        TransferLeaderRequest.newBuilder().setGroupId(groupId).setTargetNodeId(successor).build();
    return nodes
        .call(leader, Methods.NODE_TRANSFER_LEADER, request, TRANSFER_TIMEOUT_MS)
        .onFailure(failure ->
            log.warn(
                "leadership not moved before a removal group={} node={} error={}",
                groupId,
                leader,
                failure.getMessage()))
        .otherwiseEmpty();
  }
}
