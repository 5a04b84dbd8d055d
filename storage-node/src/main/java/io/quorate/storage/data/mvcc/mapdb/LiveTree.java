package io.quorate.storage.data.mvcc.mapdb;

import io.quorate.storage.data.mvcc.Position;
import io.quorate.storage.data.mvcc.Version;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds a store's {@link CurrentTree}, which a background rebuild (online defragmentation) replaces
 * with an equal tree in a smaller file.
 *
 * <p>The apply thread writes under a lock that only a rebuild contends for, briefly. Readers take
 * no lock: a reader of the old tree sees it as of the swap, which is equivalent to a slightly
 * earlier read. The old file is freed after its last reader.
 */
final class LiveTree {
  private static final Logger LOG = LoggerFactory.getLogger(LiveTree.class);

  private final Path directory;
  private final RebuildPolicy policy;
  private final BooleanSupplier closed;
  private final ReentrantLock writing = new ReentrantLock();

  /** Allows one rebuild at a time; a close takes the permit permanently. */
  private final Semaphore rebuilding = new Semaphore(1);

  private final AtomicBoolean isPlanned = new AtomicBoolean();

  /** Replaced under the write lock. */
  private volatile CurrentTree tree;

  /** Guarded by the write lock; notified of every written key. */
  private @Nullable TreeRebuild rebuild;

  /** The rebuilds that have begun since the last one that succeeded. */
  private final AtomicInteger attempts = new AtomicInteger();

  private volatile long notBeforeNanos = System.nanoTime();

  /**
   * @param closed whether the store is closed or failed, so that a rebuild must end
   */
  LiveTree(Path directory, CurrentTree tree, RebuildPolicy policy, BooleanSupplier closed) {
    this.directory = directory;
    this.tree = tree;
    this.policy = policy;
    this.closed = closed;
  }

  /** Retains the current tree, which the caller must release; null when it is closed. */
  @Nullable CurrentTree tryRetain() {
    while (true) {
      CurrentTree now = tree;
      if (now.tryRetain()) {
        return now;
      }
      if (now == tree) {
        return null;
      }
      // A rebuild swapped the tree between the two reads.
    }
  }

  /** As {@link CurrentTree#put}. */
  void put(byte[] key, @Nullable Version previous, Version next) {
    TreeRebuild running;
    writing.lock();
    try {
      tree.put(key, previous, next);
      running = rebuild;
      if (running != null) {
        running.changed(CopyBacklog.Write.of(key, previous, next));
      }
    } finally {
      writing.unlock();
    }
    if (running != null) {
      running.assist();
    }
  }

  /** As {@link CurrentTree#putSorted}. */
  void putSorted(List<byte[]> keys, CurrentTree.SortedWrites versions) {
    TreeRebuild running;
    writing.lock();
    try {
      running = rebuild;
      if (running == null) {
        tree.putSorted(keys, versions);
        return;
      }
      List<CopyBacklog.Write> writes = new ArrayList<>();
      tree.putSorted(keys, recording(versions, writes));
      writes.forEach(running::changed);
    } finally {
      writing.unlock();
    }
    running.assist();
  }

  private static CurrentTree.SortedWrites recording(
      CurrentTree.SortedWrites versions, List<CopyBacklog.Write> writes) {
    return (key, previous, isAdjacent) -> {
      Version next = versions.next(key, previous, isAdjacent);
      if (next != null) {
        writes.add(CopyBacklog.Write.of(key, previous, next));
      }
      return next;
    };
  }

  /** See {@link PageCache#isCold}. */
  boolean isCold() {
    return tree.volume.pages.isCold();
  }

  /** The file of the current tree. */
  Path file() {
    return tree.file;
  }

  /** Closes the tree cleanly; false when a reader holds the file past the timeout. */
  boolean close(Position position, long timeoutMs) {
    CurrentTree last = tree;
    try {
      last.markClosed(position);
    } finally {
      last.release();
    }
    return last.awaitClosed(timeoutMs);
  }

  void release() {
    tree.release();
  }

  /** See {@link io.quorate.storage.data.mvcc.MvccStore#reclaim}. */
  Optional<Runnable> reclaim(CurrentTree now) {
    boolean isTime = System.nanoTime() - notBeforeNanos >= 0;
    return isTime && isWorthIt(now) && isPlanned.compareAndSet(false, true)
        ? Optional.of(this::rebuildQuietly)
        : Optional.empty();
  }

  /** Whether repeated failures make even an erasure wait for the end of the pause. */
  boolean isBackingOff() {
    return attempts.get() > 1 && System.nanoTime() - notBeforeNanos < 0;
  }

  private boolean isWorthIt(CurrentTree now) {
    try {
      // Require twice the space of the copy: writes have priority on the disk.
      return policy.isWasteful().test(now)
          && Files.getFileStore(directory).getUsableSpace() > 2 * now.usedBytes();
    } catch (IOException e) {
      LOG.warn("{}: the room on its disk is not known, so it is not rebuilt", directory, e);
      return false;
    }
  }

  /**
   * Rebuilds the tree on this thread, however little space that gains.
   *
   * @return false if another rebuild is pending, or the store is closed
   * @throws CancellationException as {@link TreeRebuild#run} does
   */
  boolean rebuildNow() {
    return isPlanned.compareAndSet(false, true) && rebuildAsPlanned();
  }

  private boolean rebuildAsPlanned() {
    if (!rebuilding.tryAcquire()) {
      return false; // The store is closed, or being closed.
    }
    try {
      @Nullable CurrentTree old = tryRetain();
      if (old != null) {
        try {
          attempts.incrementAndGet();
          rebuild(old);
          attempts.set(0);
        } finally {
          old.release();
        }
      }
      return old != null;
    } finally {
      notBeforeNanos = System.nanoTime() + policy.pauseNanosAfter(attempts.get());
      isPlanned.set(false);
      rebuilding.release();
    }
  }

  private void rebuildQuietly() {
    try {
      var unused = rebuildAsPlanned();
    } catch (CancellationException e) {
      LOG.info("{}: not rebuilt now: {}", directory, e.getMessage());
    } catch (RuntimeException | AssertionError | InternalError e) {
      // For example a full disk. The old file is still correct, only larger.
      LOG.warn("{}: can't be rebuilt, going on with the old file", directory, e);
    }
  }

  private void rebuild(CurrentTree old) {
    old.forgetWear();
    CurrentTree empty = TreeFiles.create(MapDbStores.successor(old));
    TreeRebuild copy = new TreeRebuild(old, empty, writing, policy.limits(), fresh -> tree = fresh);
    reportWritesTo(copy);
    try {
      copy.run(policy.pace(), closed);
      LOG.info("{}: rebuilt {} bytes as {}", directory, old.fileBytes(), tree.fileBytes());
    } finally {
      reportWritesTo(null);
      // The writer may have finished the copy just before it was cancelled.
      if (tree != old) {
        old.discard();
      }
    }
  }

  private void reportWritesTo(@Nullable TreeRebuild next) {
    writing.lock();
    try {
      rebuild = next;
    } finally {
      writing.unlock();
    }
  }

  /** Waits for a running rebuild, which stops at its next row, and prevents new ones. */
  boolean endRebuilds(long timeoutMs) {
    try {
      return rebuilding.tryAcquire(timeoutMs, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
