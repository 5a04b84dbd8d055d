package io.quorate.storage.data.apply.saving;

import io.quorate.storage.data.apply.state.StoreHandle;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.MvccStore.PendingCheckpoint;
import io.quorate.storage.data.mvcc.Position;
import io.quorate.storage.data.mvcc.StoreFailedException;
import io.quorate.storage.data.raft.StateMachine.LogEntries;
import io.quorate.storage.platform.file.UncheckedIo;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the checkpoints of a replica's store. A start opens the last one, and replays the log from
 * there. The apply thread pauses only while a checkpoint is frozen, which needs no sync.
 *
 * <p>A replica can apply a committed entry before its own log has it. A checkpoint waits for the
 * log, because after a lost quorum the replica would skip new entries at those indexes.
 * Thread-safe.
 */
public final class CheckpointWriter {
  private static final Logger LOG = LoggerFactory.getLogger(CheckpointWriter.class);

  /** One thread writes the checkpoints of all groups, so it does not wait long for one of them. */
  private static final long MAX_WAIT_MS = 2_000;

  private static final int PATIENT_ATTEMPTS = 60;
  private static final long LOG_POLL_MS = 2;
  private static final int REPORTED_FAILURES = 3;

  /** A put can copy a leaf of many times its size, which a replay must then read from disk. */
  private static final int FILE_BYTES_PER_LOG_BYTE = 4;

  private final String groupId;
  private final StoreOwner owner;
  private final StoreOpener opener;
  private final UnsavedLog unsaved = new UnsavedLog();

  /** Held during each run of entries. It is fair, since a busy apply thread retakes it at once. */
  private final ReentrantLock applying = new ReentrantLock(true);

  /** Held from the freeze of a checkpoint to its end. */
  private final ReentrantLock writing = new ReentrantLock();

  /** In a row. */
  private final AtomicInteger failures = new AtomicInteger();

  private volatile String lastError = "";

  /** Null for a store that runs without Raft. */
  private volatile @Nullable LogEntries log;

  /**
   * What a checkpoint would gain.
   *
   * @param replayBytes stands for the time of a replay, in bytes of the log; 0 if nothing changed
   * @param freedBytes the files that it would delete
   * @param isFirst whether the store has entries, but no checkpoint
   */
  public record Backlog(long replayBytes, long freedBytes, boolean isFirst) {
    public static final Backlog NONE = new Backlog(0, 0, false);

    /** Less space is not worth a checkpoint of its own. */
    public static final long LEAST_FREED_BYTES = 1 << 20;

    /** The first write to a leaf after a checkpoint leaves the leaf's old copy behind. */
    public boolean mayHaveGarbage() {
      return replayBytes * FILE_BYTES_PER_LOG_BYTE + freedBytes >= LEAST_FREED_BYTES;
    }
  }

  public CheckpointWriter(String groupId, StoreOwner owner, StoreOpener opener) {
    this.groupId = groupId;
    this.owner = owner;
    this.opener = opener;
  }

  /** Makes checkpoints wait until a log has their last entry. */
  public void follow(LogEntries entries) {
    log = entries;
  }

  /** Begins a run of entries, which {@link #endRun} must end; for the apply thread. */
  public void beginRun() {
    applying.lock();
  }

  /** See {@link UnsavedLog#applied}. */
  public void endRun(long entryBytes, long operations) {
    unsaved.applied(entryBytes, operations);
    applying.unlock();
  }

  /** See {@link UnsavedLog}. */
  public long unsavedLogBytes() {
    return unsaved.bytes();
  }

  public Backlog backlog() {
    StoreHandle handle = owner.handle();
    if (owner.hasFailed() || !handle.acquire()) {
      return Backlog.NONE;
    }
    try {
      MvccStore store = handle.store();
      MvccStore.Unsaved files = store.unsaved();
      long bytes = Math.max(unsaved.bytes(), files.writtenBytes() / FILE_BYTES_PER_LOG_BYTE);
      boolean hasChanged = hasChanged(store);
      return new Backlog(
          hasChanged ? Math.max(1, bytes) : 0,
          files.obsoleteBytes(),
          hasChanged && store.saved().isEmpty());
    } catch (StoreFailedException e) {
      owner.fail(e);
      return Backlog.NONE;
    } finally {
      handle.release();
    }
  }

  private static boolean hasChanged(MvccStore store) {
    return !savedPosition(store).equals(store.position());
  }

  private static Position savedPosition(MvccStore store) {
    return store.saved().map(MvccStore.Saved::position).orElse(Position.EMPTY);
  }

  /** The replica was too busy or too far ahead of its log, which is expected to pass. */
  private static final class BusyException extends IOException {
    BusyException(String message) {
      super(message);
    }
  }

  /** For an erasure, which would have to begin again if a busy moment failed one of its steps. */
  MvccStore.Writer patient() {
    return new MvccStore.Writer() {
      @Override
      public void betweenWrites(Runnable step) throws IOException {
        retryWhileBusy(() -> CheckpointWriter.this.betweenWrites(step));
      }

      @Override
      public void checkpoint() throws IOException {
        retryWhileBusy(CheckpointWriter.this::checkpoint);
      }
    };
  }

