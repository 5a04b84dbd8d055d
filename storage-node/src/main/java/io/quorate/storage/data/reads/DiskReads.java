package io.quorate.storage.data.reads;

import io.quorate.runtime.fair.Work;
import io.quorate.storage.data.mvcc.DiskWaits;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The threads of a node that may wait for the disk. There are more of them than cores, so that the
 * disk gets several requests at a time, and reads of cached keys don't queue behind them.
 * Thread-safe.
 */
public final class DiskReads {
  public static final int THREADS = 16;

  private static final Logger LOG = LoggerFactory.getLogger(DiskReads.class);

  private final Executor threads;

  /**
   * Creates the reads of a bounded pool.
   *
   * @param threads runs {@link ReadTask}s, as {@link FairReads} does
   */
  public DiskReads(Executor threads) {
    this.threads = threads;
  }

  /** Runs a task, or its refusal if too many wait. */
  public void execute(ReadTask task) {
    try {
      threads.execute(task);
    } catch (RejectedExecutionException full) {
      task.refusal().run();
    }
  }

  /**
   * Brings what some short reads need into the page cache, in parallel. It does not wait, and ends
   * by calling one of the two callbacks.
   *
   * @param line as {@link ReadTask#tenantId}
   * @param items at least one
   * @param done gets the {@link Work} of each item's reads from disk, on one of the threads
   * @param refusal as {@link ReadTask#refusal}, if a part of the items was shed
   */
  public <T> void preload(
      int line, List<T> items, Consumer<T> read, Consumer<long[]> done, Runnable refusal) {
    long[] work = new long[items.size()];
    int parts = Math.min(THREADS, items.size());
    AtomicInteger unfinished = new AtomicInteger(parts);
    AtomicBoolean isRefused = new AtomicBoolean();
    Runnable refuseOnce =
        () -> {
          if (!isRefused.getAndSet(true)) {
            refusal.run();
          }
        };
    for (int part = 0; part < parts; part++) {
      int first = part;
      Runnable fetch =
          () -> {
            try {
              for (int i = first; i < work.length && !isRefused.get(); i += parts) {
                work[i] = (long) Work.DISK_READ * preloadQuietly(items.get(i), read);
              }
            } finally {
              if (unfinished.decrementAndGet() == 0) {
                done.accept(work);
              }
            }
          };
      execute(new ReadTask(line, (long) Work.DISK_READ * work.length / parts, fetch, refuseOnce));
    }
  }

  private static <T> int preloadQuietly(T item, Consumer<T> read) {
    try {
      return DiskWaits.count(() -> read.accept(item));
    } catch (RuntimeException e) {
      // The read whose result counts follows, and reports a lasting failure.
      LOG.debug("data not preloaded", e);
      return 0;
    }
  }
}
