package io.quorate.storage.service.internal;

import io.quorate.client.admin.BackupInfo;
import io.quorate.client.admin.BackupRequests.PlanRestore;
import io.quorate.client.admin.MembershipPlan;
import io.quorate.client.admin.RestorePlan;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.MembersPlanRequest;
import io.quorate.internal.v1.PlanReply;
import io.quorate.internal.v1.PlanRequest;
import io.quorate.internal.v1.RestorePlanRequest;
import io.quorate.model.plan.MembershipPlanner;
import io.quorate.model.plan.RestorePlanner;
import io.quorate.proto.admin.ApiJson;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.rpc.Methods;
import io.quorate.storage.cluster.rpc.InboundCall;
import io.quorate.storage.cluster.rpc.Service;
import io.vertx.grpc.server.GrpcServer;

/** {@code Node/Plan}: runs the planners for gateways of earlier releases, which lack them. */
public final class PlanService implements Service {
  @Override
  public void bind(GrpcServer server) {
    InboundCall.serveBlocking(server, Methods.NODE_PLAN, PlanService::plan);
  }

  /** Returns the plan, or the reason why the request is rejected. */
  static PlanReply plan(PlanRequest request) {
    try {
      return switch (request.getSubjectCase()) {
        case MEMBERS -> members(request.getCatalog(), request.getMembers());
        case RESTORE -> restore(request.getCatalog(), request.getRestore());
        case SUBJECT_NOT_SET ->
            throw new UnsupportedOperationException("unknown subject of a plan");
      };
    } catch (QuorateException rejected) {
      return PlanReply.newBuilder()
          .setErrorId(rejected.code().id())
          .setErrorDetail(rejected.detail())
          .build();
    }
  }

  private static PlanReply members(CatalogView catalog, MembersPlanRequest request) {
    MembershipPlanner.Result result = MembershipPlanner.plan(catalog, request);
    return PlanReply.newBuilder()
        .setPlan(ApiJson.encode(new MembershipPlan(result.groups(), null)))
        .setChange(result.change())
        .build();
  }

  private static PlanReply restore(CatalogView catalog, RestorePlanRequest request) {
    RestorePlan plan =
        new RestorePlanner(
                catalog,
                ApiJson.decode(request.getRequest(), PlanRestore.class),
                ApiJson.decode(request.getBackup(), BackupInfo.class))
            .plan(request.getByStaff());
    return PlanReply.newBuilder().setPlan(ApiJson.encode(plan)).build();
  }
}
