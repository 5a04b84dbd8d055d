package io.quorate.storage.data.mvcc.mapdb;

import io.quorate.storage.data.mvcc.MvccStores.Row;
import io.quorate.storage.data.mvcc.Version;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.locks.Lock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Copies a tree into a new, smaller file while writes continue.
 *
 * <p>The first pass copies each key as it was at some moment. The {@link StaleKeys} are then copied
 * again, in catch-up rounds that get shorter, since each takes less time than the one before. The
 * last few are copied under the write lock: then both trees are equal, and the new one takes over
 * before the next write. Otherwise, a write costs only one insertion into a set.
 *
 * <p>One thread runs it; the writer calls {@link #changed} under the write lock.
 */
final class TreeRebuild {

  /**
   * The bounds of one rebuild.
   *
   * @param changedKeys the rebuild is aborted when more keys are stale
   * @param changedBytes the same limit for the total size of these keys
   * @param lastKeys the maximum number of keys copied while writes are blocked
   * @param rounds the rebuild is aborted after this many catch-up rounds, since writes outpace it
   */
  record Limits(int changedKeys, long changedBytes, int lastKeys, int rounds) {
    static final Limits DEFAULT = new Limits(250_000, 32L << 20, 250, 30);
  }

  private final CurrentTree old;
  private final Path file;
  private final Lock writing;
  private final Limits limits;
  private final BackgroundRateLimit pace;
  private final BooleanSupplier cancelled;
  private final StaleKeys stale;

  /**
   * @param old the caller holds a reference to it
   * @param file the new tree's file, which must not exist
   * @param writing the lock that writers of the old tree hold
   */
  TreeRebuild(
      CurrentTree old,
      Path file,
      Lock writing,
      Limits limits,
      BackgroundRateLimit pace,
      BooleanSupplier cancelled) {
    this.old = old;
    this.file = file;
    this.writing = writing;
    this.limits = limits;
    this.stale = new StaleKeys(limits);
    this.pace = pace;
    this.cancelled = cancelled;
  }

  /** Records that a key was written; under the write lock. */
  void changed(byte[] key, boolean isCreated, boolean isDeleted) {
    stale.changed(key, isCreated, isDeleted);
  }

  /**
   * Copies the tree, and hands the copy over under the write lock once both are equal.
   *
   * @throws CancellationException when the copy is cancelled or cannot catch up; the new file is
   *     then deleted, as after any other failure
   */
  void run(Consumer<CurrentTree> takeOver) {
    CurrentTree fresh = TreeFiles.load(file, paced(old.rows(this::readChunk)), row -> {});
    boolean isTaken = false;
    try {
      for (int round = 0; round < limits.rounds() && !isTaken; round++) {
        isTaken = catchUp(fresh, takeOver);
      }
      if (!isTaken) {
        throw new CancellationException("it is written faster than it is copied");
      }
    } finally {
      if (!isTaken) {
        fresh.discard();
      }
    }
  }

  private CurrentTree.Chunk readChunk(Supplier<CurrentTree.Chunk> read) {
    betweenWrites(stale::beginChunk);
    CurrentTree.Chunk chunk = read.get();
    betweenWrites(() -> stale.endChunk(chunk.last()));
    return chunk;
  }

  private void betweenWrites(Runnable action) {
    writing.lock();
    try {
      action.run();
    } finally {
      writing.unlock();
    }
  }

  private boolean catchUp(CurrentTree fresh, Consumer<CurrentTree> takeOver) {
    Set<byte[]> round;
    pace.pass(0, cancelled); // before taking the lock, since it may block for long
    writing.lock();
    try {
      round = stale.nextRound();
      if (round.size() <= limits.lastKeys()) {
        round.forEach(key -> copy(key, fresh));
        takeOver.accept(fresh);
        return true;
      }
    } finally {
      writing.unlock();
    }
    for (byte[] key : round) {
      stale.requireWithinLimits();
      pace.pass(copy(key, fresh), cancelled);
    }
    return false;
  }

  /** Syncs one key from the old tree to the new one; returns its approximate size in bytes. */
  private int copy(byte[] key, CurrentTree fresh) {
    @Nullable Version now = old.get(key);
    @Nullable Version copied = fresh.get(key);
    if (now == null) {
      if (copied != null) {
        fresh.put(key, copied, Version.tombstone(copied.modRevision() + 1));
      }
      return key.length;
    }
    if (copied == null || copied.modRevision() != now.modRevision()) {
      fresh.put(key, copied, now);
    }
    return key.length + now.value().length;
  }

  private Iterator<Row> paced(Iterator<Row> rows) {
    return new Iterator<>() {
      @Override
      public boolean hasNext() {
        return rows.hasNext();
      }

      @Override
      public Row next() {
        stale.requireWithinLimits();
        Row row = rows.next();
        pace.pass(row.key().length + row.versions().get(0).value().length, cancelled);
        return row;
      }
    };
  }
}
