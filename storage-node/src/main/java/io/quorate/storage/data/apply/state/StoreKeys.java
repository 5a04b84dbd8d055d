package io.quorate.storage.data.apply.state;

import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.key.KeyPrefix;
import io.quorate.proto.op.Keys;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.MvccStore.KeyRange;
import io.quorate.storage.data.mvcc.MvccStore.KeyVersion;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Consumer;

/**
 * The layout of a group's keys: {@code tenant:u32 shard:u16 key}, big-endian, so that a shard is a
 * prefix and a tenant's shards are adjacent.
 *
 * <p>Tenant 0 holds the group's internal ("own") records. Its shard 0 has the keys of internal
 * transactions (the catalog, in group {@code meta}), shard 1 one record per shard that the group
 * owns or owned, shard 2 the deduplication table, shard 3 the expiration index, shard 4 leases,
 * shard 5 the keys that are attached to leases, shard 6 the time mark, shard 7 the {@link
 * io.quorate.storage.data.mvcc.CompactRevisions} of tenants, shard 8 their {@link TenantRevision},
 * shard 9 their {@link MoveState}, shard 10 the leases that a move has staged, shard 11 the intents
 * of transactions over several groups, shard 12 their commit records, shard 13 each tenant's {@link
 * LastCommit}, shard 14 the {@link AuthorNames}, shard 15 the {@link ErasureState}, shard 16 the
 * purges that wait for an erasure, shard 17 the fences of parallel commits, and shard 18 each
 * tenant's {@link TenantPause}.
 *
 * <p>Each shard of a tenant has a twin, whose number has the highest bit set. It holds the shard's
 * {@link KeptRow kept versions}.
 */
public final class StoreKeys {
  public static final int PREFIX_BYTES = 6;

  public static final int OWN_TENANT = 0;
  static final int OWN_KEYS = 0;
  public static final int OWNERSHIP = 1;
  public static final int REQUESTS = 2;
  public static final int EXPIRATIONS = 3;
  public static final int LEASES = 4;
  public static final int LEASE_KEYS = 5;
  static final int TIME_MARK = 6;
  public static final int TENANT_REVISIONS = 8;
  public static final int MOVES = 9;
  public static final int STAGED_LEASES = 10;
  public static final int INTENTS = 11;
  public static final int COMMIT_RECORDS = 12;
  static final int LAST_COMMITS = 13;
  static final int AUTHORS = 14;
  static final int ERASURE = 15;
  public static final int PURGES = 16;
  public static final int FENCES = 17;
  public static final int PAUSES = 18;

  /** Marks the shard of a kept version. */
  private static final int KEPT = 0x8000;

  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
  private static final VarHandle SHORT =
      MethodHandles.byteArrayViewVarHandle(short[].class, ByteOrder.BIG_ENDIAN);
  private static final byte[] NO_END = new byte[0];

  /** Deduplication records have up to 256 KiB each. */
  private static final int READ_STEP = 64;

  private StoreKeys() {}

  /** The store key of a tenant's key; with an empty key, the start of the shard. */
  public static byte[] of(int tenantId, int shard, byte[] key) {
    byte[] storeKey = new byte[PREFIX_BYTES + key.length];
    System.arraycopy(key, 0, storeKey, PREFIX_BYTES, key.length);
    return withPrefix(tenantId, shard, storeKey);
  }

  /** Fills in the first {@link #PREFIX_BYTES} of an array, and returns the array. */
  public static byte[] withPrefix(int tenantId, int shard, byte[] storeKey) {
    INT.set(storeKey, 0, tenantId);
    SHORT.set(storeKey, 4, (short) shard);
    return storeKey;
  }

  /** The prefix of all store keys of a tenant. */
  public static byte[] of(int tenantId) {
    byte[] prefix = new byte[Integer.BYTES];
    INT.set(prefix, 0, tenantId);
    return prefix;
  }

  /** The range of all store keys of a tenant. */
  public static MvccStore.KeyRange rangeOf(int tenantId) {
    return new MvccStore.KeyRange(of(tenantId), KeyPrefix.end(of(tenantId)));
  }

  /**
   * The exclusive end of a key range in a shard; the end of the shard when {@code end} is empty.
   */
  public static byte[] endOf(int tenantId, int shard, byte[] end) {
    return end.length == 0 ? KeyPrefix.end(of(tenantId, shard, NO_END)) : of(tenantId, shard, end);
  }

  public static byte[] ownKey(byte[] key) {
    return of(OWN_TENANT, OWN_KEYS, key);
  }

