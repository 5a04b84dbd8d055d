package io.quorate.storage.rpc.internal;

import io.quorate.proto.rpc.Methods;
import io.quorate.storage.controller.plan.Planners;
import io.quorate.storage.rpc.InboundCall;
import io.quorate.storage.rpc.Service;
import io.vertx.grpc.server.GrpcServer;

/** {@code Node/Plan}: plans for the gateway's admin routes. */
public final class PlanService implements Service {
  @Override
  public void bind(GrpcServer server) {
    InboundCall.serveBlocking(server, Methods.NODE_PLAN, Planners::plan);
  }
}
