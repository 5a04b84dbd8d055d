package io.quorate.storage.mvcc.mapdb;

import io.quorate.storage.mvcc.MvccStore.ChangedKeySink;
import io.quorate.storage.mvcc.MvccStore.KeyVersion;
import io.quorate.storage.mvcc.Version;
import io.quorate.storage.mvcc.mapdb.CurrentTree.Values;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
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
    try (HistoryCursor cursor = history.cursorWithCreations(after, upTo)) {
      boolean more = cursor.next();
      while (more) {
        more = passKey(cursor, sink);
      }
    }
  }

  /** Passes the cursor's key if it changed in the range; returns whether another key follows. */
  private boolean passKey(HistoryCursor cursor, ChangedKeySink sink) {
    byte[] key = cursor.key();
    List<Supplier<Version>> oldestFirst = new ArrayList<>(2);
    @Nullable Version before = null;
    long lastChange = 0;
    boolean more;
    do {
      long written = cursor.modRevision();
      long superseded = cursor.supersededBy();
      if (superseded <= upTo) {
        if (written == superseded) {
          // The key is created, so the change before this one was a deletion.
          long deleted = lastChange;
          if (deleted > 0) {
            oldestFirst.add(() -> Version.tombstone(deleted));
          }
        } else if (written <= after) {
          before = cursor.version(false);
        } else {
          oldestFirst.add(cursor.laterVersion());
        }
        lastChange = superseded;
      }
      more = cursor.next();
    } while (more && Arrays.equals(cursor.key(), key));
    if (lastChange > 0) {
      @Nullable Version live = atEnd(key);
      Version newest = live != null ? live : Version.tombstone(lastChange);
      oldestFirst.add(() -> newest);
      sink.accept(key, before, newestFirst(oldestFirst));
    }
    return more;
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

  private static List<Version> newestFirst(List<Supplier<Version>> oldestFirst) {
    return new AbstractList<>() {
      @Override
      public Version get(int index) {
        return oldestFirst.get(size() - 1 - index).get();
      }

      @Override
      public int size() {
        return oldestFirst.size();
      }
    };
  }
}
