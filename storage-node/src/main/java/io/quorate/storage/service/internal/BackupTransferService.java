package io.quorate.storage.service.internal;

import io.quorate.proto.rpc.Methods;
import io.quorate.storage.background.backup.transfer.TransferRunner;
import io.quorate.storage.cluster.rpc.InboundCall;
import io.quorate.storage.cluster.rpc.Service;
import io.vertx.grpc.server.GrpcServer;

/** The methods of {@code quorate.internal.v1.Node} that download and upload backup files. */
public record BackupTransferService(TransferRunner transfers) implements Service {
  @Override
  public void bind(GrpcServer server) {
    InboundCall.serveInline(server, Methods.NODE_BEGIN_TRANSFER, transfers::begin);
    InboundCall.serveBlocking(server, Methods.NODE_CONTINUE_TRANSFER, transfers::serve);
  }
}
