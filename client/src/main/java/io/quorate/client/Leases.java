package io.quorate.client;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.time.Duration;
import java.util.List;

/**
 * The lease API of the signed-in tenant. Keys that are attached to a lease are deleted when it
 * expires or is revoked.
 *
 * <p>{@link #hold} returns a lease that is renewed automatically; with the other methods, the
 * caller renews it. All calls block and throw {@link QuorateException}. {@link
 * ErrorCode#LEASE_NOT_FOUND} means that the lease was never granted, was revoked, or has expired.
 */
public final class Leases {
  private final AsyncLeases async;

  Leases(AsyncLeases async) {
    this.async = async;
  }

  /** Grants a lease for keys of any shard, and renews it until it is closed or lost. */
  public Lease hold(Duration ttl) {
    return Blocking.write(async.hold(ttl));
  }

  /**
   * As {@link #hold(Duration)}, but only for keys of one shard. Such a lease is cheaper; locks use
   * one.
   *
   * @param scope any key of that shard; keys with the same {@code {tag}} share a shard
   */
  public Lease hold(Duration ttl, byte[] scope) {
    return Blocking.write(async.hold(ttl, scope));
  }

  /** Grants a lease that expires after its TTL unless it is renewed; returns its id. */
  public long grant(Duration ttl) {
    return Blocking.write(async.grant(ttl));
  }

  /** As {@link #grant(Duration)}, but only for keys in the shard of the key {@code scope}. */
  public long grant(Duration ttl, byte[] scope) {
    return Blocking.write(async.grant(ttl, scope));
  }

  /**
   * Grants a lease with an id that the caller chooses, from 1 to 2^62 - 1.
   *
   * @throws QuorateException with {@link ErrorCode#LEASE_EXISTS} if the id is in use
   */
  public long grant(Duration ttl, long leaseId) {
    return Blocking.write(async.grant(ttl, leaseId));
  }

  /** Renews a lease for its full TTL; returns the TTL in milliseconds. */
  public long keepAlive(long leaseId) {
    return Blocking.write(async.keepAlive(leaseId));
  }

  /** Revokes a lease and deletes its keys. */
  public void revoke(long leaseId) {
    var _ = Blocking.write(async.revoke(leaseId));
  }

  public LeaseInfo info(long leaseId) {
    return Blocking.read(async.info(leaseId));
  }

  /** Describes a lease, including its attached keys. */
  public LeaseInfo infoWithKeys(long leaseId) {
    return Blocking.read(async.infoWithKeys(leaseId));
  }

  /** Lists the tenant's leases in id order, without their keys. */
  public List<LeaseInfo> list() {
    return Blocking.read(async.list());
  }
}
