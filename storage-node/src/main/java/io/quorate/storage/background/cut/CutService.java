package io.quorate.storage.background.cut;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.rpc.Methods;
import io.quorate.storage.cluster.rpc.InboundCall;
import io.quorate.storage.cluster.rpc.Service;
import io.vertx.grpc.server.GrpcServer;

/** {@code quorate.internal.v1.Cuts}, served by every node. */
public record CutService(Cuts cuts, CutParticipant participant) implements Service {
  @Override
  public void bind(GrpcServer server) {
    ErrorCode late = ErrorCode.DEADLINE_EXCEEDED;
    InboundCall.serveAsync(
        server,
        Methods.CUTS_TAKE,
        late,
        request -> cuts.take(request.getGroupsList(), request.getTenantId()));
    InboundCall.serveAsync(server, Methods.CUTS_OBSERVE, late, participant::observe);
    InboundCall.serveAsync(server, Methods.CUTS_CONFIRM, late, participant::confirm);
  }
}
