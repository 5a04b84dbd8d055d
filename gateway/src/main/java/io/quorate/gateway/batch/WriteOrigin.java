package io.quorate.gateway.batch;

import io.quorate.proto.op.Operation;
import io.quorate.proto.op.RequestId;
import org.jspecify.annotations.Nullable;

/**
 * A write's tenant, and its request id for the deduplication of retries.
 *
 * @param requestId null for a write that may be resent only if it was certainly not applied
 */
public record WriteOrigin(int tenantId, @Nullable RequestId requestId) {

  /** A write without a request id. */
  public static WriteOrigin of(int tenantId) {
    return new WriteOrigin(tenantId, null);
  }

  Operation withRequestId(Operation operation) {
    return requestId == null ? operation : Operation.Idempotent.of(requestId, operation);
  }
}
