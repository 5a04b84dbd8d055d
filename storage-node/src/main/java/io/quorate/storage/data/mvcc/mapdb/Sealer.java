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

  private record Pending(Generation generation, Runnable task, CompletableFuture<Boolean> done) {}

  private final Executor executor;
  private @Nullable Pending pending;

  Sealer(Executor executor) {
    this.executor = executor;
  }

  /** Begins to seal a generation, which must stay retained until {@link #finish}. */
  void start(Generation full) throws IOException {
    finish();
    AtomicBoolean isTaken = new AtomicBoolean();
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    Runnable task =
        () -> {
          if (isTaken.compareAndSet(false, true)) {
            try {
              full.seal();
              done.complete(true);
            } catch (Throwable e) {
              // Otherwise finish() would wait for ever after an Error; it throws this instead.
              done.completeExceptionally(e);
            }
          }
        };
    pending = new Pending(full, task, done);
    executor.execute(task);
  }

  boolean isSealing(Generation generation) {
    return pending != null && pending.generation() == generation;
  }

  /** Returns once the pending file is sealed, or throws why it could not be. */
  void finish() throws IOException {
    if (pending == null) {
      return;
    }
    Pending last = pending;
    pending = null;
    last.task().run();
    try {
      var unused = last.done().join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof StoreDamagedException damage) {
        throw damage;
      }
      throw new IOException("can't seal " + last.generation().file().getFileName(), e.getCause());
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
