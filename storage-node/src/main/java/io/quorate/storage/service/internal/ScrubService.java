package io.quorate.storage.service.internal;

import io.quorate.internal.v1.ScrubRequest;
import io.quorate.internal.v1.ScrubStatus;
import io.quorate.proto.rpc.Methods;
import io.quorate.storage.background.scrub.Scrubber;
import io.quorate.storage.cluster.rpc.InboundCall;
import io.quorate.storage.cluster.rpc.Service;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.replica.Replicas;
import io.vertx.grpc.server.GrpcServer;

/** The method of {@code quorate.internal.v1.Node} that starts and shows the scrub of a replica. */
public record ScrubService(Replicas replicas, Scrubber scrubber) implements Service {

  @Override
  public void bind(GrpcServer server) {
    InboundCall.serveInline(server, Methods.NODE_SCRUB, this::scrub);
  }

  private ScrubStatus scrub(ScrubRequest request) {
    String groupId = replicas.requireHosted(request.getGroupId());
    if (request.getStart()) {
      scrubber.request(groupId);
    }
    if (request.getAppendEntry()) {
      // The caller repeats its request until it sees the entry.
      var _ = replicas.led(groupId).map(group -> group.propose(new Command.Checkpoint(0, 0)));
    }
    return scrubber.status(groupId);
  }
}
