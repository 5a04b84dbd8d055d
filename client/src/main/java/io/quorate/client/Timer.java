package io.quorate.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Schedules a task. The JDK's one timer thread is shared by the whole process, so tasks run on the
 * default asynchronous executor.
 */
final class Timer {
  private Timer() {}

  /** Runs the task after the delay, unless the returned future is cancelled first. */
  static Future<?> in(Duration delay, Runnable task) {
    CompletableFuture<Boolean> due =
        new CompletableFuture<Boolean>()
            .completeOnTimeout(true, Math.max(0, delay.toNanos()), TimeUnit.NANOSECONDS);
    var unused = due.thenRunAsync(task);
    return due;
  }
}
