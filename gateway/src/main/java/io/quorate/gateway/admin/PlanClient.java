package io.quorate.gateway.admin;

import io.quorate.client.admin.BackupInfo;
import io.quorate.client.admin.BackupRequests.PlanRestore;
import io.quorate.client.admin.GroupInfo;
import io.quorate.client.admin.MemberInfo;
import io.quorate.client.admin.NodeInfo;
import io.quorate.client.admin.RestorePlan;
import io.quorate.gateway.routing.CatalogSource;
import io.quorate.gateway.upstream.NodeClient;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.MembersPlanRequest;
import io.quorate.internal.v1.ObservedCluster;
import io.quorate.internal.v1.ObservedGroup;
import io.quorate.internal.v1.PlanReply;
import io.quorate.internal.v1.PlanRequest;
import io.quorate.proto.admin.ApiJson;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.rpc.Methods;
import io.vertx.core.Future;
import java.util.List;

/**
 * Gets plans from the planners on the storage nodes. A request holds all that a planner reads, so
 * it goes to all nodes at once and the first reply counts: nodes that are down, stalled or too old
 * to plan cause no delay. One per event loop.
 */
record PlanClient(CatalogSource catalogs, NodeClient nodes) {
  private static final long TIMEOUT_MS = 5_000;
  private static final String NO_PLANNER =
      "no storage node that can plan this replies: if all run an earlier version than this gateway,"
          + " upgrade a storage node first; otherwise start one, and retry";

  /** Plans a change of members in the cluster as the view shows it. */
  Future<PlanReply> members(MembersPlanRequest.Builder members, ClusterView view) {
    CatalogView catalog = catalogs.current();
    PlanRequest.Builder request =
        PlanRequest.newBuilder().setMembers(members.setObserved(observed(view)));
    request
        .getCatalogBuilder()
        .addAllNodes(catalog.getNodesList())
        .addAllGroups(catalog.getGroupsList());
    return call(request.build());
  }

  /** Plans a restore, without counting the keys that it replaces. */
  Future<RestorePlan> restore(PlanRestore restore, BackupInfo backup, boolean isStaff) {
    CatalogView catalog = catalogs.current();
    PlanRequest.Builder request = PlanRequest.newBuilder();
    CatalogView.Builder needed = request.getCatalogBuilder().setCluster(catalog.getCluster());
    catalog.getTenantsList().stream()
        .filter(t -> t.getName().equals(restore.target()) || t.getName().equals(restore.into()))
        .forEach(needed::addTenants);
    request
        .getRestoreBuilder()
        .setRequest(ApiJson.encode(restore))
        .setBackup(ApiJson.encode(backup))
        .setByStaff(isStaff);
    return call(request.build()).map(reply -> ApiJson.decode(reply.getPlan(), RestorePlan.class));
  }

  private Future<PlanReply> call(PlanRequest request) {
    List<Future<PlanReply>> calls =
        catalogs.current().getNodesList().stream()
            .map(node -> nodes.call(node.getNodeId(), Methods.NODE_PLAN, request, TIMEOUT_MS))
            .toList();
    return Future.any(calls)
        .transform(
            any -> {
              PlanReply reply =
                  calls.stream()
                      .filter(Future::succeeded)
                      .findFirst()
                      .orElseThrow(() -> ErrorCode.UNAVAILABLE.error(NO_PLANNER, any.cause()))
                      .result();
              return reply.getErrorId() == 0
                  ? Future.succeededFuture(reply)
                  : Future.failedFuture(
                      ErrorCode.ofId(reply.getErrorId()).error(reply.getErrorDetail()));
            });
  }

  static ObservedCluster observed(ClusterView view) {
    ObservedCluster.Builder cluster = ObservedCluster.newBuilder();
    for (NodeInfo node : view.nodes()) {
      if (ClusterView.isReachable(node)) {
        cluster.addReachableNodes(node.nodeId());
      }
      if (node.findings().stream().anyMatch(NodeAssessment::isRejected)) {
        cluster.addRejectedNodes(node.nodeId());
      }
    }
    view.groups().forEach(group -> cluster.putGroups(group.groupId(), observed(group)));
    return cluster.build();
  }

  private static ObservedGroup observed(GroupInfo group) {
    ObservedGroup.Builder observed =
        ObservedGroup.newBuilder()
            .setWithoutQuorum(HealthState.isWithoutQuorum(group))
            .setFailuresTolerated(group.failuresTolerated())
            .setKeys(group.keys())
            .setSizeBytes(group.sizeBytes())
            .setLogLastIndex(group.logLastIndex());
    for (MemberInfo member : group.members()) {
      observed
          .addMembersBuilder()
          .setNodeId(member.nodeId())
          .setUp(GroupMembers.isUp(member))
          .setStarting(member.state().equals(GroupMembers.STARTING))
          .setCutOff(member.cutOff())
          .setLagEntries(member.lagEntries())
          .setMissingEntries(GroupMembers.missingEntries(member));
    }
    return observed.build();
  }
}
