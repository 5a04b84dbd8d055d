package io.quorate.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Schedules tasks on daemon threads that end when they are idle. It uses neither the JDK's timer
 * thread nor the common pool, because the application can block both, and deadlines must still
 * fire. Thread-safe.
 */
final class Timer {
  private static final long IDLE_SECONDS = 10;
  private static final int MAX_WORKERS = 256;

  private static final ScheduledThreadPoolExecutor SCHEDULER = scheduler();

  /** A task can run the application's callbacks, so it does not queue behind another one. */
  private static final Executor WORKERS =
      new ThreadPoolExecutor(
          0,
          MAX_WORKERS,
          IDLE_SECONDS,
          TimeUnit.SECONDS,
          new SynchronousQueue<>(),
          daemons("quorate-timer-task"),
          new ThreadPoolExecutor.CallerRunsPolicy());

  private Timer() {}

  /** Runs the task after the delay, unless the returned future is cancelled first. */
  static Future<?> in(Duration delay, Runnable task) {
    return SCHEDULER.schedule(() -> WORKERS.execute(task), delay.toNanos(), TimeUnit.NANOSECONDS);
  }

  /** Returns a future that completes after the delay. */
  static CompletableFuture<Boolean> after(Duration delay) {
    CompletableFuture<Boolean> due = new CompletableFuture<>();
    Future<?> timer = in(delay, () -> due.complete(true));
    var _ = due.whenComplete((result, error) -> timer.cancel(false));
    return due;
  }

  private static ScheduledThreadPoolExecutor scheduler() {
    var scheduler = new ScheduledThreadPoolExecutor(1, daemons("quorate-timer"));
    scheduler.setRemoveOnCancelPolicy(true);
    scheduler.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
    scheduler.allowCoreThreadTimeOut(true);
    return scheduler;
  }

  private static ThreadFactory daemons(String name) {
    return task -> {
      Thread thread = new Thread(task, name);
      thread.setDaemon(true);
      return thread;
    };
  }
}
