package io.quorate.proto.time;

import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Repeats a task, such as a sweep for deadlines, only while there is work for it, and once more
 * afterwards. For one thread.
 */
public final class OnDemandTimer {
  private final Consumer<Runnable> afterPeriod;
  private final BooleanSupplier hasWork;
  private final Runnable task;
  private boolean isScheduled;

  /**
   * Creates a timer that does not run yet.
   *
   * @param afterPeriod runs its argument once, on this thread, after the period
   */
  public OnDemandTimer(Consumer<Runnable> afterPeriod, BooleanSupplier hasWork, Runnable task) {
    this.afterPeriod = afterPeriod;
    this.hasWork = hasWork;
    this.task = task;
  }

  /** Starts the timer unless it runs. To be called whenever work is added. */
  public void arm() {
    if (!isScheduled) {
      isScheduled = true;
      afterPeriod.accept(this::run);
    }
  }

  public boolean isArmed() {
    return isScheduled;
  }

  private void run() {
    isScheduled = false;
    if (hasWork.getAsBoolean()) {
      arm();
    }
    task.run();
  }
}
