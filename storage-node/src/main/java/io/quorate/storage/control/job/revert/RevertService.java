package io.quorate.storage.control.job.revert;

import io.quorate.internal.v1.RevertRead;
import io.quorate.internal.v1.RevertRows;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.rpc.Methods;
import io.quorate.storage.cluster.catalog.CatalogFeed;
import io.quorate.storage.cluster.rpc.InboundCall;
import io.quorate.storage.cluster.rpc.Leaders;
import io.quorate.storage.cluster.rpc.Service;
import io.quorate.storage.data.group.Groups;
import io.vertx.grpc.server.GrpcServer;
import java.util.concurrent.CompletionStage;

/**
 * {@code quorate.internal.v1.Reverts}: the history of shards that have moved away, at the leader of
 * their former group. Thread-safe.
 */
public record RevertService(Groups groups, CatalogFeed feed) implements Service {
  @Override
  public void bind(GrpcServer server) {
    InboundCall.serveAsync(server, Methods.REVERTS_READ, ErrorCode.DEADLINE_EXCEEDED, this::read);
  }

  CompletionStage<RevertRows> read(RevertRead read) {
    return RevertHistory.serve(new Leaders(feed.require(), groups).led(read.getGroupId()), read);
  }
}
