package io.quorate.gateway.quota;

import io.quorate.gateway.fair.SharedLimit;
import io.quorate.gateway.http.BufferBudget;
import io.quorate.proto.error.ErrorCode;
import io.quorate.runtime.guard.GuardedConnection;
import io.vertx.core.http.HttpServerRequest;

/**
 * Bounds the memory of each tenant's open requests. HTTP/2 limits only the streams of one
 * connection, and each keeps its headers until the client has read the response. One per event
 * loop.
 */
public final class OpenRequests {
  /** What a tenant's streams leave for its short requests, such as the one that releases a lock. */
  private static final long HEADROOM_BYTES = 1 << 20;

  /** About the head of a request with a token, so that certificates allow no more requests. */
  private static final long LEAST_BYTES = 1_280;

  /** What a request holds, unless the limit on streams accounts for it. */
  private static final long LEAST_SHORT_BYTES = 3 << 10;

  private final BufferBudget budget;
  private final SharedLimit streams;

  /**
   * Creates the budget of one event loop.
   *
   * @param streams bounds the requests that may stay open for any time
   */
  public OpenRequests(long limitBytes, SharedLimit streams) {
    this.streams = streams;
    this.budget = new BufferBudget(limitBytes);
  }

  /**
   * Moves an authenticated request from the budget of strangers to that of its tenant.
   *
   * @param isLong whether the request may stay open for any time
   * @throws QuorateException TOO_MANY_REQUESTS
   */
  public void admit(HttpServerRequest request, int tenantId, boolean isLong) {
    BufferBudget.Share share = budget.of(tenantId);
    long bytes =
        Math.max(
            isLong ? LEAST_BYTES : LEAST_SHORT_BYTES,
            GuardedConnection.headBytes(request) + request.bytesRead());
    if (!share.hasRoom(isLong ? bytes + HEADROOM_BYTES : bytes)) {
      throw ErrorCode.TOO_MANY_REQUESTS.error(
          "the tenant has too many open requests at this gateway; close some, send smaller headers, or raise limits.buffered_bytes");
    }
    if (isLong) {
      streams.acquire(tenantId);
    }
    var _ = share.reserve(bytes);
    GuardedConnection.of(request.connection())
        .authenticated(
            request,
            () -> {
              share.release(bytes);
              if (isLong) {
                streams.release(tenantId);
              }
            });
  }
}
