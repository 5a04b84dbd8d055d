package io.quorate.cli.bench.load;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * The deadline of a load test. A run of a fixed number of operations has no planned end, so the
 * deadline moves whenever an operation ends. Used by the thread that runs the test.
 */
final class StallDeadline {
  private final long allowedNanos;

  /** The later of the run's planned end and the last time at which an operation ended. */
  private long sinceNanos;

  StallDeadline(LoadPlan plan, Window window, Duration stall) {
    long intervalNanos = plan.perSecond() == 0 ? 0 : (long) (1e9 / plan.perSecond());
    allowedNanos = stall.plus(plan.timeout()).toNanos() + intervalNanos;
    sinceNanos = window.endless() ? window.fromNanos() : window.toNanos();
  }

  /** Takes the results since the last check, and fails if the deadline has passed. */
  void check(long nowNanos, LoadResult... results) throws IOException {
    for (LoadResult result : results) {
      if (result.operations() + result.failed() > 0 && nowNanos - sinceNanos > 0) {
        sinceNanos = nowNanos;
      }
    }
    if (nowNanos - sinceNanos > allowedNanos) {
      throw new IOException(
          "the load test was stopped, because no operation has ended for %s s"
              .formatted(TimeUnit.NANOSECONDS.toSeconds(nowNanos - sinceNanos)));
    }
  }
}
