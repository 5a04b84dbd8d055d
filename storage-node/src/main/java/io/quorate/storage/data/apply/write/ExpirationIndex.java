package io.quorate.storage.data.apply.write;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.op.Limits;
import io.quorate.storage.data.apply.state.LeaseRow;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.MvccStore.KeyVersion;
import io.quorate.storage.data.mvcc.Version;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Secondary index of keys by expiration time and by lease, kept as rows in the store.
 *
 * <p>{@link KeyWriter} updates it with every write of a key, so that a row exists exactly while its
 * key has that expiration. The engine keeps the nodes of removed rows in its tree, and iterating
 * over them costs time. So the time of the first row is cached, and the search for the next one
 * starts there. On the apply thread.
 *
 * <p>A key that becomes due while a move or a lock keeps it from expiring is <i>parked</i>: its row
 * gets the time {@link #NEVER}, so that it does not block the rows after it.
 *
 * <pre>
 * key   = expiresAtMs:i64 tenant:i32 shard:u16 key    (of tenant 0, shard {@link StoreKeys#EXPIRATIONS})
 * value = format:u8=1
 * </pre>
 */
public final class ExpirationIndex {
  /** The value of the row that attaches a key to its lease. */
  private static final byte[] LEASE_KEY_VALUE = {1};

  /** No key expires. */
  static final long NEVER = Long.MAX_VALUE;

  private static final byte[] VALUE = {1};
  private static final byte[] NOTHING = new byte[0];
  private static final int TIME_BYTES = 8;

  private final MvccStore store;
  private final KeyWriter writer;

  /** Lower bound of the rows' times; exact unless {@link #isStale}. */
  private long firstMs;

  private boolean isStale = true;

  ExpirationIndex(MvccStore store, KeyWriter writer) {
    this.store = store;
    this.writer = writer;
  }

  /** Updates the index for a change of a tenant's key; a null version means absent. */
  void changed(byte[] storeKey, @Nullable Version before, @Nullable Version after, long revision) {
    long was = before == null ? 0 : before.expiresAtMs();
    long is = after == null ? 0 : after.expiresAtMs();
    if (was != is) {
      if (was != 0) {
        remove(storeKey, was, revision);
      }
      if (is != 0) {
        add(storeKey, is, revision);
      }
    }
    long wasOf = before == null ? 0 : before.leaseId();
    long isOf = after == null ? 0 : after.leaseId();
    if (wasOf != isOf) {
      int tenantId = StoreKeys.tenantOf(storeKey);
      byte[] place = StoreKeys.withoutTenant(storeKey);
      if (wasOf != 0) {
        writer.delete(LeaseRow.keyRow(tenantId, wasOf, place), revision);
      }
      if (isOf != 0) {
        writer.put(LeaseRow.keyRow(tenantId, isOf, place), LEASE_KEY_VALUE, revision);
      }
    }
  }

  private void add(byte[] storeKey, long atMs, long revision) {
    writer.put(row(atMs, storeKey), VALUE, revision);
    isStale &= atMs > firstMs;
    firstMs = Math.min(firstMs, atMs);
  }

  private void remove(byte[] storeKey, long atMs, long revision) {
    byte[] row = row(atMs, storeKey);
    Version indexed = writer.present(row);
    if (indexed == null) {
      writer.delete(row(NEVER, storeKey), revision);
    } else {
      writer.delete(row, indexed, revision);
      isStale |= atMs == firstMs;
    }
  }

  public void park(byte[] storeKey, long revision) {
    remove(storeKey, expiryOf(storeKey), revision);
    writer.put(row(NEVER, storeKey), VALUE, revision);
  }

  /** Lets parked keys of a tenant's owned shards expire, and returns how many. */
  public int unpark(int tenantId, int limit, long revision) {
    List<byte[]> rows =
        writer.moves().visibleRows(tenantId, row(NEVER, StoreKeys.of(tenantId)), limit);
    for (byte[] row : rows) {
      byte[] storeKey = storeKeyOf(row);
      writer.delete(row, revision);
      add(storeKey, expiryOf(storeKey), revision);
    }
    return rows.size();
  }

  /** Store keys of a tenant that are parked, or that the next expiry step would find due. */
  public List<byte[]> overdue(int tenantId, long nowMs) {
    List<byte[]> keys = due(nowMs - 1, Limits.MAX_EXPIRE_STEP);
    keys.removeIf(storeKey -> StoreKeys.tenantOf(storeKey) != tenantId);
    writer
        .moves()
        .visibleRows(tenantId, row(NEVER, StoreKeys.of(tenantId)), Limits.MAX_EXPIRE_STEP)
        .forEach(row -> keys.add(storeKeyOf(row)));
    return keys;
  }

  private long expiryOf(byte[] storeKey) {
    return Objects.requireNonNull(writer.present(storeKey), "an indexed key is absent")
        .expiresAtMs();
  }

  private static byte[] storeKeyOf(byte[] row) {
    return Arrays.copyOfRange(row, StoreKeys.PREFIX_BYTES + TIME_BYTES, row.length);
  }

  /** The next expiration time, {@link #NEVER} when there is none. */
  public long firstMs() {
    if (isStale) {
      List<KeyVersion> first = store.latest(row(firstMs, NOTHING), end(), 1);
      firstMs = first.isEmpty() ? NEVER : timeOf(first.get(0).key());
      isStale = false;
    }
    return firstMs;
  }

  /** Store keys of the first keys that expire by this time, in the order of expiration. */
  public List<byte[]> due(long upToMs, int limit) {
    List<byte[]> keys = new ArrayList<>();
    if (firstMs() <= upToMs) {
      for (KeyVersion row : store.latest(row(firstMs, NOTHING), row(upToMs + 1, NOTHING), limit)) {
        keys.add(storeKeyOf(row.key()));
      }
    }
    return keys;
  }

  private static long timeOf(byte[] row) {
    return new ByteReader(row, StoreKeys.PREFIX_BYTES, TIME_BYTES).i64();
  }

  private static byte[] row(long expiresAtMs, byte[] storeKey) {
    byte[] name =
        new ByteWriter(TIME_BYTES + storeKey.length).i64(expiresAtMs).raw(storeKey).toByteArray();
    return StoreKeys.of(StoreKeys.OWN_TENANT, StoreKeys.EXPIRATIONS, name);
  }

  private static byte[] end() {
    return StoreKeys.endOf(StoreKeys.OWN_TENANT, StoreKeys.EXPIRATIONS, NOTHING);
  }
}
