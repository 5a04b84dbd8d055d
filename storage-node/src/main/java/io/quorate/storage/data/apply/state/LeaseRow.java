package io.quorate.storage.data.apply.state;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.bytes.MalformedException;
import io.quorate.proto.key.KeyPrefix;
import io.quorate.proto.op.Keys;
import io.quorate.proto.op.LeaseKey;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.Version;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The stored form of a lease. The lease and each key attached to it have one row each:
 *
 * <pre>
 * of a lease = tenant:i32 lease:i64            (of tenant 0, shard {@link StoreKeys#LEASES})
 * its value  = format:u8=1 ttlMs:i64 expiresAtMs:i64 draining:u8
 * of a key   = tenant:i32 lease:i64 shard:u16 key     (shard {@link StoreKeys#LEASE_KEYS})
 * its value  = format:u8=1
 * </pre>
 *
 * @param expiresAtMs the group time at which the lease expires without a keep-alive
 * @param isDraining the lease was revoked or has expired, and further steps must delete its
 *     remaining keys
 */
public record LeaseRow(
    int tenantId, long leaseId, long ttlMs, long expiresAtMs, boolean isDraining) {
  private static final int FORMAT = 1;
  private static final int NAME_BYTES = 12;
  private static final int KEY_ROW_PREFIX_BYTES = StoreKeys.PREFIX_BYTES + NAME_BYTES;

  /** A copy with a new expiration time. */
  public LeaseRow until(long newExpiresAtMs) {
    return new LeaseRow(tenantId, leaseId, ttlMs, newExpiresAtMs, false);
  }

  public byte[] storeKey() {
    return storeKey(tenantId, leaseId);
  }

  public byte[] value() {
    ByteWriter out = new ByteWriter(18);
    return out.u8(FORMAT).i64(ttlMs).i64(expiresAtMs).u8(isDraining ? 1 : 0).toByteArray();
  }

  /** The store key of a tenant's lease. */
  public static byte[] storeKey(int tenantId, long leaseId) {
    return StoreKeys.of(StoreKeys.OWN_TENANT, StoreKeys.LEASES, name(tenantId, leaseId));
  }

  /** The rows of a tenant's leases, or for 0 of all tenants'. */
  public static MvccStore.KeyRange rangeOf(int tenantId) {
    return tenantId == 0
        ? StoreKeys.keysOf(StoreKeys.OWN_TENANT, StoreKeys.LEASES, StoreKeys.LEASES)
        : new MvccStore.KeyRange(storeKey(tenantId, 0), endOf(tenantId));
  }

  public static boolean isRow(byte[] storeKey) {
    return StoreKeys.isOwn(storeKey)
        && StoreKeys.shardOf(storeKey) == StoreKeys.LEASES
        && storeKey.length == KEY_ROW_PREFIX_BYTES;
  }

  /** The lease of a row. */
  public static long idOf(byte[] storeKey) {
    return new ByteReader(storeKey, storeKey.length - Long.BYTES, Long.BYTES).i64();
  }

  /** A lease as it was at a revision; null if it did not exist, or was ending. */
  public static @Nullable LeaseRow at(StateView view, int tenantId, long leaseId, long revision) {
    byte[] storeKey = storeKey(tenantId, leaseId);
    Version stored = view.get(storeKey, revision);
    LeaseRow row = stored == null ? null : read(storeKey, stored.value());
    return row == null || row.isDraining() ? null : row;
  }

  /** Whether a key can't be attached to a lease any more; false for 0, which is no lease. */
  public static boolean hasEnded(StateView view, int tenantId, long leaseId) {
    return leaseId != 0 && at(view, tenantId, leaseId, view.position().revision()) == null;
  }

  /** The exclusive end of the key range of a tenant's leases. */
  public static byte[] endOf(int tenantId) {
    byte[] tenant = new ByteWriter(4).i32(tenantId).toByteArray();
    return KeyPrefix.end(StoreKeys.of(StoreKeys.OWN_TENANT, StoreKeys.LEASES, tenant));
  }

  /**
   * Reads a record that this group wrote.
   *
   * @throws MalformedException when the record is invalid, which means that the state is corrupt
   */
  public static LeaseRow read(byte[] storeKey, byte[] value) {
    ByteReader name = new ByteReader(StoreKeys.keyOf(storeKey));
    ByteReader in = new ByteReader(value);
    int format = in.u8();
    if (format != FORMAT) {
      throw new MalformedException("a lease of format " + format);
    }
    LeaseRow row = new LeaseRow(name.i32(), name.i64(), in.i64(), in.i64(), in.flag());
    name.end();
    in.end();
    return row;
  }

  /** The row key of an attached key; with a prefix of shard and key, the start of such rows. */
  public static byte[] keyRow(int tenantId, long leaseId, byte[] shardAndKey) {
    byte[] name = name(tenantId, leaseId);
    byte[] row = Arrays.copyOf(name, NAME_BYTES + shardAndKey.length);
    System.arraycopy(shardAndKey, 0, row, NAME_BYTES, shardAndKey.length);
    return StoreKeys.of(StoreKeys.OWN_TENANT, StoreKeys.LEASE_KEYS, row);
  }

  /** The start of the range of a lease's key rows that follow {@code after}. */
  public static byte[] keyRowsAfter(int tenantId, long leaseId, LeaseKey after) {
    byte[] place = StoreKeys.of(tenantId, after.shard(), after.key());
    byte[] behind = Keys.successor(place);
    return keyRow(tenantId, leaseId, StoreKeys.withoutTenant(behind));
  }

  /** The rows of this lease's keys, without those that a move stages or deletes. */
  public List<MvccStore.KeyRange> keyRows(Ownership ownership) {
    return ownership.move(tenantId).visibleRows(keyRows(tenantId, leaseId));
  }

  public static byte[] keyRows(int tenantId, long leaseId) {
    return keyRow(tenantId, leaseId, new byte[0]);
  }

  public static byte[] endOfKeyRows(int tenantId, long leaseId) {
    return KeyPrefix.end(keyRows(tenantId, leaseId));
  }

  /** The attached key that a row refers to. */
  public static LeaseKey keyOf(byte[] keyRow) {
    int high = keyRow[KEY_ROW_PREFIX_BYTES] & 0xFF;
    int low = keyRow[KEY_ROW_PREFIX_BYTES + 1] & 0xFF;
    return new LeaseKey(
        high << 8 | low, Arrays.copyOfRange(keyRow, KEY_ROW_PREFIX_BYTES + 2, keyRow.length));
  }

  private static byte[] name(int tenantId, long leaseId) {
    return new ByteWriter(NAME_BYTES).i32(tenantId).i64(leaseId).toByteArray();
  }
}
