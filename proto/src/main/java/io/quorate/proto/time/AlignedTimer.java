package io.quorate.proto.time;

import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Timer coalescing: runs a task at the multiples of its period on the monotonic clock, so that the
 * periodic tasks of a process share their wake-ups. In an idle process, a wake-up with its cold
 * caches costs more than most tasks do. Missed runs are skipped, and a task that throws is not run
 * again. Thread-safe.
 */
public final class AlignedTimer {
  private final ScheduledExecutorService scheduler;
  private final long periodMs;
  private final Runnable task;

  // Guarded by this.
  private @Nullable Future<?> next;
  private boolean isCancelled;

  private AlignedTimer(ScheduledExecutorService scheduler, long periodMs, Runnable task) {
    this.scheduler = scheduler;
    this.periodMs = periodMs;
    this.task = task;
  }

  /**
   * Runs a task until the timer is cancelled or the scheduler is shut down. The first run is not
   * aligned.
   */
  public static AlignedTimer start(
      ScheduledExecutorService scheduler, long firstAfterMs, long periodMs, Runnable task) {
    AlignedTimer timer = new AlignedTimer(scheduler, periodMs, task);
    timer.schedule(TimeUnit.MILLISECONDS.toNanos(firstAfterMs));
    return timer;
  }

  /** As {@link Vertx#setPeriodic}, but aligned. */
  public static long setPeriodic(Vertx vertx, long periodMs, Handler<Long> task) {
    return vertx.setPeriodic(delayMs(periodMs), periodMs, task);
  }

  /** The time until the next multiple of a period. */
  public static long delayNanos(long periodMs) {
    long periodNanos = TimeUnit.MILLISECONDS.toNanos(periodMs);
    return periodNanos - Math.floorMod(System.nanoTime(), periodNanos);
  }

  /** The first delay that aligns a timer with a fixed rate. */
  public static long delayMs(long periodMs) {
    return TimeUnit.NANOSECONDS.toMillis(delayNanos(periodMs)) + 1;
  }

  private synchronized void schedule(long delayNanos) {
    if (!isCancelled) {
      next = scheduler.schedule(this::run, delayNanos, TimeUnit.NANOSECONDS);
    }
  }

  private void run() {
    // A scheduler that was shut down still runs its delayed tasks.
    if (scheduler.isShutdown()) {
      return;
    }
    task.run();
    try {
      schedule(delayNanos(periodMs));
    } catch (RejectedExecutionException shutDownMeanwhile) {
      cancel();
    }
  }

  /** A run that has begun is not interrupted. */
  public synchronized void cancel() {
    isCancelled = true;
    if (next != null) {
      next.cancel(false);
    }
  }
}
