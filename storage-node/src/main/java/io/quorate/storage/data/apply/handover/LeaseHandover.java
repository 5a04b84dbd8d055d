package io.quorate.storage.data.apply.handover;

import io.quorate.internal.v1.MovePage;
import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.bytes.MalformedException;
import io.quorate.proto.key.KeyPrefix;
import io.quorate.proto.op.LeaseIds;
import io.quorate.proto.op.Limits;
import io.quorate.storage.data.apply.state.LeaseRow;
import io.quorate.storage.data.apply.state.MoveState;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.apply.write.KeyWriter;
import io.quorate.storage.data.apply.write.LeaseTable;
import io.quorate.storage.data.mvcc.MvccStore;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.LongConsumer;

/**
 * Decides which leases a group has after a move. The source's leases stay apart from the target's
 * own until the move is committed. On the apply thread.
 *
 * <pre>
 * key   = tenant:i32=0 kind:u16=10 tenant:i32 revision:i64
 * value = format:u8=1 count:varint (lease:i64 ttlMs:varint expiresAtMs:varint){count}
 * </pre>
 */
public record LeaseHandover(MvccStore store, KeyWriter writer, LeaseTable leases) {
  private static final int FORMAT = 1;

  /**
   * A lease that is due this soon after a pause is extended by the pause, in which it could not be
   * renewed.
   */
  private static final long DUE_SOON_MS = 10_000;

  void stage(int tenantId, List<MovePage.Lease> page, long stampMs, long revision) {
    if (page.isEmpty()) {
      return;
    }
    ByteWriter value = new ByteWriter(20 * page.size()).u8(FORMAT);
    value.list(
        page,
        (lease, out) ->
            out.i64(lease.getLeaseId())
                .varint(lease.getTtlMs())
                .varint(stampMs + lease.getRemainingMs()));
    byte[] prefix = StoreKeys.ownOfTenant(StoreKeys.STAGED_LEASES, tenantId);
    writer.put(
        new ByteWriter(prefix.length + Long.BYTES).raw(prefix).i64(revision).finish(),
        value.toByteArray(),
        revision);
  }

  /** Deletes and returns a tenant's staged leases. */
  private SortedMap<Long, LeaseRow> takeStaged(int tenantId, long revision) {
    SortedMap<Long, LeaseRow> staged = new TreeMap<>();
    byte[] prefix = StoreKeys.ownOfTenant(StoreKeys.STAGED_LEASES, tenantId);
    StoreKeys.forEach(
        store,
        prefix,
        KeyPrefix.end(prefix),
        row -> {
          ByteReader in = new ByteReader(row.version().value());
          int format = in.u8();
          if (format != FORMAT) {
            throw new MalformedException("staged leases of format " + format);
          }
          in.list(
                  "leases",
                  in.remaining(),
                  one -> new LeaseRow(tenantId, one.i64(), one.varint(), one.varint(), false))
              .forEach(lease -> staged.put(lease.leaseId(), lease));
          in.end();
          writer.delete(row.key(), row.version(), revision);
        });
    return staged;
  }

  /** The leases after an aborted move. */
  public SortedMap<Long, LeaseRow> unchanged(int tenantId, long revision) {
    var _ = takeStaged(tenantId, revision);
    return leases.of(tenantId);
  }

  /** The source's leases after a committed move. */
  SortedMap<Long, LeaseRow> released(MoveState move, boolean hasOtherShards, long revision) {
    SortedMap<Long, LeaseRow> left = unchanged(move.tenantId(), revision);
    left.keySet()
        .removeIf(id -> LeaseIds.isOfShard(id) ? move.covers(LeaseIds.shard(id)) : !hasOtherShards);
    return left;
  }

  /**
   * The target's leases after a committed move. A tenant-wide lease that one of the two groups
   * lacks has lost its keys there, so it ends: its holder must not be able to renew it.
   */
  SortedMap<Long, LeaseRow> adopted(int tenantId, boolean hasOtherShards, long revision) {
    SortedMap<Long, LeaseRow> merged = takeStaged(tenantId, revision);
    SortedMap<Long, LeaseRow> own = leases.of(tenantId);
    own.values().removeIf(LeaseRow::isDraining);
    if (hasOtherShards) {
      merged.keySet().removeIf(id -> !LeaseIds.isOfShard(id) && !own.containsKey(id));
    }
    own.forEach((id, lease) -> {
      if (LeaseIds.isOfShard(id) || merged.containsKey(id)) {
        merged.merge(
            id, lease, BinaryOperator.maxBy(Comparator.comparingLong(LeaseRow::expiresAtMs)));
      }
    });
    forEachLeaseWithKeys(
        tenantId,
        id -> merged.putIfAbsent(id, new LeaseRow(tenantId, id, Limits.MIN_TTL_MS, 0, true)));
    return merged;
  }

  private void forEachLeaseWithKeys(int tenantId, LongConsumer sink) {
    byte[] prefix = StoreKeys.ownOfTenant(StoreKeys.LEASE_KEYS, tenantId);
    byte[] end = KeyPrefix.end(prefix);
    List<byte[]> next = store.latestKeys(prefix, end, 1);
    while (!next.isEmpty()) {
      long leaseId = new ByteReader(next.get(0), prefix.length, Long.BYTES).i64();
      sink.accept(leaseId);
      next = store.latestKeys(LeaseRow.endOfKeyRows(tenantId, leaseId), end, 1);
    }
  }

  /** Stores a tenant's leases, and lets them expire again. */
  void resume(
      int tenantId, SortedMap<Long, LeaseRow> wanted, long pauseMs, long stampMs, long revision) {
    wanted.replaceAll((id, lease) ->
        lease.isDraining() || lease.expiresAtMs() > stampMs + DUE_SOON_MS
            ? lease
            : lease.until(lease.expiresAtMs() + pauseMs));
    leases.resume(tenantId, wanted, revision);
  }
}
