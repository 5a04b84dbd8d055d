package io.quorate.storage.data.apply.saving;

import io.quorate.storage.data.mvcc.MvccStore.KeySink;
import io.quorate.storage.data.mvcc.MvccStore.PinnedView;
import io.quorate.storage.data.mvcc.MvccStores.Row;
import io.quorate.storage.data.mvcc.Position;
import io.quorate.storage.data.snapshot.SnapshotDamagedException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Reads and writes snapshot files for the state machine. Methods may block, and throw {@link
 * UncheckedIOException}.
 */
public interface SnapshotFiles {
  /**
   * Writes a full snapshot into the directory, and makes it the base of further increments. Files
   * and directory are synced when this returns.
   */
  void write(PinnedView view, Path directory);

  /**
   * Reads the position of a snapshot from its headers.
   *
   * @throws SnapshotDamagedException when a file is missing or truncated, or a header is corrupt
   */
  Position position(Path directory);

  /** The log index of the full snapshot with which a snapshot begins; 0 if there is none. */
  default long baseIndex(Path directory) {
    return position(directory).appliedIndex();
  }

  /**
   * Verifies the snapshot in a directory at full speed, and opens it.
   *
   * @throws SnapshotDamagedException when the snapshot is incomplete or corrupt
   */
  Contents open(Path directory);

  /**
   * Verifies the snapshot in a directory, as background work.
   *
   * @throws SnapshotDamagedException when the snapshot is incomplete or corrupt
   */
  void scrub(Path directory);

  Increments increments();

  /**
   * The replica's newest saved state, which is its last snapshot and the increments that follow it.
   * One thread at a time calls the methods that change it.
   */
  interface Increments {
    /** The saved position; {@link Position#EMPTY} when nothing is saved. */
    Position position();

    /**
     * Saves the changes from the saved position to a later one.
     *
     * @param rows passes those changes to a sink; if it throws, nothing is saved
     */
    void append(Position position, Consumer<KeySink> rows, BooleanSupplier cancelled);

    /** Whether the files are so many that {@link #merge} should run. */
    boolean isMergeDue();

    /** Whether the files are so many that the next increment should wait for a merge. */
    boolean isAtLimit();

    void merge(BooleanSupplier cancelled);

    /** Whether the next snapshot of a store of this size should be made of the saved files. */
    boolean suitsSnapshot(long storeBytes);

    /** Whether the oldest saved file is a full snapshot at or after a log index. */
    boolean hasFullSnapshotSince(long index);

    /**
     * Makes the directory a snapshot of the saved position, as {@link SnapshotFiles#write} does.
     */
    void writeSnapshot(Path directory);

    /** Replaces the saved state by a snapshot. */
    void adopt(Path directory);

    /** Drops the newest increments until the saved position is accepted, or nothing is saved. */
    void truncateTo(Predicate<Position> isAccepted);

    /** Drops everything. */
    void clear();

    /** Opens the saved state. Its rows are verified while they are read. */
    Contents open();

    /**
     * Opens the saved files, and returns a task that verifies and closes them as background work.
     * The task may run while the saved state changes, and throws {@link SnapshotDamagedException}.
     */
    Runnable scrub();
  }

  /** An open snapshot. */
  interface Contents extends AutoCloseable {
    Position position();

    /**
     * All keys, ascending. The iterator verifies what it reads and throws {@link
     * SnapshotDamagedException}.
     */
    Iterator<Row> rows();

    @Override
    void close();
  }
}
