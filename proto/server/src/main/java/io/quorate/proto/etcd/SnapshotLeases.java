package io.quorate.proto.etcd;

import io.quorate.etcd.v3.StoredLease;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.LeaseState;
import io.quorate.proto.op.Limits;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.TreeMap;

/**
 * The leases of a snapshot. etcd has no keys with a TTL of their own, so those that expire at about
 * the same time share a new lease. Not thread-safe.
 */
public final class SnapshotLeases {
  /** A TTL is rounded up to this many binary digits of seconds, which adds less than 1 %. */
  private static final int TTL_DIGITS = 8;

  /** No fewer than the rounded TTLs of up to 2^32 seconds. */
  private static final int MAX_TTL_LEASES = 32 << (TTL_DIGITS - 1);

  /** All ids from here on have the same length as varints, and an import can keep them. */
  static final long FIRST_TTL_LEASE = 1L << 61;

  private record Times(int ttlSeconds, int remainingSeconds) {}

  private final TreeMap<Long, Times> leases = new TreeMap<>();
  private final Map<Integer, Long> byTtl = new HashMap<>();
  private final Times unknown;
  private long nextTtlLease = FIRST_TTL_LEASE;
  private long ttlKeys;

  /**
   * Creates an empty set.
   *
   * @param unknownSeconds the TTL of a lease that a key has, and that was not added
   */
  SnapshotLeases(int unknownSeconds) {
    unknown = new Times(unknownSeconds, 0);
  }

  /**
   * Unless etcd runs with lease checkpoints, each renewal resets a restored lease to its stored
   * remaining time, but reports the whole TTL. A lease with less than half of its TTL left would
   * then expire between renewals. So the remaining time becomes the TTL of such a lease.
   */
  void add(LeaseState lease) {
    int ttl = seconds(lease.ttlMs());
    int remaining = Math.min(ttl, seconds(lease.remainingMs()));
    leases.put(
        lease.leaseId(),
        2L * remaining > ttl ? new Times(ttl, remaining) : new Times(remaining, 0));
  }

  /** Whether an id is one of those that every snapshot gives to the leases for keys with a TTL. */
  public static boolean isOfTtl(long leaseId) {
    return leaseId >= FIRST_TTL_LEASE
        && leaseId - FIRST_TTL_LEASE <= (long) MAX_TTL_LEASES + Limits.MAX_LEASES;
  }

  private static int seconds(long ms) {
    return (int) Math.min(1 << 30, Math.max(1, (ms + 999) / 1_000));
  }

  /** Notes a key's expiry. All keys are noted before the first call of {@link #leaseOf}. */
  void note(Entry.End end) {
    if (end.leaseId() != 0) {
      leases.putIfAbsent(end.leaseId(), unknown);
    } else if (end.hasTtl()) {
      ttlKeys++;
    }
  }

  /** The most leases that the file will have. */
  long maxCount() {
    return leases.size() + Math.min(ttlKeys, MAX_TTL_LEASES);
  }

  /** A key's lease in the file; 0 for none. A key with both a lease and a TTL keeps the lease. */
  long leaseOf(Entry.End end) {
    if (end.leaseId() != 0 || !end.hasTtl()) {
      return end.leaseId();
    }
    int seconds = seconds(end.expiresInMs());
    int unit = Math.max(1, Integer.highestOneBit(seconds) >> (TTL_DIGITS - 1));
    return byTtl.computeIfAbsent((seconds + unit - 1) / unit * unit, this::grant);
  }

  private long grant(int seconds) {
    while (leases.containsKey(nextTtlLease)) {
      nextTtlLease++;
    }
    leases.put(nextTtlLease, new Times(seconds, 0));
    return nextTtlLease;
  }

  /** The records, by id. */
  Iterator<StoredLease> records() {
    return leases.entrySet().stream()
        .map(lease ->
            StoredLease.newBuilder()
                .setID(lease.getKey())
                .setTTL(lease.getValue().ttlSeconds())
                .setRemainingTTL(lease.getValue().remainingSeconds())
                .build())
        .iterator();
  }
}
