package io.quorate.cli.bench.load;

/** An event loop's clock. */
interface LoopClock {
  long nanoTime();

  /** Runs the task on the event loop after the delay. */
  void schedule(long delayNanos, Runnable task);
}
