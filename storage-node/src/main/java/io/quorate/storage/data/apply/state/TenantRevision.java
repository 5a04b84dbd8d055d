package io.quorate.storage.data.apply.state;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.op.Limits;
import io.quorate.storage.data.mvcc.Keyspaces;
import io.quorate.storage.data.mvcc.Version;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a group records of one tenant's revisions. A tenant has this record once it was compacted or
 * is tracked. Its older versions say what the tenant's last change was at an earlier revision.
 *
 * <pre>
 * key   = tenant:i32=0 kind:u16=8 tenant:i32
 * value = format:u8=1 lastChange:varint compactRevision:varint emptyAt:varint
 *         hasKeys:u8 count:varint key:bytes{count}
 *       | format:u8=2, the same, and erasedRevision:varint     (if it is below compactRevision)
 * </pre>
 *
 * @param lastChange the revision of the tenant's last change; 0 if the tenant is not tracked
 * @param compactRevision watches and reads through etcd's API are rejected below this revision
 * @param erasedRevision all the tenant's reads and watches below it are rejected; at most
 *     compactRevision
 * @param emptyAt the revision at which tracking began, if the tenant had no keys then; else 0
 * @param keys the keys of the last change; null if they were too many. They let a watch start at
 *     that change after its history is compacted.
 */
public record TenantRevision(
    long lastChange,
    long compactRevision,
    long erasedRevision,
    long emptyAt,
    @Nullable List<byte[]> keys) {
  public static final long KEYSPACE = Keyspaces.ofOwn(StoreKeys.TENANT_REVISIONS);
  public static final TenantRevision NONE = new TenantRevision(0, 0, 0, 0, null);

  /** The most bytes of keys that a record holds. */
  public static final int MAX_KEYS_BYTES = Limits.MAX_KEY_BYTES;

  private static final int FORMAT = 1;
  private static final int WITH_ERASED = 2;

  public boolean isTracked() {
    return lastChange != 0;
  }

  /** The revision that stands for the tenant's current state. */
  public long current(long groupRevision) {
    return isTracked() ? lastChange : groupRevision;
  }

  public TenantRevision withCompactRevision(long other) {
    return other == compactRevision
        ? this
        : new TenantRevision(lastChange, other, other, emptyAt, keys);
  }

  /** The record after a change, with the same compactions. */
  public TenantRevision changedAt(long revision, long emptyAt, @Nullable List<byte[]> changedKeys) {
    return new TenantRevision(revision, compactRevision, erasedRevision, emptyAt, changedKeys);
  }

  /** The tenant's record as of a revision. */
  public static TenantRevision at(StateView view, int tenantId, long revision) {
    Version stored = view.get(storeKey(tenantId), revision);
    return stored == null ? NONE : read(stored.value());
  }

  public static byte[] storeKey(int tenantId) {
    return StoreKeys.of(StoreKeys.OWN_TENANT, StoreKeys.TENANT_REVISIONS, StoreKeys.of(tenantId));
  }

  public byte[] value() {
    boolean hasErased = erasedRevision != compactRevision;
    ByteWriter out =
        new ByteWriter(128)
            .u8(hasErased ? WITH_ERASED : FORMAT)
            .varint(lastChange)
            .varint(compactRevision);
    out.varint(emptyAt).u8(keys == null ? 0 : 1);
    out.list(keys == null ? List.of() : keys, (key, all) -> all.bytes(key));
    return (hasErased ? out.varint(erasedRevision) : out).toByteArray();
  }

  public static TenantRevision read(byte[] value) {
    ByteReader in = new ByteReader(value);
    int format = in.u8();
    if (format != FORMAT && format != WITH_ERASED) {
      throw new IllegalStateException("a tenant's revision record of format " + format);
    }
    long lastChange = in.varint();
    long compactRevision = in.varint();
    long emptyAt = in.varint();
    boolean hasKeys = in.flag();
    List<byte[]> keys = in.list("keys", MAX_KEYS_BYTES, key -> key.bytes("key", MAX_KEYS_BYTES));
    long erasedRevision = format == WITH_ERASED ? in.varint() : compactRevision;
    in.end();
    return new TenantRevision(
        lastChange, compactRevision, erasedRevision, emptyAt, hasKeys ? keys : null);
  }
}
