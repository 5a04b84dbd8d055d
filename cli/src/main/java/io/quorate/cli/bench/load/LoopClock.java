package io.quorate.cli.bench.load;

/** An event loop's clock. */
interface LoopClock {
  long nanoTime();

  /** Runs it on the event loop. */
  void schedule(long delayNanos, Runnable task);
}
