package io.quorate.storage.background.backup.restore;

import io.quorate.client.admin.BackupInfo;
import io.quorate.storage.background.backup.legacy.LegacyParts;
import io.quorate.storage.background.backup.rows.StateMerge;
import io.quorate.storage.background.backup.store.BackupStore;
import io.quorate.storage.data.mvcc.MvccStore.KeyRange;
import io.quorate.storage.data.mvcc.MvccStore.KeyVersion;
import io.quorate.storage.data.mvcc.MvccStores.Row;
import io.quorate.storage.data.snapshot.SnapshotReader;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * The rows of several parts of a backup, in the order of their store keys. No two parts have the
 * same key. Blocks; not thread-safe.
 */
final class MergedParts implements StateMerge.SortedRows, Closeable {
  private final BackupStore store;
  private final BackupInfo backup;
  private final BackupInfo.Tenant source;
  private final List<SnapshotReader> files = new ArrayList<>();
  private final PriorityQueue<Head> heads =
      new PriorityQueue<>(
          (one, other) -> Arrays.compareUnsigned(one.row().key(), other.row().key()));

  private record Head(KeyVersion row, Iterator<Row> rest) {}

  MergedParts(BackupStore store, BackupInfo backup, BackupInfo.Tenant source) {
    this.store = store;
    this.backup = backup;
    this.source = source;
  }

  /** Adds a part, before the first row is read. */
  void open(BackupInfo.Part part, List<KeyRange> ranges) throws IOException {
    SnapshotReader file = store.open(backup.backupId(), part.file());
    files.add(file);
    if (!advance(LegacyParts.rows(file, backup, part, source.tenantId(), ranges))) {
      files.remove(files.size() - 1).close();
    }
  }

  private boolean advance(Iterator<Row> rows) {
    if (!rows.hasNext()) {
      return false;
    }
    Row row = rows.next();
    return heads.add(new Head(new KeyVersion(row.key(), row.versions().get(0)), rows));
  }

  @Override
  public @Nullable KeyVersion next() {
    Head first = heads.poll();
    if (first == null) {
      return null;
    }
    advance(first.rest());
    return first.row();
  }

  @Override
  public void close() throws IOException {
    for (SnapshotReader file : files) {
      file.close();
    }
  }
}
