package io.quorate.storage.data.mvcc.mapdb;

import io.quorate.proto.op.Keys;
import io.quorate.storage.data.mvcc.MvccStore.ChangedKeySink;
import io.quorate.storage.data.mvcc.MvccStore.KeyVersion;
import io.quorate.storage.data.mvcc.MvccStore.ScanBudget;
import io.quorate.storage.data.mvcc.Version;
import io.quorate.storage.data.mvcc.mapdb.CurrentTree.Values;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the keys that changed in a range of revisions, in key order. Each change left a record in
 * the history, so the work is in proportion to the changes and not to the store. The keys of a
 * {@link CreationRun} are read by a scan between its bounds. Not thread-safe; the caller holds a
 * reference to the tree.
 */
final class ChangedRows {
  private static final int MAX_READ_AHEAD_ROWS = 256;
  private static final int LOOKUPS_AFTER_MISS = 64;
  private static final int ABSENT_BEFORE_SCAN = 128;
  private static final ScanBudget RUN_CHUNK = new ScanBudget(256, 256 << 10, false, false);
  private static final ScanBudget NEXT_KEYS = new ScanBudget(256, 256 << 10, true, false);

  private final CurrentTree tree;
  private final RevisionReader reader;
  private final long after;
  private final long upTo;

  // Rows of the tree that were read ahead, and the index of the first unused one.
  private List<KeyVersion> ahead = List.of();
  private int next;

  /** Lookups of single keys that remain before reading ahead is tried again. */
  private int lookups;

  private int absentInARow;

  /** No key between the last one and this one exists at the end of the range; null if unknown. */
  private byte @Nullable [] absentUntil;

  // The scan of the runs that have begun: its chunk, the chunk's next row, and the range left.
  private List<KeyVersion> created = List.of();
  private int nextCreated;
  private byte[] runStart = new byte[0];
  private byte[] runEnd = new byte[0];

  ChangedRows(CurrentTree tree, RevisionReader reader, long after, long upTo) {
    this.tree = tree;
    this.reader = reader;
    this.after = after;
    this.upTo = upTo;
  }

  void forEach(History history, ChangedKeySink sink) {
    RecordFilter changes = new RecordFilter(keyspace -> after, after, upTo, upTo, true);
    RecordFilter superseded = new RecordFilter(keyspace -> after, after, upTo, upTo, false);
    try (Generations generations = history.retain()) {
      HistoryCursor cursor = generations.cursor(new byte[0], RevisionReader.NO_END, changes);
      while (true) {
        HistoryRecord first = cursor.peek();
        KeyVersion row = passCreatedBefore(first, sink);
        if (first == null) {
          return;
        }
        byte[] key = first.key();
        VersionList versions =
            VersionList.read(
                key,
                row != null ? row.version() : atEnd(key),
                cursor,
                () -> generations.cursor(key, Keys.successor(key), superseded),
                this::beginRun);
        HistoryRecord oldest = versions.oldest();
        if (oldest != null && oldest.modRevision() <= after) {
          sink.accept(key, oldest.version(false), versions.subList(0, versions.size() - 1));
        } else if (!versions.isEmpty()) {
          sink.accept(key, null, versions);
        }
      }
    }
  }

  /** Extends the scan over the keys that follow a run's first key, which was just read. */
  private void beginRun(HistoryRecord run) {
    if (nextCreated == created.size()) {
      runStart = Keys.successor(run.key());
    }
    byte[] end = Keys.successor(CreationRun.lastKey(run));
    if (Arrays.compareUnsigned(end, runEnd) > 0) {
      runEnd = end;
    }
  }

  /**
   * Passes the scan's keys below a record's key to the sink. They have no record of their own, so
   * they were created in a run and have not changed since.
   *
   * @param record null to pass all keys
   * @return the scan's row of the record's key, if it has one
   */
  private @Nullable KeyVersion passCreatedBefore(
      @Nullable HistoryRecord record, ChangedKeySink sink) {
    while (nextCreated < created.size() || scanCreated()) {
      KeyVersion row = created.get(nextCreated);
      int order = record == null ? 1 : record.compareKey(row.key());
      if (order < 0) {
        return null;
      }
      nextCreated++;
      if (order == 0) {
        return row;
      }
      sink.accept(row.key(), null, List.of(row.version()));
    }
    return null;
  }

  /** Reads the scan's next chunk; false if no key is left. */
  private boolean scanCreated() {
    if (Arrays.compareUnsigned(runStart, runEnd) >= 0) {
      return false;
    }
    created = reader.scan(tree, runStart, runEnd, upTo, RUN_CHUNK);
    nextCreated = 0;
    runStart = created.isEmpty() ? runEnd : Keys.successor(created.get(created.size() - 1).key());
    return !created.isEmpty();
  }

  /** The version of a key at the end of the range. Keys must ascend from call to call. */
  private @Nullable Version atEnd(byte[] key) {
    if (absentUntil != null && RevisionReader.isBefore(key, absentUntil)) {
      return null;
    }
    Version found = lookUp(key);
    absentInARow = found == null ? absentInARow + 1 : 0;
    if (absentInARow == ABSENT_BEFORE_SCAN) {
      // A range was probably deleted. One scan finds its end; each lookup would search the history.
      List<KeyVersion> following = reader.scan(tree, key, RevisionReader.NO_END, upTo, NEXT_KEYS);
      absentUntil = following.isEmpty() ? RevisionReader.NO_END : following.get(0).key();
      absentInARow = 0;
    }
    return found;
  }

  @SuppressWarnings("ReferenceEquality") // The constant is a sentinel.
  private @Nullable Version lookUp(byte[] key) {
    @Nullable Version current = readAhead(key);
    boolean isUsable =
        current != null && current.modRevision() <= upTo && current.value() != CurrentTree.LATER;
    return isUsable ? current : reader.get(tree, key, upTo);
  }

  /**
   * Imports and restores overwrite adjacent keys, which a scan reads much faster than lookups. The
   * scans grow while all their rows are wanted, and are rare while the changes are scattered.
   */
  private @Nullable Version readAhead(byte[] key) {
    if (next == ahead.size()) {
      if (lookups > 0) {
        lookups--;
        return null;
      }
      int rows = Math.min(MAX_READ_AHEAD_ROWS, Math.max(4, 2 * ahead.size()));
      ahead = tree.ascending(key, RevisionReader.NO_END, rows, Long.MAX_VALUE, Values.SMALL).rows();
      next = 0;
    }
    if (next < ahead.size() && Arrays.equals(ahead.get(next).key(), key)) {
      return ahead.get(next++).version();
    }
    ahead = List.of();
    next = 0;
    lookups = LOOKUPS_AFTER_MISS;
    return null;
  }
}
