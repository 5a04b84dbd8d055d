package io.quorate.storage.file;

import com.sun.management.OperatingSystemMXBean;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.quorate.proto.time.RepeatedTask;
import java.lang.management.ManagementFactory;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes growing files to disk in small steps, in the background. Left to itself, the kernel writes
 * hundreds of megabytes at once, and every sync of the log waits for them. It promises no
 * durability.
 *
 * <p>The steps stay as far behind the writers as the kernel allows by default, so the page cache
 * absorbs a burst of writes and the log has the disk to itself meanwhile. Thread-safe.
 */
public final class WriteBehind {
  public static final int STEP_BYTES = DurableFiles.BYTES_PER_SYNC;

  /** Linux writes a file that has been dirty for 30 seconds. */
  static final long DELAY_MS = 20_000;

  /** Linux begins to write when a tenth of the available memory is dirty. */
  private static final int MEMORY_DIVISOR = 32;

  private static final long CHECK_MS = 100;

  private final long maxWaitingSteps;
  private final LongSupplier monotonicMs;

  // Guarded by this.
  private final Deque<Step> steps = new ArrayDeque<>();

  private record Step(long dueMs, Runnable sync) {}

  WriteBehind(long maxWaitingSteps, LongSupplier monotonicMs) {
    this.maxWaitingSteps = maxWaitingSteps;
    this.monotonicMs = monotonicMs;
  }

  /** The instance that all files share. Its thread starts at the first call. */
  public static WriteBehind shared() {
    return Shared.INSTANCE;
  }

  private static final class Shared {
    static final WriteBehind INSTANCE = start();

    private static WriteBehind start() {
      long memoryBytes =
          ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();
      WriteBehind writer =
          new WriteBehind(
              Math.max(1, memoryBytes / MEMORY_DIVISOR / STEP_BYTES),
              () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
      var unused =
          Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("write-behind", true))
              .scheduleWithFixedDelay(
                  new RepeatedTask("writing files to disk", writer::syncDueSteps),
                  CHECK_MS,
                  CHECK_MS,
                  TimeUnit.MILLISECONDS);
      return writer;
    }
  }

  /**
   * Queues the sync of about {@link #STEP_BYTES} that were just written, and never blocks. If the
   * disk can't keep up, the oldest steps are left to the kernel.
   */
  public synchronized void add(Runnable sync) {
    steps.add(new Step(monotonicMs.getAsLong() + DELAY_MS, sync));
    if (steps.size() > 2 * maxWaitingSteps) {
      steps.remove();
    }
  }

  void syncDueSteps() {
    for (Step step = takeDue(); step != null; step = takeDue()) {
      step.sync().run();
    }
  }

  private synchronized @Nullable Step takeDue() {
    Step oldest = steps.peek();
    boolean isDue =
        oldest != null
            && (steps.size() > maxWaitingSteps || monotonicMs.getAsLong() >= oldest.dueMs());
    return isDue ? steps.remove() : null;
  }
}
