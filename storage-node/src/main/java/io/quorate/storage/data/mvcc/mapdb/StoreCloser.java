package io.quorate.storage.data.mvcc.mapdb;

import io.quorate.storage.data.mvcc.Position;
import io.quorate.storage.data.mvcc.StoreFailedException;
import io.quorate.storage.platform.file.DurableFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes the files of a {@link MapDbStore}. Only a clean close writes the {@link
 * CleanShutdownMarker}, which lets the next start reuse them. For the closing thread.
 */
record StoreCloser(Path directory, LiveTree current, History history, Savepoints savepoints) {
  private static final Logger LOG = LoggerFactory.getLogger(StoreCloser.class);

  /** How long a close waits for reads in flight; after that the shutdown is not marked clean. */
  private static final long CLOSE_TIMEOUT_MS = 10_000;

  /** Waits for a running rebuild and prevents new ones; false if one still runs. */
  boolean endRebuilds() {
    return current.endRebuilds(CLOSE_TIMEOUT_MS);
  }

  void closeCleanly(Position position) {
    try {
      boolean isTreeClosed;
      boolean isHistoryClosed;
      try {
        isTreeClosed = current.close(position, CLOSE_TIMEOUT_MS);
      } finally {
        isHistoryClosed = history.close(CLOSE_TIMEOUT_MS);
      }
      if (isTreeClosed && isHistoryClosed) {
        writeMarker(position);
      } else {
        LOG.warn("{}: a read is still in flight, so the shutdown is not marked clean", directory);
      }
    } catch (IOException | RuntimeException e) {
      throw new StoreFailedException("can't close " + directory.getFileName() + " cleanly", e);
    } finally {
      // The sync of large files takes long, and a process that is stopping is often killed in it.
      savepoints.close();
    }
  }

  /** Releases the files of a failed store, which cannot be reused. */
  void release() {
    savepoints.close();
    try {
      history.discard();
      current.release();
    } catch (RuntimeException | InternalError e) {
      // InternalError: a full disk cannot back a page of a mapped file.
      LOG.warn("{}: the files of the failed store can't be closed", directory, e);
    }
  }

  private void writeMarker(Position position) throws IOException {
    List<String> names = new ArrayList<>();
    names.add(current.file().getFileName().toString());
    history.files().forEach(file -> names.add(file.getFileName().toString()));
    CleanShutdownMarker.syncFile(current.file());
    DurableFiles.syncDirectory(directory);
    CleanShutdownMarker.of(position, directory, names).write(directory);
  }
}
