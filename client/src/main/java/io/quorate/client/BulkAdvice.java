package io.quorate.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.proto.key.Shards;
import io.quorate.proto.op.Limits;

/**
 * A gateway's advice on how to fill a {@link BulkWrite}. A write is cheapest if its keys are in few
 * shards, as {@link Shards#shardOf} computes them.
 *
 * @param available false while the gateway or some node runs a version without bulk writes; the
 *     other components then describe a {@link Batch}
 * @param shards the tenant's number of shards; 1 if bulk writes are not available
 * @param records the number of records for one request, which is lower under a rate limit
 * @param bytes the size of one request, which is lower under a rate limit
 */
public record BulkAdvice(boolean available, int shards, int records, int bytes) {
  /** The advice to use batches. */
  public static final BulkAdvice UNAVAILABLE =
      new BulkAdvice(false, 1, Limits.MAX_BATCH_OPERATIONS, 1 << 20);

  static BulkAdvice read(byte[] body) {
    JsonNode json = Json.object(body);
    if (!json.path("available").asBoolean()) {
      return UNAVAILABLE;
    }
    int shards = json.path("shards").asInt();
    int records = Math.min(json.path("records").asInt(), Limits.MAX_BULK_RECORDS);
    int bytes = Math.min(json.path("bytes").asInt(), Limits.MAX_REQUEST_BYTES / 2);
    if (Integer.bitCount(shards) != 1
        || shards > Shards.MAX_SHARDS
        || Math.min(shards, Math.min(records, bytes)) < 1) {
      throw Json.unreadable(new MalformedJsonException("a number is out of range"));
    }
    return new BulkAdvice(true, shards, records, bytes);
  }
}
