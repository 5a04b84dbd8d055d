package io.quorate.proto.time;

import java.util.concurrent.ScheduledExecutorService;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A periodic task that logs a failure and is retried at its next period. Without this wrapper, a
 * scheduler never again runs a task that has thrown.
 *
 * @param name for the log
 */
public record RepeatedTask(String name, Runnable task) implements Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(RepeatedTask.class);

  @Override
  public void run() {
    try {
      task.run();
    } catch (RuntimeException | Error e) {
      LOG.error("{} failed, and is tried again at its next time", name, e);
    }
  }

  /** Runs this task on an {@link AlignedTimer}, until the scheduler is shut down. */
  public void start(ScheduledExecutorService scheduler, long firstAfterMs, long periodMs) {
    var _ = AlignedTimer.start(scheduler, firstAfterMs, periodMs, this);
  }
}
