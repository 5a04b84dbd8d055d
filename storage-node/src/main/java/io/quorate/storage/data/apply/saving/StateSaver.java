package io.quorate.storage.data.apply.saving;

import io.quorate.storage.data.apply.saving.SavedRows.IncompleteChangesException;
import io.quorate.storage.data.apply.saving.SnapshotFiles.Increments;
import io.quorate.storage.data.apply.state.StoreHandle;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.MvccStore.PinnedView;
import io.quorate.storage.data.mvcc.Position;
import io.quorate.storage.data.mvcc.StoreFailedException;
import io.quorate.storage.data.raft.StateMachine.SnapshotDone;
import io.quorate.storage.data.snapshot.SnapshotDamagedException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves a replica's state in snapshots and increments, from which {@link StateLoader} loads it.
 *
 * <p>They are the copy that followers get, and that replaces a lost or damaged store. An increment
 * has the versions since the previous one. A snapshot of Raft is one more increment and hard links,
 * unless a full one is due.
 *
 * <pre>
 * log index    100    140    170    210    260
 * written      full   incr.  incr.  incr.  incr.
 * Raft has     100                  210            the snapshot at 210 links the first four files
 * </pre>
 *
 * A replica that has lost its store at index 275 merges all five files and applies 15 entries.
 *
 * <p>The store keeps the history since the last increment. If it could not, the checksum reveals
 * the gap, and the next snapshot is a full one. Thread-safe.
 */
public final class StateSaver {
  private static final Logger LOG = LoggerFactory.getLogger(StateSaver.class);

  private final String groupId;
  private final StoreOwner owner;
  private final SnapshotFiles files;
  private final Increments increments;
  private final SnapshotErasure erasure;
  private final Executor background;
  private final CheckpointWriter checkpoints;

  /** Held while the saved state changes, and while the store is replaced. */
  private final ReentrantLock lock = new ReentrantLock();

  /** Snapshots that are pinned and not yet written. Increments must not overtake them. */
  private final AtomicInteger pendingSnapshots = new AtomicInteger();

  private final AtomicBoolean isMergeQueued = new AtomicBoolean();

  /** Why the last merge failed, until {@link #saveIncrement} has reported it. */
  private final AtomicReference<@Nullable UncheckedIOException> mergeFailure =
      new AtomicReference<>();

  /** Set to cancel increments and merges: while a snapshot is loaded, and from the close on. */
  private volatile boolean isInterrupted;

  private volatile boolean isClosed;
  private volatile boolean needsFull;
  private volatile BooleanSupplier isDiskExhausted = () -> false;

  public StateSaver(
      String groupId,
      StoreOwner owner,
      SnapshotFiles files,
      CheckpointWriter checkpoints,
      Executor background) {
    this.checkpoints = checkpoints;
    this.groupId = groupId;
    this.owner = owner;
    this.files = files;
    this.erasure = new SnapshotErasure(files);
    this.increments = files.increments();
    this.background = background;
  }

  /** Makes large files fail while a check of the disk, which may block, returns true. */
  public void failWhile(BooleanSupplier isDiskExhausted) {
    this.isDiskExhausted = isDiskExhausted;
  }

  public SnapshotErasure erasure() {
    return erasure;
  }

  /** The position of the newest increment or snapshot. */
  public Position savedPosition() {
    return increments.position();
  }

  /** Whether damage or a gap in the history has stopped the increments until the next snapshot. */
  public boolean needsFullSnapshot() {
    return needsFull;
  }

  /** The saved state; change it only within {@link #exclusively}. */
  Increments increments() {
    return increments;
  }

  /** Records that the store was replaced by a snapshot, so that all of it is saved. */
  void snapshotLoaded() {
    needsFull = false;
  }

  /** Cancels increments and merges, and runs a change of the store or the saved state alone. */
  void exclusively(Runnable change) {
    isInterrupted = true;
    lock.lock();
    try {
      change.run();
      keepChanges(owner.handle().store());
    } finally {
      isInterrupted = false;
      lock.unlock();
    }
  }

