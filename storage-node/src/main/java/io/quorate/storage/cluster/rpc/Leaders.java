package io.quorate.storage.cluster.rpc;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.placement.Placement;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.frame.Reply;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.group.Groups;

/**
 * Leader lookup by one view of the catalog, and the errors that redirect a caller to the leader.
 */
public record Leaders(CatalogView view, Groups groups) {

  /**
   * Returns the group if this node can serve the request; else fails with the leader's address.
   *
   * @param anyReplica a follower will do
   */
  public Group require(String groupId, boolean anyReplica) {
    Group group = groups.serving(groupId).orElseThrow(() -> notServing(groupId));
    if (!anyReplica && !group.replica().isLeader()) {
      throw notLeader(groupId, "this node does not lead group " + groupId, leader(group));
    }
    return group;
  }

  /**
   * Returns the group for another node's call, if this node leads it. The hint names only a leader
   * that the local replica follows: the caller probes the members by itself.
   *
   * @throws NotLeaderException if this node does not lead the group
   */
  public Group led(String groupId) {
    return groups
        .led(groupId)
        .orElseThrow(() ->
            new NotLeaderException(
                "this node does not lead group " + groupId,
                groups.serving(groupId).map(this::leader).orElse("")));
  }

  /** Returns the single result of a reply; throws a {@link GrpcFailure} for a failed reply. */
  public <T> T result(String groupId, Reply<T> reply) {
    if (reply instanceof Reply.Failed<T> failed) {
      throw failure(groupId, failed.code(), failed.detail(), failed.leaderId());
    }
    return ((Reply.Results<T>) reply).results().get(0);
  }

  /** A group's error, with the leader's address when this node is not the leader. */
  private GrpcFailure failure(String groupId, ErrorCode code, String detail, String leaderId) {
    if (code != ErrorCode.NOT_LEADER) {
      return new GrpcFailure(code.error(detail), "", view.getEpoch());
    }
    return notLeader(
        groupId,
        detail,
        leaderId.isEmpty()
            ? groups.serving(groupId).map(this::leader).orElse("")
            : address(leaderId));
  }

  public GrpcFailure failure(String groupId, Throwable error) {
    if (error instanceof QuorateException expected) {
      return expected.code() == ErrorCode.NOT_LEADER
          ? failure(groupId, expected.code(), expected.detail(), "")
          : new GrpcFailure(expected, "", view.getEpoch());
    }
    return GrpcFailure.of(error, "a request for group " + groupId);
  }

  /** Without a replica, this node knows only which node should lead. */
  private GrpcFailure notServing(String groupId) {
    String address = address(Placement.preferredLeader(view, groupId));
    return redirect(
        groupId,
        groups.whyNotServing(groupId),
        address.isEmpty() ? "" : "; try the node at " + address,
        address);
  }

  private GrpcFailure notLeader(String groupId, String detail, String address) {
    String advice =
        address.isEmpty()
            ? "; group " + groupId + " has no quorum, or no leader that this node reaches"
            : "; the leader is at " + address;
    return redirect(groupId, detail, advice, address);
  }

  /**
   * Tools such as grpcurl show no trailers, so the message has the advice too. The catalog's errors
   * don't, because gateways pass them on to callers that have not signed in.
   */
  private GrpcFailure redirect(String groupId, String detail, String advice, String address) {
    String message = groupId.equals(CatalogKeys.GROUP) ? detail : detail + advice;
    return new GrpcFailure(ErrorCode.NOT_LEADER.error(message), address, view.getEpoch());
  }

  private String leader(Group group) {
    String leaderId = group.replica().leaderId();
    return leaderId == null ? "" : address(leaderId);
  }

  private String address(String nodeId) {
    for (NodeRecord node : view.getNodesList()) {
      if (node.getNodeId().equals(nodeId)) {
        return node.getAddress();
      }
    }
    return "";
  }
}
