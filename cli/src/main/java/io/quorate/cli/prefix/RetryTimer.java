package io.quorate.cli.prefix;

import java.util.concurrent.TimeUnit;

/** The time of the next attempt, with a backoff from a second to a minute. For one thread. */
public final class RetryTimer {
  private static final long MAX_SECONDS = 60;

  private long seconds;
  private long sinceNanos = System.nanoTime();

  public boolean isDue() {
    return System.nanoTime() - sinceNanos >= TimeUnit.SECONDS.toNanos(seconds);
  }

  /** Doubles the delay, and returns it in seconds. */
  public long backOff() {
    sinceNanos = System.nanoTime();
    seconds = Math.min(Math.max(1, 2 * seconds), MAX_SECONDS);
    return seconds;
  }

  /** Sets the shortest delay. */
  public void pause() {
    reset();
    backOff();
  }

  public void reset() {
    seconds = 0;
  }
}