  private void retryWhileBusy(UncheckedIo.Action action) throws IOException {
    for (int attempt = 1; ; attempt++) {
      try {
        action.run();
        return;
      } catch (BusyException e) {
        if (attempt == PATIENT_ATTEMPTS || owner.isClosed()) {
          throw e;
        }
      }
    }
  }

  private void betweenWrites(Runnable step) throws IOException {
    try {
      if (!applying.tryLock(MAX_WAIT_MS, TimeUnit.MILLISECONDS)) {
        throw new BusyException("the replica is still applying a run of entries");
      }
    } catch (InterruptedException e) {
      throw interrupted();
    }
    try {
      // A failed run has left changes that no position describes.
      if (owner.hasFailed()) {
        throw new IOException("the replica has failed");
      }
      step.run();
    } finally {
      applying.unlock();
    }
  }

  private static IOException interrupted() {
    Thread.currentThread().interrupt();
    return new InterruptedIOException("the checkpoint was interrupted");
  }

  /**
   * Writes a checkpoint of all that was published before the call, and blocks.
   *
   * @throws IOException if it was not written. A failed store also stops the replica
   */
  public void checkpoint() throws IOException {
    StoreHandle handle = owner.handle();
    if (!handle.acquire()) {
      throw new IOException("the store is closed");
    }
    writing.lock();
    try {
      write(handle, () -> owner.requireInUse(handle));
      failures.set(0);
    } catch (BusyException e) {
      throw e;
    } catch (IOException e) {
      throw counted(e);
    } catch (CancellationException e) {
      throw new IOException("the store is closed", e);
    } catch (UncheckedIOException e) {
      throw counted(Objects.requireNonNull(e.getCause()));
    } catch (StoreFailedException e) {
      owner.fail(e);
      throw new IOException(e.getMessage(), e);
    } finally {
      writing.unlock();
      handle.release();
    }
  }

  private IOException counted(IOException error) {
    lastError = error.toString();
    failures.incrementAndGet();
    return error;
  }

  /** Writes a checkpoint unless the last one has reached a position. */
  void catchUpWith(Position position) throws IOException {
    if (savedPosition(owner.handle().store()).appliedIndex() < position.appliedIndex()) {
      retryWhileBusy(this::checkpoint);
    }
  }

  /**
   * Runs work that writes checkpoints within a run of entries, right after the apply thread has
   * published. It interrupts the run, because a checkpoint takes its locks in the other order.
   */
  public void betweenEntries(Runnable work) {
    applying.unlock();
    try {
      work.run();
    } finally {
      applying.lock();
    }
  }

  /** Why the last checkpoints have failed; empty after a success, and after only a few attempts. */
  public Optional<String> failure() {
    return Optional.of(lastError).filter(_ -> failures.get() >= REPORTED_FAILURES);
  }

  /** Saves the changes of a sound store that nobody uses any more. */
  public void beforeClose(StoreHandle handle) {
    try {
      if (hasChanged(handle.store()) || handle.store().unsaved().obsoleteBytes() > 0) {
        write(handle, () -> {});
      }
    } catch (IOException | UncheckedIOException | StoreFailedException e) {
      LOG.warn("no last checkpoint written group={} error={}", groupId, e.getMessage());
    }
  }

  private void write(StoreHandle handle, Runnable beforeStep) throws IOException {
    Freeze freeze = new Freeze(handle, beforeStep);
    betweenWrites(freeze);
    try (PendingCheckpoint pending = freeze.result()) {
      awaitLog(pending.position(), beforeStep);
      pending.commit(beforeStep);
    }
    unsaved.savedUpTo(freeze.logMark);
    opener.deleteEarlierFormat();
  }

  private final class Freeze implements Runnable {
    private final StoreHandle handle;
    private final Runnable check;
    private @Nullable PendingCheckpoint pending;
    private long logMark;

    Freeze(StoreHandle handle, Runnable check) {
      this.handle = handle;
      this.check = check;
    }

    @Override
    public void run() {
      check.run();
      logMark = unsaved.mark();
      pending = handle.store().freeze(SavedUsage.bytes(handle.usage().byTenant()));
    }

    PendingCheckpoint result() {
      return Objects.requireNonNull(pending);
    }
  }

  private void awaitLog(Position position, Runnable beforeStep) throws IOException {
    LogEntries entries = log;
    for (long waitedMs = 0; entries != null && !isIn(entries, position); waitedMs += LOG_POLL_MS) {
      // The log of a closed replica does not grow any more.
      if (waitedMs >= MAX_WAIT_MS || owner.isClosed()) {
        throw new BusyException("the log does not have entry " + position.appliedIndex() + " yet");
      }
      beforeStep.run();
      try {
        Thread.sleep(LOG_POLL_MS);
      } catch (InterruptedException e) {
        throw interrupted();
      }
    }
  }

  private static boolean isIn(LogEntries entries, Position position) throws IOException {
    try {
      return position.appliedIndex() < entries.firstIndex()
          || entries.has(position.appliedIndex(), position.appliedTerm());
    } catch (IllegalStateException e) {
      throw new IOException("the log can't be read: " + e.getMessage(), e);
    }
  }
}
