package io.quorate.storage.platform.clock;

import java.util.concurrent.TimeUnit;

/** A clock that is never set. Only the difference of two readings in one process has a meaning. */
public final class MonotonicClock {
  private MonotonicClock() {}

  public static long nowMs() {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
  }
}
