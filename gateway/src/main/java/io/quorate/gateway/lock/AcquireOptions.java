package io.quorate.gateway.lock;

import static io.quorate.proto.error.QuorateException.invalid;

import io.quorate.gateway.catalog.RequestOrigin;
import io.quorate.gateway.data.RequestKey;
import io.quorate.gateway.http.Exchange;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.queue.QueueName;

/**
 * How a lock is acquired: under which lease, with which value, and for how long to wait.
 *
 * @param requestKey idempotency key, so that a retry gets the same implicitly granted lease
 * @param address the caller's, which a lock shows
 * @param value what a candidate proclaims; empty for a lock
 * @param leaseId the caller's lease; 0 to grant one implicitly for this call
 * @param ttlMs TTL of the implicitly granted lease
 * @param waitMs 0 to acquire at once or fail (try-lock)
 * @param keep whether the entry stays queued when the call ends without acquiring; requires the
 *     caller's own lease, under which it retries
 */
record AcquireOptions(
    RequestKey requestKey,
    QueueName name,
    String address,
    byte[] value,
    long leaseId,
    long ttlMs,
    long waitMs,
    boolean keep) {

  /**
   * Validates the options that a user gave.
   *
   * @throws QuorateException INVALID_ARGUMENT
   */
  AcquireOptions {
    if ((leaseId == 0) == (ttlMs == 0)) {
      throw invalid("give either a lease or a ttl");
    }
    if (keep && leaseId == 0) {
      throw invalid("keep requires a lease: with a ttl, the place in the queue ends with the call");
    }
  }

  AcquireOptions withValue(byte[] proclaimed) {
    return new AcquireOptions(requestKey, name, address, proclaimed, leaseId, ttlMs, waitMs, keep);
  }

  /** The address of a request's client, or of its proxy; empty if it has none. */
  static String addressOf(Exchange exchange) {
    return RequestOrigin.of(exchange.request(), "").address();
  }

  boolean isLock() {
    return name.kind() == QueueName.Kind.LOCK;
  }

  int tenantId() {
    return requestKey.tenantId();
  }

  /** Whether the lease is granted implicitly for this call, rather than given by the caller. */
  boolean isOwnLease() {
    return leaseId == 0;
  }
}
