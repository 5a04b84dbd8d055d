package io.quorate.storage.data.group;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/** Schedules delayed tasks. */
public interface TaskTimer {
  /** Runs tasks on the JDK's timer thread, so they must not block. */
  TaskTimer SYSTEM =
      (delayMs, task) -> {
        CompletableFuture<Boolean> isDue = new CompletableFuture<>();
        var _ =
            isDue
                .completeOnTimeout(true, delayMs, TimeUnit.MILLISECONDS)
                .thenAccept(due -> {
                  if (due) {
                    task.run();
                  }
                });
        return () -> isDue.complete(false);
      };

  /** Runs the task once after the delay; the returned action cancels it. */
  Runnable after(long delayMs, Runnable task);

  /** Completes after the delay. */
  default CompletionStage<Boolean> delay(long delayMs) {
    CompletableFuture<Boolean> passed = new CompletableFuture<>();
    after(delayMs, () -> passed.complete(true));
    return passed;
  }

  static TaskTimer of(ScheduledExecutorService scheduler) {
    return (delayMs, task) -> {
      try {
        ScheduledFuture<?> future = scheduler.schedule(task, delayMs, TimeUnit.MILLISECONDS);
        return () -> future.cancel(false);
      } catch (RejectedExecutionException e) {
        if (!scheduler.isShutdown()) {
          throw e;
        }
        // The node is stopping, and the next leader continues.
        return () -> {};
      }
    };
  }
}
