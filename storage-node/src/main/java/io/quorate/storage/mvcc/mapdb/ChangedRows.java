package io.quorate.storage.mvcc.mapdb;

import io.quorate.storage.mvcc.MvccStore.ChangedKeySink;
import io.quorate.storage.mvcc.MvccStore.KeyVersion;
import io.quorate.storage.mvcc.Version;
import io.quorate.storage.mvcc.mapdb.CurrentTree.Values;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the keys that changed in a range of revisions, in key order. Each change left a record in
 * the history, so the work is in proportion to the changes and not to the store. Not thread-safe;
 * the caller holds a reference to the tree.
 */
final class ChangedRows {
  private static final int MAX_READ_AHEAD_ROWS = 256;
  private static final int LOOKUPS_AFTER_MISS = 64;

  private final CurrentTree tree;
  private final RevisionReader reader;
  private final long after;
  private final long upTo;

  // Rows of the tree that were read ahead, and the index of the first unused one.
  private List<KeyVersion> ahead = List.of();
  private int next;

  /** Lookups of single keys that remain before reading ahead is tried again. */
  private int lookups;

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
      for (HistoryRecord first = cursor.peek(); first != null; first = cursor.peek()) {
        byte[] key = first.key();
        VersionList versions =
            VersionList.read(
                key,
                atEnd(key),
                cursor,
                () -> generations.cursor(key, RevisionReader.successor(key), superseded));
        HistoryRecord oldest = versions.oldest();
        if (oldest != null && oldest.modRevision() <= after) {
          sink.accept(key, oldest.version(false), versions.subList(0, versions.size() - 1));
        } else if (!versions.isEmpty()) {
          sink.accept(key, null, versions);
        }
      }
    }
  }

  /** The version of a key at the end of the range. Keys must ascend from call to call. */
  private @Nullable Version atEnd(byte[] key) {
    @Nullable Version current = readAhead(key);
    boolean isUsable =
        current != null && current.modRevision() <= upTo && current.value() != CurrentTree.LATER;
    return isUsable ? current : reader.get(tree, key, upTo);
  }

  /**
   * Imports and restores change adjacent keys, which a scan reads much faster than lookups. The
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
