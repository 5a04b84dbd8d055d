package io.quorate.storage.service.internal;

import io.quorate.internal.v1.TxnCall;
import io.quorate.internal.v1.TxnReply;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.rpc.Methods;
import io.quorate.storage.cluster.catalog.CatalogFeed;
import io.quorate.storage.cluster.rpc.InboundCall;
import io.quorate.storage.cluster.rpc.Leaders;
import io.quorate.storage.cluster.rpc.Service;
import io.quorate.storage.data.commit.PrepareBatches;
import io.quorate.storage.data.group.Groups;
import io.vertx.grpc.server.GrpcServer;
import java.util.concurrent.CompletionStage;

/** {@code quorate.internal.v1.Transactions}: the calls between the groups of a two-phase commit. */
public record TxnService(Groups groups, CatalogFeed feed) implements Service {
  @Override
  public void bind(GrpcServer server) {
    InboundCall.serveAsync(
        server, Methods.TRANSACTIONS_CALL, ErrorCode.OUTCOME_UNKNOWN, this::call);
  }

  public CompletionStage<TxnReply> call(TxnCall call) {
    return PrepareBatches.serve(
        call, new Leaders(feed.require(), groups).led(call.getGroupId()).coordinator()::serve);
  }
}