  private boolean isCancelled() {
    return isInterrupted || isClosed;
  }

  private void keepChanges(MvccStore store) {
    store.keepChangesAfter(needsFull ? Long.MAX_VALUE : increments.position().revision());
  }

  /**
   * Pins the store on the apply thread, and writes a snapshot in the background. Unless pinning
   * throws, it completes the callback in every case: Raft takes no further snapshot until then.
   */
  public void saveSnapshot(Path directory, SnapshotDone done) {
    StoreHandle handle = owner.handle();
    if (!handle.acquire()) {
      throw new IllegalStateException("the store is closed");
    }
    pendingSnapshots.incrementAndGet();
    PendingSnapshot snapshot;
    try {
      handle.store().keepChangesAfter(increments.position().revision());
      snapshot = new PendingSnapshot(handle, handle.pin(), handle.store().position());
    } catch (Throwable e) {
      pendingSnapshots.decrementAndGet();
      handle.release();
      throw e;
    }
    try {
      background.execute(() -> complete(snapshot, directory, done));
    } catch (RejectedExecutionException e) {
      release(snapshot);
      done.failed(e);
    }
  }

  private record PendingSnapshot(StoreHandle handle, PinnedView view, Position position) {}

  private void release(PendingSnapshot snapshot) {
    try {
      snapshot.view().close();
    } finally {
      pendingSnapshots.decrementAndGet();
      snapshot.handle().release();
    }
  }

  private void complete(PendingSnapshot snapshot, Path directory, SnapshotDone done) {
    try {
      try {
        // The log is about to be truncated, and a store that is behind it would have to be rebuilt.
        checkpoints.catchUpWith(snapshot.position());
        writeAlone(snapshot, directory);
      } finally {
        release(snapshot);
      }
    } catch (Throwable e) {
      // Unless the store has failed, a failed snapshot only delays the truncation of the log.
      failIfOfStore(e);
      done.failed(e);
      return;
    }
    done.succeeded();
  }

  private void writeAlone(PendingSnapshot snapshot, Path directory) {
    lock.lock();
    try {
      write(snapshot, directory);
    } finally {
      // Also after a failure: a replica that needs a full snapshot must not hoard its history.
      keepChanges(snapshot.handle().store());
      lock.unlock();
    }
  }

  private void write(PendingSnapshot snapshot, Path directory) {
    MvccStore store = snapshot.handle().store();
    Position position = snapshot.position();
    boolean isIncremental =
        !needsFull
            && increments.position().appliedIndex() <= position.appliedIndex()
            && increments.suitsSnapshot(store.sizeBytes())
            && !erasure.isFullSnapshotDue(position.appliedIndex(), store.sizeBytes(), directory)
            && tryIncrements(() -> {
              if (increments.isAtLimit()) {
                mergeIncrements();
              }
              append(store, position);
            });
    if (isIncremental) {
      writeIncremental(directory);
    } else {
      files.write(SavedRows.whole(snapshot.view(), isDiskExhausted), directory);
      needsFull = false;
    }
  }

  private void writeIncremental(Path directory) {
    try {
      increments.writeSnapshot(directory);
    } catch (SnapshotDamagedException e) {
      needsFull = true;
      throw e;
    }
  }

  private void append(MvccStore store, Position position) {
    Position saved = increments.position();
    if (position.appliedIndex() > saved.appliedIndex()) {
      increments.append(
          position,
          sink -> SavedRows.changes(store, saved, position, new SpaceCheck(sink, isDiskExhausted)),
          this::isCancelled);
    }
  }

  /** Returns false, and requires a full snapshot, if the work finds damage or a gap. */
  private boolean tryIncrements(Runnable work) {
    try {
      work.run();
      return true;
    } catch (IncompleteChangesException | SnapshotDamagedException e) {
      LOG.warn("group {}: the next snapshot is a full one: {}", groupId, e.getMessage());
      needsFull = true;
      return false;
    }
  }

