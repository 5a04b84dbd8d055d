package io.quorate.storage.data.mvcc.mapdb;

import io.quorate.storage.data.mvcc.MvccStore.KeyVersion;
import io.quorate.storage.data.mvcc.Version;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Copies a tree into a new, smaller file while writes continue at any rate.
 *
 * <p>The copy is made in short steps. Each copies the keys again that were written behind the
 * scan's cursor, and then the scan's next chunk. The last step holds the write lock: then both
 * trees are equal, and the new one takes over before the next write.
 *
 * <p>A background thread runs the steps, and a write costs only an entry in the {@link
 * CopyBacklog}. If that thread falls behind, the writer runs steps too. This backpressure bounds
 * the memory, and ends the copy before the writes have added as much work as it began with.
 */
final class TreeRebuild {

  /**
   * The bounds of one rebuild.
   *
   * @param stepKeys the most stale keys of a step, and the most rows of its chunk
   * @param stepBytes the size at which each of these ends earlier
   * @param debtBytes the debt of the {@link CopyBacklog} above which the writer runs steps
   */
  record Limits(int stepKeys, int stepBytes, long debtBytes) {
    static final Limits DEFAULT = new Limits(256, 1 << 20, 16L << 20);
  }

  private final CurrentTree old;
  private final CurrentTree fresh;
  private final Lock writing;
  private final Limits limits;
  private final Consumer<CurrentTree> takeOver;
  private final CopyBacklog backlog;

  /** Held during a step, and taken before the write lock. Fair, so a writer waits for one step. */
  private final Lock stepping = new ReentrantLock(true);

  // Written under that lock.
  private boolean isScanned;
  private boolean isTaken;
  private volatile boolean hasEnded;
  private volatile @Nullable Throwable writersFailure;

  /**
   * @param old the caller holds a reference to it until {@link #run} returns
   * @param fresh an empty tree
   * @param writing the lock that writers of the old tree hold
   * @param takeOver receives the copy under the write lock, once both trees are equal
   */
  TreeRebuild(
      CurrentTree old,
      CurrentTree fresh,
      Lock writing,
      Limits limits,
      Consumer<CurrentTree> takeOver) {
    this.old = old;
    this.fresh = fresh;
    this.writing = writing;
    this.limits = limits;
    this.takeOver = takeOver;
    this.backlog = new CopyBacklog(limits);
  }

  /** See {@link CopyBacklog#changed}; under the write lock. */
  void changed(CopyBacklog.Write write) {
    if (!hasEnded) {
      backlog.changed(write);
    }
  }

  /**
   * Runs steps while the copy is too far behind; for the writer, without the write lock. A failure,
   * such as a full disk, ends only the rebuild, and {@link #run} throws it.
   */
  void assist() {
    while (!hasEnded && backlog.isOverLimit()) {
      stepping.lock();
      try {
        var unusedBytes = step();
      } catch (RuntimeException | Error e) {
        writersFailure = e;
      } finally {
        stepping.unlock();
      }
    }
  }

  /**
   * Copies the tree and hands it over. After a failure, the new file is deleted.
   *
   * @throws CancellationException when the copy is cancelled
   */
  void run(BackgroundRateLimit pace, BooleanSupplier cancelled) {
    try {
      for (int bytes = step(); !hasEnded; bytes = step()) {
        pace.pass(bytes, cancelled);
      }
    } finally {
      end();
    }
    if (writersFailure instanceof RuntimeException failure) {
      throw failure;
    } else if (writersFailure instanceof Error failure) {
      throw failure;
    }
  }

  private void end() {
    stepping.lock();
    try {
      hasEnded = true;
      if (!isTaken) {
        fresh.discard();
      }
    } finally {
      stepping.unlock();
    }
  }

  /** Returns the bytes that it has copied. */
  private int step() {
    stepping.lock();
    try {
      if (hasEnded || (isScanned && tryFinish())) {
        return 0;
      }
      // Stale keys come first, since they take memory.
      boolean hasRoom = backlog.fitsOneStep();
      return copyStale() + (hasRoom && !isScanned ? copyChunk() : 0);
    } catch (RuntimeException | Error e) {
      hasEnded = true; // The copy may lack keys that the backlog no longer has.
      throw e;
    } finally {
      stepping.unlock();
    }
  }

  private boolean tryFinish() {
    writing.lock();
    try {
      if (backlog.fitsOneStep()) {
        var unusedBytes = copyStale();
        takeOver.accept(fresh);
        isTaken = true;
        hasEnded = true;
      }
      return isTaken;
    } finally {
      writing.unlock();
    }
  }

  private int copyChunk() {
    byte[] start = backlog.beginChunk();
    CurrentTree.Chunk chunk =
        old.ascending(
            start,
            RevisionReader.NO_END,
            limits.stepKeys(),
            limits.stepBytes(),
            CurrentTree.Values.ALL);
    backlog.endChunk(chunk);
    isScanned = chunk.last() == null;
    List<KeyVersion> rows = chunk.rows();
    Iterator<KeyVersion> next = rows.iterator();
    fresh.putSorted(
        rows.stream().map(KeyVersion::key).toList(),
        (key, previous, isAdjacent) -> next.next().version());
    return rows.stream().mapToInt(row -> row.key().length + row.version().value().length).sum();
  }

  private int copyStale() {
    int bytes = 0;
    for (byte[] key : backlog.takeStale()) {
      Version now = old.get(key);
      Version copied = fresh.find(key);
      if (now == null && copied != null) {
        fresh.put(key, copied, Version.tombstone(copied.modRevision() + 1));
      } else if (now != null && (copied == null || copied.modRevision() != now.modRevision())) {
        fresh.put(key, copied, now);
      }
      bytes += key.length + (now == null ? 0 : now.value().length);
    }
    return bytes;
  }
}
