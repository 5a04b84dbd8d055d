package io.quorate.cli.prefix;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Coalesces a burst of changes, but does not let endless changes delay an action. Thread-safe. */
final class Debouncer {
  private static final int MAX_PERIODS = 10;

  private final long quietNanos;
  private boolean isPending;
  private long firstNanos;
  private long lastNanos;

  Debouncer(Duration quiet) {
    quietNanos = TimeUnit.NANOSECONDS.convert(quiet);
  }

  synchronized void changed(long nowNanos) {
    if (!isPending) {
      firstNanos = nowNanos;
    }
    isPending = true;
    lastNanos = nowNanos;
  }

  /** Returns true once for each burst, when it is time to act. */
  synchronized boolean take(long nowNanos) {
    boolean isDue =
        isPending
            && (nowNanos - lastNanos >= quietNanos
                || (nowNanos - firstNanos) / MAX_PERIODS >= quietNanos);
    isPending &= !isDue;
    return isDue;
  }
}
