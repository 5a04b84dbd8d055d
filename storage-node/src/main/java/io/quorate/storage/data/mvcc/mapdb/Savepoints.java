package io.quorate.storage.data.mvcc.mapdb;

import io.quorate.storage.data.mvcc.Position;
import io.quorate.storage.data.mvcc.StoreFailedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the {@link UndoLog} and the {@link HistoryFileList} of an open store up to date. They only
 * shorten the start after a kill, so a store that can't write them works without them.
 */
final class Savepoints {
  private static final Logger LOG = LoggerFactory.getLogger(Savepoints.class);

  private final Path directory;
  private final History history;

  /** For the apply thread. */
  private @Nullable UndoLog undo;

  /** Whether the next savepoint needs a new undo log. Changed under this object's lock. */
  private volatile boolean isRenewalDue;

  // Guarded by this.
  private boolean isSuspended;
  private boolean isRevoked;

  private final AtomicLong listNumber = new AtomicLong();

  Savepoints(Path directory, History history) {
    this.directory = directory;
    this.history = history;
    this.undo = createUndoLog(directory);
    if (undo != null) {
      history.listen(this::list);
    }
  }

  private static @Nullable UndoLog createUndoLog(Path directory) {
    try {
      return UndoLog.create(directory).orElse(null);
    } catch (IOException e) {
      LOG.warn("{}: has no undo log, and will be rebuilt after a kill", directory, e);
      return null;
    }
  }

  private void list(List<HistoryFileList.Entry> files) {
    try {
      HistoryFileList.write(directory, listNumber.get() + 1, files);
      // Only now, since a savepoint that is taken meanwhile must accept the previous list.
      listNumber.incrementAndGet();
    } catch (IOException e) {
      LOG.warn("{}: its history can't be listed, so it will be rebuilt after a kill", directory, e);
      deleteList();
    }
  }

  /** An outdated list would hide a part of the history, so the store fails if it stays. */
  private void deleteList() {
    try {
      Files.deleteIfExists(directory.resolve(HistoryFileList.NAME));
    } catch (IOException e) {
      throw new StoreFailedException("can't delete the list of history files in " + directory, e);
    }
  }

  /** Makes the files' current content the savepoint; for the apply thread, between two runs. */
  void take(Position position, CurrentTree tree) {
    if (isRenewalDue) {
      renew();
    }
    if (undo != null) {
      HistoryFileList.Entry active = history.activeFile();
      long treeBytes = tree.fileBytes();
      undo.save(
          new Savepoint(
              position,
              tree.file.getFileName().toString(),
              treeBytes,
              treeBytes - tree.usedBytes(),
              listNumber.get(),
              active.name(),
              active.recordBytes()));
      tree.volume.keepOverwritten(undo, treeBytes);
    }
  }

  /** Deletes the undo log, until the first savepoint after {@link #resume}; for any thread. */
  synchronized void suspend() throws IOException {
    if (!isRevoked) {
      Files.deleteIfExists(directory.resolve(UndoLog.NAME));
      isSuspended = true;
      isRenewalDue = false;
    }
  }

  synchronized void resume() {
    isRenewalDue = isSuspended;
  }

  private synchronized void renew() {
    if (isRenewalDue) {
      isRenewalDue = false;
      isSuspended = false;
      if (undo != null && !isRevoked) {
        undo.close();
        undo = createUndoLog(directory);
      }
    }
  }

  /** Makes a start after a kill rebuild the store; for any thread. */
  synchronized void revoke() {
    isRevoked = true;
    try {
      Files.deleteIfExists(directory.resolve(UndoLog.NAME));
    } catch (IOException e) {
      // A rollback begins by deleting the file too, and the rolled back keys are checked.
      LOG.warn("{}: its undo log was not removed", directory, e);
    }
  }

  /** Removes the savepoint, after the last write to the tree. */
  void close() {
    history.listen(files -> {});
    if (undo != null) {
      undo.close();
    }
    revoke();
    try {
      deleteList();
    } catch (StoreFailedException e) {
      LOG.warn("{}: the next start removes its list of history files", directory, e);
    }
  }
}
