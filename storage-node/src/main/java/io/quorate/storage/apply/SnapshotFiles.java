package io.quorate.storage.apply;

import io.quorate.storage.mvcc.MvccStore.PinnedView;
import io.quorate.storage.mvcc.MvccStores.Row;
import io.quorate.storage.mvcc.Position;
import io.quorate.storage.snapshot.SnapshotDamagedException;
import java.nio.file.Path;
import java.util.Iterator;

/** Reads and writes snapshot files for the state machine. Methods may block. */
public interface SnapshotFiles {
  /** Writes the view into the directory; files and directory are synced when this returns. */
  void write(PinnedView view, Path directory);

  /**
   * Opens the snapshot in a directory.
   *
   * @throws SnapshotDamagedException when the snapshot is incomplete or corrupt
   */
  Contents open(Path directory);

  /** An open snapshot. */
  interface Contents extends AutoCloseable {
    Position position();

    /**
     * All keys, ascending. The iterator verifies what it reads and throws {@link
     * SnapshotDamagedException}; when it ends, the whole file was verified.
     */
    Iterator<Row> rows();

    @Override
    void close();
  }
}
