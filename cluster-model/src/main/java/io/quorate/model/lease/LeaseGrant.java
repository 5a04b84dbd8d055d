package io.quorate.model.lease;

import io.quorate.proto.key.Shards;
import io.quorate.proto.op.LeaseIds;
import io.quorate.proto.op.RequestId;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A request for a new lease.
 *
 * @param chosenId 0 when the server is to choose
 * @param scope a key whose shard the lease is restricted to; null for all shards
 */
public record LeaseGrant(long ttlMs, long chosenId, byte @Nullable [] scope) {
  /**
   * Returns the id of the new lease. A generated id derives from the request id if there is one,
   * because deduplication requires that a retry is an identical operation.
   *
   * @param shards the tenant's number of shards, which only a lease with a scope needs
   */
  public long leaseId(@Nullable RequestId requestId, LongSupplier random, IntSupplier shards) {
    if (chosenId != 0) {
      return LeaseIds.checkChosen(chosenId);
    }
    long number = requestId == null ? random.getAsLong() : requestId.low();
    return scope == null
        ? LeaseIds.anywhere(number)
        : LeaseIds.ofShard(Shards.shardOf(scope, shards.getAsInt()), number);
  }
}