  /** Visits the internal records of one kind in ascending order; on the apply thread. */
  public static void forEachOwn(MvccStore store, int kind, Consumer<KeyVersion> sink) {
    forEach(store, of(OWN_TENANT, kind, NO_END), endOf(OWN_TENANT, kind, NO_END), sink);
  }

  /** Visits the live keys of a range in ascending order; on the apply thread. */
  public static void forEach(MvccStore store, byte[] first, byte[] end, Consumer<KeyVersion> sink) {
    byte[] start = first;
    List<KeyVersion> step;
    do {
      step = store.latest(start, end, READ_STEP);
      for (KeyVersion record : step) {
        sink.accept(record);
        start = Keys.successor(record.key());
      }
    } while (step.size() == READ_STEP);
  }

  /** Whether a key is internal to the group rather than a tenant's. */
  public static boolean isOwn(byte[] storeKey) {
    return tenantOf(storeKey) == OWN_TENANT;
  }

  /** Whether a key is one that clients read and write: neither internal nor a kept version. */
  public static boolean isUserKey(byte[] storeKey) {
    return !isOwn(storeKey) && !isKept(storeKey);
  }

  public static boolean isKept(byte[] storeKey) {
    return isKept(shardOf(storeKey));
  }

  /** The twin of a shard, which has its kept versions. */
  public static int keptShard(int shard) {
    return shard | KEPT;
  }

  /** Whether the shard of a store key is such a twin. */
  public static boolean isKept(int storeShard) {
    return (storeShard & KEPT) != 0;
  }

  /** The shard that the shard of a store key is routed by: itself, or the one whose twin it is. */
  public static int routedShard(int storeShard) {
    return storeShard & ~KEPT;
  }

  /** The store keys of some shards. */
  public static KeyRange keysOf(int tenantId, int firstShard, int lastShard) {
    return new KeyRange(of(tenantId, firstShard, NO_END), endOf(tenantId, lastShard, NO_END));
  }

  /** The store keys of some shards, and then those of their kept versions. */
  public static List<KeyRange> rowsOf(int tenantId, int firstShard, int lastShard) {
    return List.of(
        keysOf(tenantId, firstShard, lastShard),
        keysOf(tenantId, keptShard(firstShard), keptShard(lastShard)));
  }

  public static int tenantOf(byte[] storeKey) {
    return (int) INT.get(storeKey, 0);
  }

  public static int shardOf(byte[] storeKey) {
    return Short.toUnsignedInt((short) SHORT.get(storeKey, Integer.BYTES));
  }

  /** The key, or the prefix of the keys, of a tenant's internal records of one kind. */
  public static byte[] ownOfTenant(int kind, int tenantId) {
    return of(OWN_TENANT, kind, of(tenantId));
  }

  /** The tenant of an internal record whose key begins as {@link #ownOfTenant} does. */
  public static int subjectOf(byte[] storeKey) {
    return (int) INT.get(storeKey, PREFIX_BYTES);
  }

  /** The store key without its tenant: shard and key. */
  public static byte[] withoutTenant(byte[] storeKey) {
    return Arrays.copyOfRange(storeKey, Integer.BYTES, storeKey.length);
  }

  /** The start of the key range of all tenants. */
  public static byte[] startOfTenants() {
    return of(OWN_TENANT + 1);
  }

  /** The exclusive end of the key range of all tenants. */
  public static byte[] endOfTenants() {
    return of(-1);
  }

  /** The records of the shards that the group owns, and of the tenants that it has removed. */
  public static KeyRange ownershipRecords() {
    return new KeyRange(of(OWN_TENANT, OWNERSHIP, NO_END), endOf(OWN_TENANT, OWNERSHIP, NO_END));
  }

  /** The key of the record that marks a tenant's removal from the group. */
  public static byte[] removalKey(int tenantId) {
    return of(OWN_TENANT, OWNERSHIP, new ByteWriter(4).i32(tenantId).toByteArray());
  }

  /** The tenant whose removal from the group a record marks; empty for any other store key. */
  public static OptionalInt removedTenantOf(byte[] storeKey) {
    if (storeKey.length != PREFIX_BYTES + Integer.BYTES) {
      return OptionalInt.empty();
    }
    int tenantId = (int) INT.get(storeKey, PREFIX_BYTES);
    return Arrays.equals(storeKey, removalKey(tenantId))
        ? OptionalInt.of(tenantId)
        : OptionalInt.empty();
  }

  /** The key without the prefix. */
  public static byte[] keyOf(byte[] storeKey) {
    return Arrays.copyOfRange(storeKey, PREFIX_BYTES, storeKey.length);
  }
}
