package io.quorate.storage.data.mvcc.mapdb;

import io.quorate.storage.data.mvcc.MvccStore.KeyVersion;
import io.quorate.storage.data.mvcc.StoreDamagedException;
import io.quorate.storage.data.mvcc.Version;
import io.quorate.storage.platform.file.UncheckedIo;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.mapdb.BTreeMap;

/**
 * The newest version of each live key, in a MapDB B-tree in a {@link RecordStore}. One thread
 * writes, any number read; a read sees each key as it was at some moment during the read.
 *
 * <p>Readers hold a reference ({@link #tryRetain}); the files are unmapped after the last release.
 * {@link TreeFiles} creates and opens trees.
 */
final class CurrentTree {
  /** Chosen for values of 256 bytes: see DESIGN.md. */
  static final int NODE_SIZE = 12;

  /** Placeholder for a large value that was not read; compared by identity. */
  static final byte[] LATER = new byte[0];

  /** Which values a scan reads; SMALL puts {@link #LATER} in the place of large ones. */
  enum Values {
    NONE,
    SMALL,
    ALL
  }

  final RecordStore records;
  final BTreeMap<byte[], byte[]> tree;
  final SeparatorErasure separators;
  private final CheckedStore store;
  private final LargeValues large;
  private final LeafBounds bounds;
  private final NodeMerger merger;

  /** The writer's last lookup; null once the tree was changed other than through it. */
  private @Nullable Lookup found;

  /** Whether that lookup can still be used to write its key. */
  private boolean isUnwritten;

  private final ReferenceCount refs = new ReferenceCount(this::unmap);

  CurrentTree(CheckedStore store, BTreeMap<byte[], byte[]> tree) {
    this.records = store.records;
    this.store = store;
    this.tree = tree;
    this.large = new LargeValues(store);
    this.merger = new NodeMerger(store, tree);
    this.bounds = new LeafBounds(store, tree.getRootRecidRecid());
    this.separators = new SeparatorErasure(store, tree.getRootRecidRecid(), merger);
  }

  boolean tryRetain() {
    records.pages.readClock();
    return refs.tryRetain();
  }

  void release() {
    refs.release();
  }

  /**
   * As {@link #get}, for the writer thread: it makes the next {@link #put} of this key cheaper.
   * Keys in ascending order, as restores and imports write them, mostly need no descent.
   */
  @Nullable Version find(byte[] key) {
    long start = found != null && found.covers(key) ? found.leaf() : root();
    Lookup leaf = new Lookup(store, key, true).from(start);
    found = leaf;
    isUnwritten = true;
    byte @Nullable [] record = leaf.record();
    return record == null ? null : resolveForWriter(key, record);
  }

  private Version resolveForWriter(byte[] key, byte[] record) {
    @Nullable Version version = resolve(key, record);
    if (version == null) {
      throw lostValue();
    }
    return version;
  }

  @Nullable Version get(byte[] key) {
    byte @Nullable [] unresolved = null;
    while (true) {
      byte @Nullable [] record =
          new Lookup(store, key, false).fromRoot(tree.getRootRecidRecid()).record();
      if (record == null) {
        return null;
      }
      @Nullable Version version = resolve(key, record);
      if (version != null) {
        return version;
      }
      // The writer changes the leaf before it frees the value.
      if (Arrays.equals(record, unresolved)) {
        throw lostValue();
      }
      unresolved = record;
    }
  }

  static StoreDamagedException lostValue() {
    return new StoreDamagedException("a leaf of the tree refers to a value that is not there");
  }

  private long root() {
    return TreeNode.root(store, tree.getRootRecidRecid());
  }

  /** Null when the version's large value was freed, because the key changed concurrently. */
  private @Nullable Version resolve(byte[] key, byte[] record) {
    Version version = VersionCodec.decode(record, false);
    return VersionCodec.isExternal(record) ? withLargeValue(key, version) : version;
  }

  private @Nullable Version withLargeValue(byte[] key, Version version) {
    byte @Nullable [] value = large.get(version.value(), key, version.modRevision());
    return value == null ? null : version.withValue(value);
  }

  /**
   * Writes or, for a tombstone, removes a key.
   *
   * @param previous the key's current version, null for none
   */
  void put(byte[] key, @Nullable Version previous, Version next) {
    byte @Nullable [] old = exchange(key, next);
    long replaced = old == null ? 0 : VersionCodec.modRevision(old);
    long expected = previous == null ? 0 : previous.modRevision();
    if (replaced != expected) {
      throw new IllegalStateException("the key is at " + replaced + ", its writer saw " + expected);
    }
    if (old != null && VersionCodec.isExternal(old)) {
      large.delete(VersionCodec.decode(old, false).value());
    }
  }

