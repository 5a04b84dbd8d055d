package io.quorate.gateway.admin;

import io.quorate.client.admin.BackupInfo;
import io.quorate.client.admin.BackupRequests.PlanRestore;
import io.quorate.client.admin.RestorePlan;
import io.quorate.gateway.routing.CatalogSource;
import io.quorate.gateway.upstream.NodeClient;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.MembersPlanRequest;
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
        PlanRequest.newBuilder().setMembers(members.setObserved(view.observation().observed()));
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
}
