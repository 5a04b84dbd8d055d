package io.quorate.storage.mvcc.mapdb;

import io.quorate.storage.mvcc.Version;
import io.quorate.storage.mvcc.mapdb.RecordOrder.Slice;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A segment of the history: the versions superseded during one range of revisions, in one file that
 * is dropped as a whole.
 *
 * <p>Each version is stored with the revision that superseded it, and is valid from its modRevision
 * up to that revision, exclusive. If the next version's modRevision differs from that revision, the
 * key was deleted then; so deletions need no tombstones. A creation is a record whose two revisions
 * are equal, so it is valid at no revision.
 *
 * <p>The index takes four bytes per record, three times that during a merge, and holds no keys:
 * they are compared in the mapped file. It is a {@link GrowingIndex} of a few arrays while the file
 * is written, and a single array once sealed; {@link #MAX_RECORDS} bounds both. One thread writes,
 * any number read, each holding a reference.
 */
final class Generation {
  static final int MAX_RECORDS = 8_192;

  final HistoryLog log;
  private final RecordOrder order;
  private final ReferenceCount refs;

  /**
   * At least one of the two indexes is set, and either holds all records; read {@code sorted}
   * first.
   */
  private volatile int @Nullable [] sorted;

  private volatile @Nullable GrowingIndex growing;

  /** The records in append order, until {@link #forgetArrivals}. */
  private final Arrivals arrivals;

  private int records;

  /** Bounds of the superseding revisions of all records. */
  private volatile long minSupersededBy = Long.MAX_VALUE;

  private volatile long maxSupersededBy = Long.MIN_VALUE;

  /** Set before the last release when the file must not be deleted. */
  private volatile boolean keepFile;

  private Generation(HistoryLog log) {
    this.log = log;
    this.order = new RecordOrder(log);
    this.arrivals = new Arrivals(log);
    this.refs = new ReferenceCount(this::closeFile);
  }

  static Generation create(Path file, int firstRecordBytes) throws IOException {
    Generation fresh = new Generation(HistoryLog.create(file, firstRecordBytes));
    fresh.growing = new GrowingIndex(fresh.log);
    return fresh;
  }

  static Generation openVerified(Path file) throws IOException {
    Generation old = new Generation(HistoryLog.openVerified(file));
    int[] offsets = old.log.offsets();
    for (int offset : offsets) {
      old.widen(old.log.supersededBy(offset));
    }
    old.records = offsets.length;
    old.sorted = offsets;
    old.arrivals.clear();
    return old;
  }

  private void widen(long supersededBy) {
    minSupersededBy = Math.min(minSupersededBy, supersededBy);
    maxSupersededBy = Math.max(maxSupersededBy, supersededBy);
  }

  boolean fits(int recordBytes) {
    return sorted == null && records < MAX_RECORDS && log.fits(recordBytes, MAX_RECORDS);
  }

  /** Adds a record: see {@link HistoryLog#append}. */
  void add(byte[] key, long supersededBy, @Nullable Version version) throws IOException {
    @Nullable GrowingIndex index = growing;
    if (index == null) {
      throw new IllegalStateException("sealed");
    }
    int offset = log.append(key, supersededBy, version);
    widen(supersededBy);
    index.add(offset);
    arrivals.add(offset, supersededBy);
    records++;
  }

  /**
   * Ends writing and merges the index into one array, on disk and in memory. The append order is
   * kept until {@link #forgetArrivals}.
   */
  void seal() throws IOException {
    @Nullable GrowingIndex index = growing;
    if (index == null) {
      return;
    }
    int[] offsets = index.seal();
    log.seal(offsets);
    sorted = offsets;
    growing = null;
  }

  /** Frees the append order; only lagging watchers still read here, and they scan all records. */
  void forgetArrivals() {
    arrivals.clear();
  }

  boolean tryRetain() {
    return refs.tryRetain();
  }

  /** The last release deletes the file, unless {@link #close} has kept it. */
  void release() {
    refs.release();
  }

  long minSupersededBy() {
    return minSupersededBy;
  }

  long maxSupersededBy() {
    return maxSupersededBy;
  }

  int usedBytes() {
    return log.usedBytes();
  }

  Path file() {
    return log.file;
  }

  /** The offset of the key's record that was superseded first after a revision, or -1. */
  int find(byte[] key, long revision) {
    int @Nullable [] offsets = sorted;
    if (offsets != null) {
      return order.find(offsets, key, revision);
    }
    @Nullable GrowingIndex index = growing;
    return index == null ? find(key, revision) : index.find(key, revision);
  }

  /** Unordered record offsets that include all records superseded after a revision. */
  int[] supersededAfter(long revision) {
    int @Nullable [] recent = arrivals.after(revision);
    if (recent != null) {
      return recent;
    }
    int @Nullable [] offsets = sorted;
    return offsets == null ? supersededAfter(revision) : offsets;
  }

  /** The records of a range, as sorted slices that the cursor merges. */
  List<Slice> ranges(byte[] start, byte[] end) {
    int @Nullable [] offsets = sorted;
    if (offsets != null) {
      return List.of(order.range(offsets, start, end));
    }
    @Nullable GrowingIndex index = growing;
    return index == null ? ranges(start, end) : index.ranges(start, end);
  }

  /** Seals and closes the file and keeps it; false when a reader holds it past the timeout. */
  boolean close(long timeoutMs) throws IOException {
    seal();
    keepFile = true;
    refs.release();
    return refs.awaitClosed(timeoutMs);
  }

  private void closeFile() {
    try {
      log.close(keepFile);
      if (!keepFile) {
        Files.deleteIfExists(log.file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
