package io.quorate.storage.platform.file;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.UncheckedIOException;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes growing files to disk in small steps, in the background. Left to itself, the kernel writes
 * hundreds of megabytes at once, as it also does when any process calls {@code sync}, and every
 * sync of the log waits for them. It promises no durability. Thread-safe.
 */
public final class WriteBehind {
  public static final int STEP_BYTES = DurableFiles.BYTES_PER_SYNC;

  private static final Logger LOG = LoggerFactory.getLogger(WriteBehind.class);
  private static final int MAX_WAITING_STEPS = 512;
  private static final WriteBehind SHARED = new WriteBehind(MAX_WAITING_STEPS);

  private final ThreadPoolExecutor thread;

  WriteBehind(int maxWaitingSteps) {
    thread =
        new ThreadPoolExecutor(
            1,
            1,
            1,
            TimeUnit.MINUTES,
            new ArrayBlockingQueue<>(maxWaitingSteps),
            new DefaultThreadFactory("write-behind", true),
            new ThreadPoolExecutor.DiscardOldestPolicy());
    thread.allowCoreThreadTimeOut(true);
  }

  /** The instance that all files share. */
  public static WriteBehind shared() {
    return SHARED;
  }

  /**
   * Queues the sync of about {@link #STEP_BYTES} that were just written, and never blocks. If the
   * disk can't keep up, the oldest steps are left to the kernel.
   */
  public void add(Runnable sync) {
    thread.execute(() -> {
      try {
        sync.run();
      } catch (UncheckedIOException e) {
        LOG.error("a part of a file was not written to disk", e);
      }
    });
  }
}
