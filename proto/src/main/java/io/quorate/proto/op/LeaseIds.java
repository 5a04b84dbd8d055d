package io.quorate.proto.op;

import io.quorate.proto.error.QuorateException;
import io.quorate.proto.key.Shards;

/**
 * The layout of lease ids. An id below 2^62 is a tenant-wide lease: it exists in all groups of its
 * tenant, any key can be attached to it, and users may choose the id. Any other id is a
 * shard-scoped lease, with the shard in the low bits. It exists only in that shard's group and
 * accepts only that shard's keys, which makes it as cheap as a put.
 *
 * <pre>
 * id = 0 random:62 | 1 random:48 shard:14        (63 bits)
 * </pre>
 */
public final class LeaseIds {
  private static final long SCOPED = 1L << 62;
  private static final long SHARD_MASK = Shards.MAX_SHARDS - 1;

  private LeaseIds() {}

  /** The id of a tenant-wide lease. */
  public static long anywhere(long random) {
    long id = random & (SCOPED - 1);
    return id == 0 ? 1 : id;
  }

  /**
   * The lease that an id names in a request of etcd's API. etcd issues ids of 63 bits, and a
   * migration drops the highest. Such a tenant has one shard, so an id of another shard can only be
   * one that a client has kept from etcd.
   */
  public static long ofEtcd(long leaseId) {
    return takes(leaseId, 0) ? leaseId : anywhere(leaseId);
  }

  /** The id of a shard-scoped lease. */
  public static long ofShard(int shard, long random) {
    return SCOPED | (random & (SCOPED - 1) & ~SHARD_MASK) | shard;
  }

  /** A valid id that stands for no lease. Renewing it only looks up a deduplication record. */
  public static long none(int shard) {
    return ofShard(shard, 0);
  }

  public static boolean isOfShard(long leaseId) {
    return leaseId >= SCOPED;
  }

  public static int shard(long leaseId) {
    return (int) (leaseId & SHARD_MASK);
  }

  /** Whether a key of the shard can be attached to the lease. */
  public static boolean takes(long leaseId, int shard) {
    return !isOfShard(leaseId) || shard(leaseId) == shard;
  }

  /**
   * Validates and returns a user-chosen id for a new lease.
   *
   * @throws QuorateException INVALID_ARGUMENT
   */
  public static long checkChosen(long leaseId) {
    if (leaseId < 1 || isOfShard(leaseId)) {
      throw QuorateException.invalid(
          "invalid lease id: it must be from 1 to 4611686018427387903 (2^62 - 1)");
    }
    return leaseId;
  }
}
