package io.quorate.cli.machine;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Waits for a condition that only another process can make true. */
final class Poll {
  private static final long INTERVAL_MS = 400;

  interface Condition {
    boolean holds() throws IOException, InterruptedException;
  }

  private Poll() {}

  /** Returns whether the condition has held within the time. */
  static boolean until(Duration limit, Condition condition)
      throws IOException, InterruptedException {
    long deadline = System.nanoTime() + limit.toNanos();
    while (!condition.holds()) {
      if (System.nanoTime() - deadline > 0) {
        return false;
      }
      TimeUnit.MILLISECONDS.sleep(INTERVAL_MS);
    }
    return true;
  }
}
