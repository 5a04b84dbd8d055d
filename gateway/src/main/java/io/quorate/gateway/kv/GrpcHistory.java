package io.quorate.gateway.kv;

import io.quorate.gateway.data.DataPlane;
import io.quorate.gateway.data.GrpcCall;
import io.quorate.gateway.data.GrpcMethods;
import io.quorate.model.access.Principal;
import io.quorate.proto.auth.Permission;
import io.quorate.proto.grpc.PublicMethods;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.rpc.Records;
import io.quorate.v1.HistoryItem;
import io.quorate.v1.HistoryRequest;
import io.quorate.v1.HistoryResponse;
import io.quorate.v1.KeyValue;
import io.vertx.core.Future;

/** {@code Kv/History}, by the same rules as {@link HistoryRoute}. */
public record GrpcHistory(DataPlane plane) {
  public void bind(GrpcMethods methods) {
    methods.unary(PublicMethods.KV_HISTORY, Permission.DATA_READ, this::page);
  }

  private Future<HistoryResponse> page(Principal caller, HistoryRequest request, long deadline) {
    KeyHistory history = KeyHistory.of(plane, caller, request.getKey().toByteArray(), deadline);
    int limit =
        GrpcCall.pageLimit(
            request.getLimit(), ReadOperation.Versions.MAX_LIMIT, KeyHistory.DEFAULT_LIMIT);
    String token = request.getPageToken();
    return history
        .page(token.isEmpty() ? KeyHistory.Token.START : KeyHistory.Token.parse(token), limit)
        .map(GrpcHistory::response);
  }

  private static HistoryResponse response(KeyHistory.Page page) {
    HistoryResponse.Builder response = HistoryResponse.newBuilder();
    page.recent().forEach(version -> response.addItems(item(version)));
    page.kept().forEach(version -> response.addItems(item(version).setKept(true)));
    if (page.next() != null) {
      response.setNextPageToken(page.next().text());
    }
    return response.build();
  }

  private static HistoryItem.Builder item(ReadResult.TimedVersion version) {
    KeyValue record = Records.message(version.entry());
    HistoryItem.Builder item =
        HistoryItem.newBuilder()
            .setRevision(record.getModRevision())
            .setGapAfter(version.hasGapAfter())
            .setModifiedAtMs(record.getModifiedAtMs());
    if (record.hasModifiedBy()) {
      item.setModifiedBy(record.getModifiedBy());
    }
    return version.isDeletion() ? item : item.setPut(record);
  }
}
