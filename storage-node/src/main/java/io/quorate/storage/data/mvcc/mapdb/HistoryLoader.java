package io.quorate.storage.data.mvcc.mapdb;

import io.quorate.storage.data.mvcc.CompactRevisions;
import io.quorate.storage.data.mvcc.Keyspaces;
import io.quorate.storage.data.mvcc.MvccStores.Row;
import io.quorate.storage.data.mvcc.Position;
import io.quorate.storage.data.mvcc.Stamp;
import io.quorate.storage.data.mvcc.Version;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;

/**
 * Rebuilds the history from rows in ascending key order, back to the compact revisions. Their
 * records precede the keys of all tenants. The group's own keys before them may keep versions that
 * are compacted; no read reaches those, and a merge drops them.
 *
 * <p>Adjacent keys that one revision has created, and that have not changed since, become a {@link
 * CreationRun}. Not thread-safe.
 */
final class HistoryLoader {
  /** A snapshot, unlike a block, does not bound the keys of one revision. */
  private static final int MAX_RUN_KEYS = 1_024;

  private final History history;
  private final CreationRun created;
  private CompactRevisions compact;
  private byte[] key = new byte[0];
  private long compactRevision;

  /** The revision of the key's last version so far; 0 before its first. */
  private long successor;

  /** The stamp of that version if it is a tombstone; else {@link Stamp#NONE}. */
  private Stamp deletion = Stamp.NONE;

  private boolean isDeleted;
  private boolean hasOneVersion;

  HistoryLoader(History history, Position position) {
    this.history = history;
    this.created = new CreationRun(history);
    this.compact = CompactRevisions.NONE.withGroup(position.compactRevision());
  }

  void add(Row row) {
    try {
      if (successor == 0 || !Arrays.equals(key, row.key())) {
        endKey();
        key = row.key();
        compact = compact.after(key, row.versions().get(0));
        compactRevision = compact.of(Keyspaces.of(key));
      }
      for (Version version : row.versions()) {
        isDeleted = version.isDeleted();
        hasOneVersion = successor == 0;
        if (successor > compactRevision) {
          history.add(key, isDeleted ? null : version, successor, deletion);
        }
        deletion = isDeleted ? version.stamp() : Stamp.NONE;
        successor = version.modRevision();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Adds the records that remain after the last row. */
  void finish() throws IOException {
    endKey();
    created.end();
  }

  /** The oldest version created its key, unless it is a tombstone. */
  private void endKey() throws IOException {
    boolean needsCreation = successor > compactRevision && !isDeleted;
    boolean joinsRun = needsCreation && hasOneVersion;
    if (!joinsRun || created.size() == MAX_RUN_KEYS) {
      created.end();
    }
    if (joinsRun) {
      created.add(key, successor);
    } else if (needsCreation) {
      history.add(key, null, successor, Stamp.NONE);
    }
    successor = 0;
  }
}
