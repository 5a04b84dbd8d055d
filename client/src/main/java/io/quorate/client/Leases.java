package io.quorate.client;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.time.Duration;
import java.util.List;

/**
 * Leases of the tenant that is signed in: numbers that keys are attached to and end with.
 *
 * <p>{@link #hold} gives one that keeps itself alive; the others are single calls. All calls block
 * and throw {@link QuorateException}; {@link ErrorCode#LEASE_NOT_FOUND} is what they say of a lease
 * that was never granted, was revoked, or has expired.
 */
public final class Leases {
  private final AsyncLeases async;

  Leases(AsyncLeases async) {
    this.async = async;
  }

  /** Grants a lease for keys anywhere, and keeps it alive until it is closed or lost. */
  public Lease hold(Duration ttl) {
    return Blocking.write(async.hold(ttl));
  }

  /**
   * As {@link #hold(Duration)}, for keys of one shard: cheaper, as a lock wants it.
   *
   * @param scope a key of that shard; keys with the same {tag} share one
   */
  public Lease hold(Duration ttl, byte[] scope) {
    return Blocking.write(async.hold(ttl, scope));
  }

  /** Grants a lease that ends after that time, unless it is kept alive; returns its number. */
  public long grant(Duration ttl) {
    return Blocking.write(async.grant(ttl));
  }

  /** As {@link #grant(Duration)}, for keys of the shard that this key is of. */
  public long grant(Duration ttl, byte[] scope) {
    return Blocking.write(async.grant(ttl, scope));
  }

  /**
   * Grants a lease with a number that the caller chose, 1 to 2^62 - 1.
   *
   * @throws QuorateException with {@link ErrorCode#LEASE_EXISTS} when it is taken
   */
  public long grant(Duration ttl, long leaseId) {
    return Blocking.write(async.grant(ttl, leaseId));
  }

  /** Renews a lease for its full TTL; returns that time in milliseconds. */
  public long keepAlive(long leaseId) {
    return Blocking.write(async.keepAlive(leaseId));
  }

  /** Ends a lease, and deletes its keys. */
  public void revoke(long leaseId) {
    var unused = Blocking.write(async.revoke(leaseId));
  }

  public LeaseInfo info(long leaseId) {
    return Blocking.read(async.info(leaseId));
  }

  /** With the keys that are attached to it. */
  public LeaseInfo infoWithKeys(long leaseId) {
    return Blocking.read(async.infoWithKeys(leaseId));
  }

  /** All leases of the tenant, by their numbers, without their keys. */
  public List<LeaseInfo> list() {
    return Blocking.read(async.list());
  }
}
