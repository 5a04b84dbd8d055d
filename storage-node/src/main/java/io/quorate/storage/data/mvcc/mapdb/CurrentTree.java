package io.quorate.storage.data.mvcc.mapdb;

import io.quorate.storage.data.mvcc.DiskWaits;
import io.quorate.storage.data.mvcc.MvccStore.KeyVersion;
import io.quorate.storage.data.mvcc.Position;
import io.quorate.storage.data.mvcc.RowView;
import io.quorate.storage.data.mvcc.StoreDamagedException;
import io.quorate.storage.data.mvcc.StoreFailedException;
import io.quorate.storage.data.mvcc.Version;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.mapdb.BTreeMap;
import org.mapdb.DB;

/**
 * The newest version of each live key, in a MapDB B-tree in one mapped file. One thread writes, any
 * number read; a read sees each key as it was at some moment during the read.
 *
 * <p>Readers hold a reference ({@link #tryRetain}); the file is unmapped after the last release.
 * {@link TreeFiles} creates and opens trees.
 */
final class CurrentTree {
  /** Chosen for values of 256 bytes: see DESIGN.md. */
  static final int NODE_SIZE = 12;

  /** Smaller files are not worth a rebuild. */
  private static final long WASTE_FLOOR_BYTES = 64L << 20;

  /**
   * So many empty leaves in one chunk of a scan are worth a rebuild, whatever the size of the file.
   */
  private static final int WORN_LEAVES = 64;

  /** Placeholder for a large value that was not read; compared by identity. */
  static final byte[] LATER = new byte[0];

  /** Which values a scan reads; SMALL puts {@link #LATER} in the place of large ones. */
  enum Values {
    NONE,
    SMALL,
    ALL
  }

  final Path file;
  final TreeVolume volume;
  final BTreeMap<byte[], byte[]> tree;
  private final DB db;
  private final CheckedStore store;

  private final LargeValues large;
  private final LeafBounds bounds;
  private final NodeMerger merger;

  /** Whether a scan has met many empty leaves, which only earlier versions have left. */
  private volatile boolean isWorn;

  /**
   * A key in an empty leaf that a scan has met. Writes merge such leaves, since a rebuild may lack
   * space or time.
   */
  private volatile byte @Nullable [] wornAt;

  /** The writer's last lookup; null once the tree was changed other than through it. */
  private @Nullable Lookup found;

  /** Whether that lookup can still be used to write its key. */
  private boolean isUnwritten;

  private final ReferenceCount refs = new ReferenceCount(this::unmap);

  CurrentTree(Path file, TreeVolume volume, DB db, BTreeMap<byte[], byte[]> tree) {
    this.file = file;
    this.volume = volume;
    this.db = db;
    this.store = (CheckedStore) db.getStore();
    this.tree = tree;
    this.large = new LargeValues(store);
    this.merger = new NodeMerger(store, tree);
    this.bounds = new LeafBounds(store, tree.getRootRecidRecid());
  }

  boolean tryRetain() {
    volume.pages.readClock();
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
    byte @Nullable [] worn = wornAt;
    if (worn != null) {
      found = null;
      wornAt = merger.mergeEmptyFrom(worn);
    }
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
        return chunk(found, last, entries);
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
    return chunk(found, null, entries);
  }

  private Chunk chunk(List<KeyVersion> rows, byte @Nullable [] last, LeafScan scan) {
    if (scan.emptyLeaves() > 0) {
      wornAt = scan.firstEmpty();
    }
    if (scan.emptyLeaves() >= WORN_LEAVES) {
      isWorn = true;
    }
    return new Chunk(rows, last, scan.leaves());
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

  /** See {@link TreeWalk}. */
  void forEach(Consumer<RowView> visitor) {
    TreeWalk.run(store, root(), visitor);
  }

  /** See {@link DirectoryWalk}. */
  void verifyDirectories(IntConsumer pace) {
    DirectoryWalk.run(store, tree.getRootRecidRecid(), pace);
  }

  /** The writer's last call before a clean close. */
  void markClosed(Position position) {
    ClosingRecord.write(db, position, store.unchecked().getFreeSize());
  }

  long fileBytes() {
    return store.unchecked().getTotalSize();
  }

  boolean awaitClosed(long timeoutMs) {
    return refs.awaitClosed(timeoutMs);
  }

  /** The bytes of the file that are in use. */
  long usedBytes() {
    return store.unchecked().getTotalSize() - store.unchecked().getFreeSize();
  }

  /** Whether the tree has many empty leaves, or more than half of a large file is free. */
  boolean isWasteful() {
    long total = store.unchecked().getTotalSize();
    return isWorn || (total > WASTE_FLOOR_BYTES && store.unchecked().getFreeSize() > total / 2);
  }

  /** Precedes a scan of all keys, which finds the empty leaves again unless writes merged them. */
  void forgetWear() {
    isWorn = false;
  }

  private void unmap() {
    // MapDB writes the checksum of its header, on this thread. A rollback ignores that checksum.
    volume.keepOverwritten(null, 0);
    DiskWaits.allow(db::close);
  }

  /** Deletes the file; it is unmapped when its last reader releases it. */
  void discard() {
    release();
    try {
      Files.deleteIfExists(file);
    } catch (IOException e) {
      throw new StoreFailedException("can't delete " + file.getFileName(), e);
    }
  }
}
