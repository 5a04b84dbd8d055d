package io.quorate.gateway.kv;

import io.quorate.gateway.batch.Dispatcher;
import io.quorate.gateway.data.DataPlane;
import io.quorate.gateway.http.Exchange;
import io.quorate.gateway.http.RawQuery;
import io.quorate.proto.access.Authorizer;
import io.quorate.proto.access.Principal;
import io.quorate.proto.auth.Permission;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Keys;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.op.Refusals;
import io.quorate.proto.routing.RoutingTable;
import java.time.Instant;
import java.util.Set;
import java.util.function.LongFunction;

/** {@code GET /v1/history?key=K}: the versions and deletions of a key, newest first. */
public record HistoryRoute(DataPlane plane) {
  private static final Set<String> PARAMETERS = Set.of("key", "limit", "page_token");
  private static final int DEFAULT_LIMIT = 20;

  /**
   * Handles a GET or HEAD.
   *
   * @throws QuorateException if the request is invalid or not authorized
   */
  public void handle(Exchange exchange) {
    Principal caller = plane.require(exchange, Permission.DATA_READ);
    RawQuery query = exchange.query(PARAMETERS);
    byte[] key = query.bytes("key");
    if (key == null) {
      throw QuorateException.invalid("key", "the query parameter 'key' is missing");
    }
    Authorizer.requireRead(caller, Keys.check(key));
    int limit = (int) query.number("limit", 1, ReadOperation.Versions.MAX_LIMIT, DEFAULT_LIMIT);
    // The token is the revision before the previous page's last version.
    long upTo = query.number("page_token", 1, Long.MAX_VALUE, 0);
    Dispatcher dispatcher = plane.dispatcher();
    RoutingTable table = dispatcher.routing().table();
    if (!table.hasVersionReads()) {
      throw ErrorCode.UNAVAILABLE.error(
          "can't list the versions of a key until all nodes are upgraded; finish the upgrade");
    }
    int tenantId = caller.tenantId();
    int shard = table.tenant(tenantId).shardOf(key);
    long deadline = plane.deadline();
    LongFunction<ReadOperation> read =
        epoch -> new ReadOperation.Versions(tenantId, shard, epoch, upTo, limit, key);
    dispatcher
        .retryStale(
            deadline,
            () ->
                dispatcher
                    .read(tenantId, shard, read, deadline)
                    .map(result -> Refusals.expect(ReadResult.VersionPage.class, result)))
        .onComplete(page -> send(exchange, page), exchange::fail);
  }

  private void send(Exchange exchange, ReadResult.VersionPage page) {
    int bytes = (int) page.bytes() + 128 * (1 + page.versions().size());
    if (!plane.hasRoom(exchange.tenantId(), bytes)) {
      exchange.fail(DataPlane.noRoom());
      return;
    }
    plane.object(
        exchange,
        bytes,
        (out, json) -> {
          long revision = 0;
          json.writeArrayFieldStart("items");
          for (ReadResult.TimedVersion version : page.versions()) {
            revision = version.entry().modRevision();
            json.writeStartObject();
            json.writeStringField("type", version.isDeletion() ? "delete" : "put");
            json.writeNumberField("revision", revision);
            if (version.timeMs() != 0) {
              json.writeStringField("time", Instant.ofEpochMilli(version.timeMs()).toString());
            }
            if (!version.isDeletion()) {
              json.writeFieldName("record");
              out.object(version.entry(), true);
            }
            json.writeEndObject();
          }
          json.writeEndArray();
          if (page.more()) {
            json.writeStringField("next_page_token", Long.toString(revision - 1));
          }
        });
  }
}
