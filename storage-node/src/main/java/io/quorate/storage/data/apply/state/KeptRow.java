package io.quorate.storage.data.apply.state;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.key.KeptNames;
import io.quorate.proto.key.KeyPrefix;
import io.quorate.proto.op.VersionRules;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.Version;
import org.jspecify.annotations.Nullable;

/**
 * The name of a version or deletion that a rule has kept. It is an ordinary row of the store, in
 * the twin of its key's shard, with the version's value and stamp. So snapshots, moves, backups and
 * quotas treat it like a key.
 *
 * <pre>
 * name = key ~sequence:i64 revision:varint createRevision:varint version:varint
 *        [repeats:varint] flags:u8 (1 restored, 2 expires, 4 has repeats)
 * </pre>
 *
 * The key is escaped by {@link KeptNames}. Names sort by key, and then from the newest version to
 * the oldest. The numbers are in the name, because moves and restores give the row other revisions.
 *
 * @param sequence rises with each version of the key
 * @param version 0 for a deletion
 * @param expires whether the version had a TTL or a lease
 * @param isRestored whether a restore has brought it, so that its revisions are those of another
 *     history
 * @param repeats how many of the following writes had the same value; the other numbers and the
 *     stamp are those of the first
 */
public record KeptRow(
    byte[] key,
    long sequence,
    long revision,
    long createRevision,
    long version,
    boolean expires,
    boolean isRestored,
    long repeats) {

  /** A key has at most one deletion for each version, and one before the oldest. */
  public static final int MAX_ROWS = 2 * (VersionRules.MAX_VERSIONS + 1);

  public KeptRow(
      byte[] key,
      long sequence,
      long revision,
      long createRevision,
      long version,
      boolean expires,
      boolean isRestored) {
    this(key, sequence, revision, createRevision, version, expires, isRestored, 0);
  }

  public static KeptRow of(byte[] key, long sequence, Version kept) {
    return new KeptRow(
        key,
        sequence,
        kept.visibleRevision(),
        kept.createRevision(),
        kept.version(),
        kept.expires(),
        false);
  }

  public boolean isDeletion() {
    return version == 0;
  }

  public KeptRow restored() {
    return new KeptRow(key, sequence, revision, createRevision, version, expires, true, repeats);
  }

  public KeptRow repeated() {
    return new KeptRow(
        key, sequence, revision, createRevision, version, expires, isRestored, repeats + 1);
  }

  /** Whether another version has replaced this one directly. */
  public boolean precedes(KeptRow newer) {
    return isRestored == newer.isRestored
        && createRevision == newer.createRevision
        && version + repeats + 1 == newer.version;
  }

  /**
   * Whether the numbers show that changes between this row and the next known one were not kept.
   *
   * @param newer null if this is the last row of an absent key
   */
  public boolean hasGapUntil(@Nullable KeptRow newer) {
    if (newer == null) {
      return !isDeletion() && !expires;
    } else if (newer.isDeletion() || (newer.expires && (expires || isDeletion()))) {
      // A deletion is kept together with its version, and temporary versions are not missed.
      return false;
    }
    // A restore creates each key again.
    boolean mayBeCreated = isDeletion() || expires || isRestored;
    return newer.version == 1 ? !mayBeCreated : !precedes(newer);
  }

  public byte[] name() {
    ByteWriter out =
        new ByteWriter(key.length + 48)
            .raw(KeptNames.ofKey(key))
            .i64(~sequence)
            .varint(revision)
            .varint(createRevision)
            .varint(version);
    if (repeats > 0) {
      out.varint(repeats);
    }
    return out.u8((isRestored ? 1 : 0) | (expires ? 2 : 0) | (repeats > 0 ? 4 : 0)).toByteArray();
  }

  /** Reads a name, which is a store key without its prefix. */
  public static KeptRow read(byte[] name) {
    ByteReader in = new ByteReader(name);
    int flags = name[name.length - 1];
    return new KeptRow(
        KeptNames.readKey(in),
        ~in.i64(),
        in.varint(),
        in.varint(),
        in.varint(),
        (flags & 2) != 0,
        (flags & 1) != 0,
        (flags & 4) != 0 ? in.varint() : 0);
  }

  /** The store keys of all kept versions of a key. */
  public static MvccStore.KeyRange rangeOf(int tenantId, int shard, byte[] key) {
    byte[] start = StoreKeys.of(tenantId, StoreKeys.keptShard(shard), KeptNames.ofKey(key));
    return new MvccStore.KeyRange(start, KeyPrefix.end(start));
  }
}
