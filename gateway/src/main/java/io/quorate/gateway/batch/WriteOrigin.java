package io.quorate.gateway.batch;

import io.quorate.proto.op.Operation;
import io.quorate.proto.op.RequestId;
import io.vertx.core.Future;
import org.jspecify.annotations.Nullable;

/**
 * A write's tenant, and its request id for the deduplication of retries.
 *
 * @param requestId null for a write that may be resent only if it was certainly not applied
 * @param predecessor the result, as the {@link Dispatcher} has returned it, of a write that this
 *     one must not overtake
 * @param tenantEpoch if not 0, the write fails with STALE_EPOCH instead of following a move that
 *     gives the tenant's routes another epoch
 */
public record WriteOrigin(
    int tenantId,
    @Nullable RequestId requestId,
    @Nullable Future<?> predecessor,
    long tenantEpoch) {
  public WriteOrigin(int tenantId, @Nullable RequestId requestId) {
    this(tenantId, requestId, null, 0);
  }

  public WriteOrigin after(Future<?> write) {
    return new WriteOrigin(tenantId, requestId, write, tenantEpoch);
  }

  public WriteOrigin within(long epoch) {
    return new WriteOrigin(tenantId, requestId, predecessor, epoch);
  }

  /** A write without a request id. */
  public static WriteOrigin of(int tenantId) {
    return new WriteOrigin(tenantId, null);
  }

  Operation withRequestId(Operation operation) {
    return requestId == null ? operation : Operation.Idempotent.of(requestId, operation);
  }
}
