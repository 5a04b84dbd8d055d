package io.quorate.storage.data.mvcc.mapdb;

import io.quorate.storage.data.mvcc.StoreDamagedException;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Seals the full files of one history on another thread, so that writes don't wait for the sort. At
 * most one file is pending: if the other thread has not begun when the next file is full, the
 * writer seals the pending one itself. Guarded by the lock of its history.
 */
final class Sealer {
  private static final Logger LOG = LoggerFactory.getLogger(Sealer.class);

  private final Executor executor;
  private @Nullable Task pending;

  /** The sealing of one file, which the first thread to get there does. Thread-safe. */
  static final class Task implements Runnable {
    private final Generation generation;
    private final AtomicBoolean isTaken = new AtomicBoolean();
    private final CompletableFuture<Boolean> done = new CompletableFuture<>();

    private Task(Generation generation) {
      this.generation = generation;
    }

    @Override
    public void run() {
      if (isTaken.compareAndSet(false, true)) {
        try {
          generation.seal();
          done.complete(true);
        } catch (Throwable e) {
          // Otherwise finish() would wait for ever after an Error; it throws this instead.
          done.completeExceptionally(e);
        }
      }
    }

    /** Returns once the file is sealed, or throws why it could not be. */
    void finish() throws IOException {
      run();
      try {
        var _ = done.join();
      } catch (CompletionException e) {
        if (e.getCause() instanceof StoreDamagedException damage) {
          throw damage;
        }
        throw new IOException("can't seal " + generation.file().getFileName(), e.getCause());
      }
    }
  }

  Sealer(Executor executor) {
    this.executor = executor;
  }

  /** Begins to seal a generation, which must stay retained until {@link #finish}. */
  void start(Generation full) throws IOException {
    finish();
    Task task = new Task(full);
    pending = task;
    executor.execute(task);
  }

  boolean isSealing(Generation generation) {
    return pending != null && pending.generation == generation;
  }

  @Nullable Task pending() {
    return pending;
  }

  /** Finishes the pending task, if there is one. */
  void finish() throws IOException {
    Task last = pending;
    pending = null;
    if (last != null) {
      last.finish();
    }
  }

  /** Returns once no thread uses the pending file, which is about to be deleted. */
  void cancel() {
    try {
      finish();
    } catch (IOException | StoreDamagedException e) {
      LOG.debug("a history file that is being discarded was not sealed", e);
    }
  }
}
