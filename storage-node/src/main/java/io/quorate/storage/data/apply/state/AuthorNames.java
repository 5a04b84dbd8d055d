package io.quorate.storage.data.apply.state;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.op.Author;
import io.quorate.proto.op.Modification;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.Stamp;
import io.quorate.storage.data.mvcc.Version;
import org.jspecify.annotations.Nullable;

/**
 * Finds the authors of a store's versions by their ids. A group numbers the authors of each tenant
 * from 1. Their rows stay until the tenant is removed, so they outlast users and API keys.
 * Thread-safe.
 *
 * <pre>
 * by id   = tenant:i32=0 kind:u16=14 tenant:i32 0 ~id:i32   value = author
 * by name = tenant:i32=0 kind:u16=14 tenant:i32 1 author    value = id:varint
 * </pre>
 */
public final class AuthorNames {
  private static final int BY_ID = 0;
  private static final int BY_NAME = 1;
  private static final int CACHED = 1_024;

  private final MvccStore store;

  /** A direct-mapped cache. Its entries are immutable and never outdated, so races are harmless. */
  private final @Nullable Known[] cache = new Known[CACHED];

  private record Known(int tenantId, int id, Author author) {}

  AuthorNames(MvccStore store) {
    this.store = store;
  }

  /** The prefix of all rows of a tenant's authors. */
  public static byte[] rowsOf(int tenantId) {
    return StoreKeys.ownOfTenant(StoreKeys.AUTHORS, tenantId);
  }

  /** The prefix of a tenant's rows by id. The highest id comes first. */
  public static byte[] idsOf(int tenantId) {
    return row(tenantId, BY_ID).toByteArray();
  }

  public static byte[] keyOf(int tenantId, int id) {
    return row(tenantId, BY_ID).i32(~id).toByteArray();
  }

  public static byte[] keyOf(int tenantId, Author author) {
    return author.write(row(tenantId, BY_NAME)).toByteArray();
  }

  /** The id in the key of a row by id. */
  public static int idOf(byte[] storeKey) {
    return ~new ByteReader(storeKey, storeKey.length - Integer.BYTES, Integer.BYTES).i32();
  }

  private static ByteWriter row(int tenantId, int kind) {
    return new ByteWriter(64).raw(rowsOf(tenantId)).u8(kind);
  }

  /**
   * The time and the author of a version; null if it has no stamp.
   *
   * @param revision readable, and not before the version was written
   */
  @Nullable Modification of(int tenantId, Stamp stamp, long revision) {
    if (!stamp.isKnown()) {
      return null;
    }
    return new Modification(
        stamp.timeMs(), stamp.authorId() == 0 ? null : find(tenantId, stamp.authorId(), revision));
  }

  /** Returns null only if the tenant was removed at that revision. */
  private @Nullable Author find(int tenantId, int id, long revision) {
    int slot = Math.floorMod(31 * tenantId + id, CACHED);
    Known known = cache[slot];
    if (known != null && known.tenantId() == tenantId && known.id() == id) {
      return known.author();
    }
    Version row = store.get(keyOf(tenantId, id), revision);
    if (row == null) {
      return null;
    }
    Author author = Author.read(new ByteReader(row.value()));
    cache[slot] = new Known(tenantId, id, author);
    return author;
  }
}
