package io.quorate.storage.data.mvcc;

import io.quorate.runtime.fair.Work;
import java.io.IOException;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.IntConsumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The multi-version (MVCC) store of one replica: current records, and older versions back to the
 * compact revision.
 *
 * <p>Keys are opaque and ordered as unsigned bytes. One thread writes (the apply thread); any
 * number read concurrently. The writer changes keys one by one and then calls {@link #publish} with
 * a position. Readers always see the state as of a published revision, never a partial batch of
 * writes. This makes multi-key operations atomic for them.
 *
 * <p>Every throwable out of a mutation poisons the store: all later calls throw {@link
 * StoreFailedException}, and the replica is rebuilt from its snapshot and log.
 */
public interface MvccStore extends AutoCloseable {

  /** The last published position. */
  Position position();

  /**
   * The oldest readable revision of each keyspace, as last published. A read below that of one of
   * its keyspaces throws a {@link RevisionException} whose position has that compact revision.
   */
  CompactRevisions compactRevisions();

  /** The current version of a key, unpublished writes included; for the apply thread only. */
  @Nullable Version latest(byte[] key);

  /**
   * Up to {@code limit} live keys from {@code start} (inclusive) to {@code end} (exclusive; empty:
   * no end), unpublished writes included; for the apply thread only.
   */
  List<KeyVersion> latest(byte[] start, byte[] end, int limit);

  /** The live keys of a range without their values, which together may be larger than the heap. */
  List<KeyVersion> latestWithoutValues(byte[] start, byte[] end, int limit);

  /** The keys of {@link #latestWithoutValues}. */
  default List<byte[]> latestKeys(byte[] start, byte[] end, int limit) {
    return latestWithoutValues(start, end, limit).stream().map(KeyVersion::key).toList();
  }

  /**
   * Writes a key. The previous version is archived before the new one becomes visible, so that
   * readers at the published revision always find it.
   *
   * @param previous what {@link #latest(byte[])} returned for the key, null when it was absent
   * @param next the new version, or {@link Version#tombstone}; its modRevision is above the
   *     previous version's and above the published revision. The deletion of an absent key is
   *     ignored.
   */
  void put(byte[] key, @Nullable Version previous, Version next);

  /**
   * Writes many keys, with the effect of a {@link #put} for each, but in one pass over the store.
   *
   * @param keys distinct and ascending
   * @param versions is called once for each key, in order, and must not use the store
   */
  void putSorted(List<byte[]> keys, NextVersion versions);

  /**
   * Makes all writes so far visible; versions needed only below the position's compactRevision may
   * be dropped.
   */
  void publish(Position position);

  /**
   * The version of a key as of a revision; null when it was absent then.
   *
   * @param revision from {@code compactRevision} to the published revision
   * @throws RevisionException when the revision is not readable
   */
  @Nullable Version get(byte[] key, long revision);

  /**
   * The live keys of a range as of a revision, in ascending or descending order.
   *
   * @param start inclusive
   * @param end exclusive; empty: no end
   * @throws RevisionException when the revision is not readable
   */
  List<KeyVersion> scan(byte[] start, byte[] end, long revision, ScanBudget budget);

  /**
   * The changes in some ranges after a revision, ordered by revision and then by key, up to the
   * published revision or until the budget is spent. A revision is never split across pages, so a
   * page has at least one whole revision if there are any changes.
   *
   * @param ranges ascending and disjoint
   * @param after from {@code compactRevision} to the published revision
   * @throws RevisionException when some changes after that revision are no longer retained
   */
  ChangePage changes(List<KeyRange> ranges, long after, ChangeBudget budget);

  /**
   * Finds the keys of which a version was replaced or deleted after a revision. The apply thread
   * also sees its unpublished writes, and may name an unpublished revision.
   *
   * @param keys ascending, and of one keyspace
   * @return the indexes of those keys
   * @throws RevisionException when the revision is compacted
   */
  BitSet supersededAfter(List<byte[]> keys, long revision);

  /**
   * The last revision, after one and up to another, that replaced or deleted a version of a key; 0
   * if no such revision exists.
   *
   * @throws RevisionException when {@code after} is not readable
   */
  long lastSuperseded(byte[] key, long after, long upTo);

  /**
   * Pins the published position for reading in the background while writes go on; for any thread.
   * History that the pinned view needs is kept until it is closed.
   */
  PinnedView pin();

  /**
   * Checks the parts of the store's files that reading the newest version of each key does not
   * check. For a background thread.
   *
   * @param pace is called with the bytes that were read, and may throw to end the check
   * @throws StoreFailedException if a file is damaged
   */
  void verifyFiles(IntConsumer pace);

  /**
   * Keeps what {@link #forEachChanged} needs for the changes after a revision, even if that is
   * compacted. It replaces the earlier setting; {@link Long#MAX_VALUE}, the initial one, keeps
   * nothing. Whatever was dropped before is compacted in the revisions that {@link
   * #compactRevisions} returns after this call. For any thread.
   */
  void keepChangesAfter(long revision);

  /**
   * Calls the sink, in ascending order, for each key that was written or deleted after one revision
   * and up to another, which is published. The result is complete only if the changes were kept
   * ({@link #keepChangesAfter}) or are not compacted. For any thread.
   */
  void forEachChanged(long after, long upTo, ChangedKeySink sink);

  /** Whether current keys had to be read from disk in the last seconds; see {@link DiskWaits}. */
  boolean isCold();

  /** The bytes of the current keys and of the history, without the garbage in their files. */
  long sizeBytes();

  /** The size of the history of each of the {@link Keyspaces} that has any, compacted or not. */
  SortedMap<Long, HistoryUsage> historyUsage();

  /**
   * Drops the history that pins and kept changes no longer hold.
   *
   * <p>Returns a task that merges history files, to be run once on a background thread while the
   * store stays in use; empty when there is little to gain, or while such a task is pending. The
   * task stops early when the store is closed, and never throws: a failure leaves the store
   * unchanged, except that damage poisons it. For any thread.
   */
  Optional<Runnable> reclaim();

  /**
   * The last checkpoint.
   *
   * @param attachment as it was passed to {@link #freeze}
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Saved(Position position, byte[] attachment) {}

  /** Empty if the store has no checkpoint yet. For any thread. */
  Optional<Saved> saved();

  /**
   * What the next checkpoint would do.
   *
   * @param writtenBytes the files of the current keys that it would sync
   * @param obsoleteBytes the files that it would delete
   */
  record Unsaved(long writtenBytes, long obsoleteBytes) {}

  /** For any thread. */
  Unsaved unsaved();

  /**
   * Fixes the content of the next checkpoint, without waiting for the disk. All writes must be
   * published, the writer must pause during the call, and the previous checkpoint must be closed.
   *
   * @param attachment is saved with the checkpoint
   */
  PendingCheckpoint freeze(byte[] attachment);

  /** A frozen state, which one thread makes durable while the writes continue. */
  interface PendingCheckpoint extends AutoCloseable {
    Position position();

    /**
     * Makes it the state that {@link MvccStores#open} finds, and deletes the files that only the
     * previous checkpoint needed. A failed sync poisons the store.
     *
     * @param beforeStep may throw to end the work
     * @throws IOException if a file can't be written or deleted; the store stays usable
     */
    void commit(Runnable beforeStep) throws IOException;

    @Override
    void close();
  }

  /**
   * Copies the live records out of files with much garbage, so that the next checkpoint deletes
   * those. A nearly full disk tolerates less garbage. It blocks a background thread while the store
   * stays in use.
   *
   * @param beforeStep may throw to end the work
   */
  void clean(Runnable beforeStep) throws IOException;

  /** What background work needs from the owner of the store's writing thread. */
  interface Writer {
    /** Runs a short change while all writes are published and the writer pauses. */
    void betweenWrites(Runnable step) throws IOException;

    /** Freezes and commits a new checkpoint. */
    void checkpoint() throws IOException;
  }

  /**
   * Rewrites the files that may have data which was deleted and compacted, or purged, by a
   * revision. Blocks a background thread while the store stays in use, and stops early when the
   * store is closed.
   *
   * @return false if it must wait for an older pin, for kept changes or for {@link #reclaim}
   * @throws IOException if the disk lacks the space
   */
  boolean erase(long revision, Writer writer) throws IOException;

  /** Releases the files, and keeps those of the last checkpoint. Idempotent. */
  @Override
  void close();

  /** Deletes the last checkpoint, and prevents further ones; for any thread. */
  void distrust();

  /** Decides what {@link #putSorted} writes. */
  interface NextVersion {
    /**
     * Returns a key's new version, which is no tombstone, or null to leave the key as it is.
     *
     * @param previous the current version; null when the key is absent
     */
    @Nullable Version of(byte[] key, @Nullable Version previous);
  }

  /** A key and its version. Arrays are not copied. */
  record KeyVersion(byte[] key, Version version) {}

  /**
   * The limits of a scan: it stops after {@code rows} rows, or after the row with which the
   * returned keys and values reach {@code bytes}.
   *
   * @param keysOnly leaves values out, as empty arrays
   * @param skipped receives the work of passing over versions that are newer than the revision. The
   *     limits don't bound it, and it may differ between replicas.
   */
  record ScanBudget(int rows, int bytes, boolean keysOnly, boolean reverse, LongConsumer skipped) {
    public ScanBudget(int rows, int bytes, boolean keysOnly, boolean reverse) {
      this(rows, bytes, keysOnly, reverse, work -> {});
    }

    /** Reports a version that the scan has read, but that is newer than its revision. */
    public void skip(Version newer) {
      skipped.accept((long) Work.VISITED_ROW + newer.value().length);
    }
  }

  /** Keys from {@code start} (inclusive) to {@code end} (exclusive; empty: no end). */
  record KeyRange(byte[] start, byte[] end) {}

  /**
   * The limits of a page of changes: it ends with the revision that reaches {@code changes}
   * changes, or {@code bytes} bytes of keys and values.
   *
   * @param previousBytes bytes of previous values that are returned for each revision; 0 for none
   */
  record ChangeBudget(int changes, int bytes, int previousBytes) {}

  /**
   * One key's change at one revision.
   *
   * @param next the new version; null for a deletion. Its value may be {@link #LEFT_OUT}.
   * @param previous the previous version, without its value when that did not fit or was not
   *     requested; null when the key was absent
   * @param hasPreviousValue whether the previous version includes its value
   * @param deletion the stamp of a deletion; else {@link Stamp#NONE}
   */
  record Change(
      byte[] key,
      long revision,
      @Nullable Version next,
      @Nullable Version previous,
      boolean hasPreviousValue,
      Stamp deletion) {
    /**
     * Stands for the values of a revision that are larger together than any request, as kept
     * versions can be. Compared by identity.
     */
    @SuppressWarnings("MutablePublicArray") // It is empty.
    public static final byte[] LEFT_OUT = new byte[0];
  }

  /** A page of changes, complete up to revision {@code upTo}. */
  record ChangePage(long upTo, List<Change> changes) {}

  /** Receives the changes of one key in a range of revisions. */
  interface ChangedKeySink {
    /**
     * Accepts a key.
     *
     * @param before the version at the start of the range; null when the key was absent
     * @param versions those in the range, newest first, with tombstones for deletions; they are
     *     read lazily, and only during the call
     */
    void accept(byte[] key, @Nullable Version before, List<Version> versions);
  }

  /**
   * The state as of one position, with the versions of each keyspace back to its compact revision.
   */
  interface PinnedView extends AutoCloseable {
    Position position();

    /** Calls the sink for each key in ascending order, until it returns false. */
    void forEach(KeySink sink);

    @Override
    void close();
  }

  /**
   * Receives a key and its versions, newest first. Deletions appear as tombstones: the newest
   * version may be one, the oldest never is. Versions are read lazily, and only during the call.
   */
  interface KeySink {
    boolean accept(byte[] key, List<Version> versions);
  }
}
