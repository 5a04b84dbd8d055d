package io.quorate.gateway.batch;

import io.quorate.model.routing.RoutingTable;
import io.quorate.proto.op.Author;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.RequestId;
import io.quorate.proto.op.WriteContext;
import io.vertx.core.Future;
import org.jspecify.annotations.Nullable;

/**
 * A write's tenant and author, and its request id for the deduplication of retries.
 *
 * @param author null if the gateway writes for itself
 * @param requestId null for a write that may be resent only if it was certainly not applied
 * @param predecessor the result, as the {@link Dispatcher} has returned it, of a write that this
 *     one must not overtake
 * @param tenantEpoch if not 0, the write fails with STALE_EPOCH instead of following a move that
 *     gives the tenant's routes another epoch
 * @param isOfKeptVersions whether the write is to a shard's kept versions instead of its keys
 */
public record WriteOrigin(
    int tenantId,
    @Nullable Author author,
    @Nullable RequestId requestId,
    @Nullable Future<?> predecessor,
    long tenantEpoch,
    boolean isOfKeptVersions) {
  public WriteOrigin(int tenantId, @Nullable Author author, @Nullable RequestId requestId) {
    this(tenantId, author, requestId, null, 0, false);
  }

  public WriteOrigin after(Future<?> write) {
    return new WriteOrigin(tenantId, author, requestId, write, tenantEpoch, isOfKeptVersions);
  }

  public WriteOrigin within(long epoch) {
    return new WriteOrigin(tenantId, author, requestId, predecessor, epoch, isOfKeptVersions);
  }

  /** Needs the format level {@code AUTHORS}. */
  public WriteOrigin ofKeptVersions() {
    return new WriteOrigin(tenantId, author, requestId, predecessor, tenantEpoch, true);
  }

  /** A write without an author and a request id. */
  public static WriteOrigin of(int tenantId) {
    return new WriteOrigin(tenantId, null, null);
  }

  WriteContext context(RoutingTable table, Operation operation) {
    return isOfKeptVersions
        ? WriteContext.KEPT
        : table.change(tenantId, author).narrowedTo(operation);
  }

  Operation withRequestId(Operation operation) {
    return requestId == null ? operation : Operation.Idempotent.of(requestId, operation);
  }
}