  private void failIfOfStore(Throwable error) {
    if (error instanceof StoreFailedException && !isClosed) {
      owner.fail(error);
    }
  }

  /**
   * Writes an increment on the calling thread, unless a snapshot or a merge is in progress.
   *
   * @throws UncheckedIOException when the file can't be written, or the last merge has failed; the
   *     store then stops keeping changes for it, since the disk may be full
   */
  public void saveIncrement() {
    UncheckedIOException failure = mergeFailure.getAndSet(null);
    if (failure != null) {
      stopKeepingChanges();
      throw failure;
    }
    if (needsFull || !lock.tryLock()) {
      return;
    }
    try {
      StoreHandle handle = owner.handle();
      if (!isCancelled() && !increments.isAtLimit() && handle.acquire()) {
        try {
          saveIncrement(handle.store());
        } finally {
          handle.release();
        }
      }
    } catch (CancellationException e) {
      LOG.debug("group {}: an increment was cancelled", groupId, e);
    } catch (StoreFailedException e) {
      failIfOfStore(e);
    } finally {
      lock.unlock();
    }
    mergeIfDue();
  }

  private void saveIncrement(MvccStore store) {
    // The order matters: what the store has dropped is compacted in this position, and a snapshot
    // that is not pending yet will pin this position or a later one.
    keepChanges(store);
    Position position = store.position();
    if (pendingSnapshots.get() > 0) {
      return;
    }
    try {
      tryIncrements(() -> append(store, position));
    } catch (UncheckedIOException e) {
      stopKeepingChanges();
      throw e;
    }
    keepChanges(store);
  }

  /** Lets the store drop compacted history that is in no increment, until the next one begins. */
  public void stopKeepingChanges() {
    owner.handle().store().keepChangesAfter(Long.MAX_VALUE);
  }

  private void mergeIncrements() {
    increments.merge(() -> {
      SpaceCheck.require(isDiskExhausted);
      return isCancelled();
    });
  }

  private void mergeIfDue() {
    if (increments.isMergeDue() && isMergeQueued.compareAndSet(false, true)) {
      try {
        background.execute(this::merge);
      } catch (RejectedExecutionException e) {
        LOG.debug("group {}: the node stops, so no increments are merged", groupId, e);
      }
    }
  }

  private void merge() {
    lock.lock();
    try {
      if (!isCancelled() && !needsFull && increments.isMergeDue()) {
        tryIncrements(this::mergeIncrements);
      }
    } catch (CancellationException e) {
      LOG.debug("group {}: a merge of increments was cancelled", groupId, e);
    } catch (UncheckedIOException e) {
      mergeFailure.set(e);
    } finally {
      isMergeQueued.set(false);
      lock.unlock();
    }
  }

  /**
   * Verifies the increments and their base as background work. If they are damaged, the next
   * snapshot is a full one.
   *
   * @return whether they are intact
   */
  public boolean scrubIncrements() {
    try {
      Runnable verification;
      lock.lock();
      try {
        verification = increments.scrub();
      } finally {
        lock.unlock();
      }
      verification.run();
      return true;
    } catch (SnapshotDamagedException e) {
      LOG.error("group {}: its increments are damaged: {}", groupId, e.getMessage());
      requireFullSnapshot();
      return false;
    }
  }

  /** Makes the next snapshot a full one, which shares no file with earlier ones. */
  public void requireFullSnapshot() {
    needsFull = true;
  }

  /**
   * Cancels increments and merges, and waits for them.
   *
   * @param isStateSuspect discards the increments, so that the next start replays the log
   */
  public void close(boolean isStateSuspect) {
    isClosed = true;
    lock.lock();
    try {
      if (isStateSuspect) {
        increments.clear();
      }
    } catch (UncheckedIOException e) {
      LOG.warn("group {}: its increments were not discarded", groupId, e);
    } finally {
      lock.unlock();
    }
  }
}
