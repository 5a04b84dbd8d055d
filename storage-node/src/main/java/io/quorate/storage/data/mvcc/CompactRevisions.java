package io.quorate.storage.data.mvcc;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.key.KeyPrefix;
import io.quorate.storage.data.mvcc.MvccStore.KeyRange;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The oldest readable revision of each of the {@link Keyspaces}: the group's compact revision, or
 * the keyspace's own if that is higher. Immutable.
 *
 * <p>A keyspace's own compact revision is a record of the store, so it is replicated, checksummed
 * and snapshotted like any key. A store applies such a record when it is published. The {@link
 * PurgeMark}s are records of the same kind.
 *
 * <pre>
 * key   = tenant:i32=0 kind:u16=7 keyspace:i64
 * value = revision:i64
 * </pre>
 */
public final class CompactRevisions {
  public static final CompactRevisions NONE =
      new CompactRevisions(0, new TreeMap<>(), PurgeMarks.NONE);

  /** The kind of these records among the group's own. */
  public static final int KIND = 7;

  private static final byte[] PREFIX = {0, 0, 0, 0, 0, KIND};

  private final long group;

  /** Holds only revisions above the group's, and never changes. */
  private final NavigableMap<Long, Long> own;

  private final long highest;
  private final PurgeMarks purges;

  private CompactRevisions(long group, NavigableMap<Long, Long> own, PurgeMarks purges) {
    this.purges = purges;
    this.group = group;
    this.own = own;
    this.highest = own.values().stream().reduce(group, Math::max);
  }

  /** The range of the keys of all records. */
  public static KeyRange records() {
    return new KeyRange(PREFIX.clone(), KeyPrefix.end(PREFIX));
  }

  public static byte[] recordKey(long keyspace) {
    return new ByteWriter(PREFIX.length + Long.BYTES).raw(PREFIX).i64(keyspace).finish();
  }

  public static byte[] recordValue(long revision) {
    return new ByteWriter(Long.BYTES).i64(revision).finish();
  }

  /** Decodes what {@link #recordValue} encoded. */
  public static long revisionOf(Version record) {
    return new ByteReader(record.value()).i64();
  }

  /** These revisions after a key was written; the same object unless that key is a record. */
  public CompactRevisions after(byte[] key, Version version) {
    if (key.length < PREFIX.length + Long.BYTES
        || !Arrays.equals(key, 0, PREFIX.length, PREFIX, 0, PREFIX.length)) {
      return this;
    } else if (PurgeMark.isMark(key)) {
      PurgeMarks next = purges.with(PurgeMark.read(key, version));
      return next.equals(purges) ? this : new CompactRevisions(group, own, next);
    } else if (version.isDeleted()) {
      return this;
    }
    long keyspace = new ByteReader(key, PREFIX.length, Long.BYTES).i64();
    long revision = revisionOf(version);
    if (revision <= of(keyspace)) {
      return this;
    }
    NavigableMap<Long, Long> more = new TreeMap<>(own);
    more.put(keyspace, revision);
    return new CompactRevisions(group, more, purges);
  }

  /** These revisions after the whole group was compacted; the same object if nothing rises. */
  public CompactRevisions withGroup(long revision) {
    if (revision <= group) {
      return this;
    }
    NavigableMap<Long, Long> above = new TreeMap<>(own);
    above.values().removeIf(compact -> compact <= revision);
    return new CompactRevisions(revision, above, purges);
  }

  /** The group's compact revision, below which no keyspace is readable. */
  public long group() {
    return group;
  }

  /** The revision from which on every keyspace is readable. */
  public long highest() {
    return highest;
  }

  public long of(long keyspace) {
    return own.isEmpty() ? group : own.getOrDefault(keyspace, group);
  }

  /** The revision from which on all keys of some ranges are readable. */
  public long of(List<KeyRange> ranges) {
    long revision = group;
    for (KeyRange range : ranges) {
      long first = Keyspaces.of(range.start());
      long last = Math.max(first, Keyspaces.lastBelow(range.end()));
      for (long compact : own.subMap(first, true, last, true).values()) {
        revision = Math.max(revision, compact);
      }
    }
    return revision;
  }

  public PurgeMarks purges() {
    return purges;
  }

  /**
   * Limits the revision of a purge to the part whose values may leave the files. Backups, moves and
   * the archive still read the rest. A round of erasure waits for them, and then compacts the
   * keyspace of these records.
   */
  public long erasable(long purgedUpTo) {
    return purgedUpTo == 0 ? 0 : Math.min(purgedUpTo, of(Keyspaces.ofOwn(KIND)));
  }
}
