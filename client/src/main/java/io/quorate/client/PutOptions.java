package io.quorate.client;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Lifetime;
import java.time.Duration;

/**
 * The options of a put: its condition, TTL and lease.
 *
 * <pre>{@code
 * kv.put(key, value, PutOptions.DEFAULT.endsAfter(Duration.ofMinutes(5)).when(Condition.ABSENT));
 * }</pre>
 *
 * @param condition the precondition on the key
 * @param lifetime the key's TTL and lease; by default the key never expires
 */
public record PutOptions(Condition condition, Lifetime lifetime) {
  public static final PutOptions DEFAULT = new PutOptions(Condition.ALWAYS, Lifetime.FOREVER);

  /** Returns options that write only if the condition holds. */
  public PutOptions when(Condition newCondition) {
    return new PutOptions(newCondition, lifetime);
  }

  /**
   * Returns options with a TTL, from 1 second to 10 years. The key never expires early.
   *
   * @throws QuorateException TTL_INVALID if the TTL is out of range
   */
  public PutOptions endsAfter(Duration ttl) {
    long ttlMs = Lifetime.checkTtl(ttl.toMillis());
    return new PutOptions(condition, new Lifetime(ttlMs, lifetime.leaseId()));
  }

  /**
   * Returns options that attach the key to a lease. The key is deleted when the lease expires or is
   * revoked, or when its own TTL expires, whichever comes first.
   *
   * @throws QuorateException LEASE_NOT_FOUND if the id is not positive
   */
  public PutOptions endsWith(long leaseId) {
    if (leaseId <= 0) {
      throw ErrorCode.LEASE_NOT_FOUND.error("there is no lease " + leaseId);
    }
    return new PutOptions(condition, new Lifetime(lifetime.ttlMs(), leaseId));
  }

  /** As {@link #endsWith(long)}. */
  public PutOptions endsWith(Lease lease) {
    return endsWith(lease.id());
  }

  /** The URL query; empty without a TTL or lease. */
  String query() {
    String ttl = lifetime.ttlMs() == 0 ? "" : "&ttl=" + lifetime.ttlMs() + "ms";
    String lease = lifetime.leaseId() == 0 ? "" : "&lease=" + lifetime.leaseId();
    String both = ttl + lease;
    return both.isEmpty() ? "" : "?" + both.substring(1);
  }
}
