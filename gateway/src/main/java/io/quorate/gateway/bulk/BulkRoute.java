package io.quorate.gateway.bulk;

import io.quorate.gateway.bulk.BulkExecution.Totals;
import io.quorate.gateway.data.DataPlane;
import io.quorate.gateway.data.RequestKey;
import io.quorate.gateway.http.Exchange;
import io.quorate.gateway.http.MediaTypes;
import io.quorate.gateway.quota.RateLimits;
import io.quorate.model.access.Principal;
import io.quorate.model.routing.RoutingTable;
import io.quorate.proto.auth.Permission;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.BulkFormat;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.Operation.Ingest.Mode;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** {@code /v1/bulk}: writes many keys in one request, and advises clients how to fill requests. */
public record BulkRoute(DataPlane plane) {
  private static final String IF_ABSENT = "if_absent";

  /** Larger requests are no cheaper for each key, and proxies often reject them. */
  private static final int ADVISED_BYTES = 1 << 20;

  /** Blocks of many records take further slots, so that those in flight meet their deadlines. */
  private static final int RECORDS_PER_SLOT = 40;

  private static final int MIN_RECORD_BYTES = 4;

  /**
   * Handles GET. A request of the advised size uses at most one second of the tenant's rate limits,
   * so that the tenant's other requests are not locked out for longer.
   */
  public void advise(Exchange exchange) {
    Principal caller = plane.require(exchange, Permission.DATA_WRITE);
    exchange.query(Set.of());
    RoutingTable table = plane.dispatcher().routing().table();
    RateLimits rates = plane.rateLimit().limits(caller.tenantId());
    exchange.json(
        new JsonObject()
            .put("available", table.hasIngestion())
            .put("shards", table.tenant(caller.tenantId()).shards())
            .put("records", within(rates.requestsPerSecond(), Limits.MAX_BULK_RECORDS))
            .put("bytes", within(rates.bytesPerSecond(), ADVISED_BYTES)));
  }

  private static long within(long perSecond, int most) {
    return perSecond == 0 ? most : Math.min(perSecond, most);
  }

  /**
   * Handles POST.
   *
   * @throws QuorateException if the request is rejected before its body is read
   */
  public void write(Exchange exchange) {
    Principal caller = plane.require(exchange, Permission.DATA_WRITE);
    Mode mode = exchange.query(Set.of(IF_ABSENT)).flag(IF_ABSENT) ? Mode.IF_ABSENT : Mode.OVERWRITE;
    MediaTypes.require(exchange.request(), BulkFormat.MEDIA_TYPE, "a bulk write");
    RequestKey requestKey = RequestKey.of(caller, exchange);
    RoutingTable table = plane.dispatcher().routing().table();
    if (!table.hasIngestion()) {
      throw ErrorCode.UNAVAILABLE.error(
          "some node runs a version without bulk writes; use batches until all nodes are upgraded");
    }
    int shards = table.tenant(caller.tenantId()).shards();
    plane.read(
        exchange,
        Limits.MAX_REQUEST_BYTES,
        body ->
            plane.runMany(
                exchange,
                body,
                mostSlots(body),
                permit -> {
                  BulkBody records = BulkBody.read(body, shards);
                  records.requireRights(caller);
                  plane.rateLimit().requireMore(caller.tenantId(), records.size() - 1);
                  List<BulkBody.Block> blocks = records.blocks();
                  permit.keep(slots(blocks.size(), records.size()));
                  Future<Totals> done = BulkExecution.run(plane, requestKey, mode, blocks);
                  plane.bodies().retain(caller.tenantId(), body.length, done);
                  return done.onSuccess(totals -> respond(exchange, totals));
                }));
  }

  private static int mostSlots(byte[] body) {
    int records = Math.min(Limits.MAX_BULK_RECORDS, body.length / MIN_RECORD_BYTES);
    return slots(records, records);
  }

  private static int slots(int blocks, int records) {
    return Math.max(
        Math.min(blocks, BulkExecution.MAX_BLOCKS_IN_FLIGHT), records / RECORDS_PER_SLOT);
  }

  private void respond(Exchange exchange, Totals totals) {
    int rejected = totals.rejected().values().stream().mapToInt(BitSet::cardinality).sum();
    plane.object(
        exchange,
        256 + 5 * rejected,
        (out, json) -> {
          json.writeNumberField("written", totals.written());
          json.writeNumberField("skipped", totals.skipped());
          json.writeArrayFieldStart("rejected");
          for (Map.Entry<ErrorCode, BitSet> rejection : totals.rejected().entrySet()) {
            int[] records = rejection.getValue().stream().toArray();
            json.writeStartObject();
            json.writeNumberField("status", rejection.getKey().httpStatus());
            json.writeStringField("code", rejection.getKey().code());
            json.writeFieldName("records");
            json.writeArray(records, 0, records.length);
            json.writeEndObject();
          }
          json.writeEndArray();
        });
  }
}