  /** As {@link SeparatorErasure#replace}, while the writer pauses. */
  void replaceSeparators(List<byte[]> bounds) {
    found = null;
    bounds.forEach(separators::replace);
  }

  /** Provides the versions of a sorted write; see {@link SortedInserter.Records}. */
  interface SortedWrites {
    @Nullable Version next(byte[] key, @Nullable Version previous, boolean isAdjacent);
  }

  /** Writes keys in ascending order; see {@link SortedInserter}. */
  void putSorted(List<byte[]> keys, SortedWrites versions) {
    found = null;
    List<byte[]> replacedValues = new ArrayList<>();
    SortedInserter.insert(
        store,
        tree.getRootRecidRecid(),
        keys,
        (key, old, isAdjacent) -> {
          Version next =
              versions.next(key, old == null ? null : resolveForWriter(key, old), isAdjacent);
          if (next == null) {
            return null;
          } else if (next.isDeleted()) {
            throw new IllegalArgumentException("a sorted write can't delete");
          }
          if (old != null && VersionCodec.isExternal(old)) {
            replacedValues.add(VersionCodec.decode(old, false).value());
          }
          return encode(large, key, next);
        });
    // A value is freed only when no leaf refers to it any more.
    replacedValues.forEach(large::delete);
  }

  /** Returns the replaced record. */
  private byte @Nullable [] exchange(byte[] key, Version next) {
    Lookup leaf = isUnwritten ? found : null;
    isUnwritten = false;
    byte @Nullable [] record = next.isDeleted() ? null : encode(large, key, next);
    if (record != null && leaf != null && leaf.isOf(key) && leaf.put(record)) {
      return leaf.record();
    }
    found = null;
    return record == null ? remove(key, leaf) : tree.put(key, record);
  }

  private byte @Nullable [] remove(byte[] key, @Nullable Lookup last) {
    Lookup leaf = last != null && last.isOf(key) ? last : new Lookup(store, key, true).from(root());
    byte @Nullable [] removed = leaf.remove() ? leaf.record() : tree.remove(key);
    if (leaf.recordCount() <= NodeMerger.MIN_RECORDS) {
      merger.mergeAround(key);
    }
    return removed;
  }

  /** Returns a version's record for a leaf, after storing its value separately if it is large. */
  static byte[] encode(LargeValues large, byte[] key, Version version) {
    if (version.value().length <= LargeValues.THRESHOLD_BYTES) {
      return VersionCodec.encode(version, false);
    }
    byte[] ids = large.put(key, version.modRevision(), version.value());
    return VersionCodec.encode(version.withValue(ids), true);
  }

  /**
   * Live keys from {@code start} on, ascending, until {@code rows} rows or {@code bytes} bytes are
   * reached. A chunk below both limits ends the range.
   */
  Chunk ascending(byte[] start, byte[] end, int rows, long bytes, Values values) {
    List<KeyVersion> found = new ArrayList<>(Math.min(rows, 128));
    LeafScan entries =
        new LeafScan(store, tree.getRootRecidRecid(), start, end, values == Values.NONE);
    long taken = 0;
    byte @Nullable [] last = null;
    while (entries.next()) {
      if (found.size() >= rows || taken >= bytes) {
        return new Chunk(found, last, entries.leaves());
      }
      last = entries.key();
      @Nullable Version version = entries.version();
      if (entries.isExternal() && values == Values.SMALL) {
        version = version.withValue(LATER);
      } else if (entries.isExternal() && values == Values.ALL) {
        version = withLargeValue(last, version);
        version = version != null ? version : get(last);
      }
      if (version != null) {
        found.add(new KeyVersion(last, version));
        taken += last.length + version.value().length;
      }
    }
    return new Chunk(found, null, entries.leaves());
  }

  /**
   * Rows in order.
   *
   * @param last the last key examined when more may follow, else null
   * @param leaves how many were read for it
   */
  record Chunk(List<KeyVersion> rows, byte @Nullable [] last, int leaves) {}

  /** A key in the range that is about {@code rows} keys before {@code end}. */
  byte[] someWayBefore(byte[] end, byte[] start, int rows) {
    return bounds.before(end, start, rows / (NODE_SIZE / 2) + 1);
  }

  /** See {@link DirectoryWalk}. */
  void verifyDirectories(IntConsumer pace) {
    DirectoryWalk.run(store, tree.getRootRecidRecid(), pace);
  }

  boolean awaitClosed(long timeoutMs) {
    return refs.awaitClosed(timeoutMs);
  }

  private void unmap() {
    UncheckedIo.run("the tree's files can't be closed", records::close);
  }
}
