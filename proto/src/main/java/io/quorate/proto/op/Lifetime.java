package io.quorate.proto.op;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;

/**
 * When a key written by a put expires: after a TTL, with a lease, with whichever comes first, or
 * never. It is part of the put: a put without one makes the key permanent.
 *
 * @param ttlMs counted from the put, in the group's time; 0 for no TTL
 * @param leaseId the lease that the key is attached to; 0 for none
 */
public record Lifetime(long ttlMs, long leaseId) {
  public static final Lifetime FOREVER = new Lifetime(0, 0);

  public Lifetime {
    if (ttlMs < 0 || leaseId < 0) {
      throw new IllegalArgumentException("a lifetime of " + ttlMs + " ms, lease " + leaseId);
    }
  }

  public static Lifetime ofTtl(long ttlMs) {
    return new Lifetime(ttlMs, 0);
  }

  public static Lifetime ofLease(long leaseId) {
    return new Lifetime(0, leaseId);
  }

  public boolean isForever() {
    return ttlMs == 0 && leaseId == 0;
  }

  /** Whether the TTL is absent or within the limits. The lease is checked by its group. */
  public boolean hasValidTtl() {
    return ttlMs == 0 || isValidTtl(ttlMs);
  }

  /**
   * Validates and returns a user-supplied TTL.
   *
   * @throws QuorateException TTL_INVALID
   */
  public static long checkTtl(long ttlMs) {
    if (!isValidTtl(ttlMs)) {
      throw ErrorCode.TTL_INVALID.error(
          "the time to live must be from 1 second to 10 years (3650d)");
    }
    return ttlMs;
  }

  public static boolean isValidTtl(long ttlMs) {
    return ttlMs >= Limits.MIN_TTL_MS && ttlMs <= Limits.MAX_TTL_MS;
  }
}
