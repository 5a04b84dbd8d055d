package io.quorate.storage.platform.throttle;

import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/**
 * Paces work that replicas do for the calling thread, so that the thread's own CPU time says little
 * about its cost. The work runs at full speed in the first part of each second, and pauses for the
 * rest.
 *
 * <p>If requests use a share of the CPU time, the work runs at least at the remaining share of its
 * idle speed. The pause is chosen so that both effects together slow it down by {@link #STRETCH}.
 * For example, it pauses for 556 ms if requests use almost no CPU time, and for 365 ms if they use
 * 30 %. Their share is the machine's CPU load at the end of a pause.
 *
 * <p>The seconds are those of the wall clock, so that all nodes pause together: a node also works
 * as a follower for the others. If clocks differ, that work is mistaken for requests, which only
 * shortens the pauses. Thread-safe.
 */
final class DutyCycle {
  /** Well below the promised factor of 3, because requests also compete for the log and disks. */
  private static final double STRETCH = 2.25;

  private static final long PERIOD_MS = 1_000;

  /** The load is measured for this long, at the end of a pause. */
  private static final long MEASURED_MS = 150;

  /** The shortest pause lets the batches in flight end before the load is measured. */
  private static final long SHORTEST_PAUSE_MS = 250;

  /** Under a load that leaves no room for the shortest pause, only every so many periods has it. */
  private static final int PERIODS_PER_MEASUREMENT = 4;

  private final NodeLoad load;
  private final WorkClock clock;

  /** The requests' share of the CPU time. The first guess leads to a pause that measures it. */
  private volatile double requestShare = 0.4;

  DutyCycle(NodeLoad load, WorkClock clock) {
    this.load = load;
    this.clock = clock;
  }

  /**
   * Pauses until the next period if the current one has reached its pause.
   *
   * @param awaitNanos blocks until the given value of {@link WorkClock#nanoTime}
   */
  void pass(LongConsumer awaitNanos) {
    long nowMs = clock.wallMs();
    long leftMs = PERIOD_MS - Math.floorMod(nowMs, PERIOD_MS);
    if (leftMs > pauseMs(nowMs / PERIOD_MS)) {
      return;
    }
    long endNanos = clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(leftMs);
    if (leftMs >= MEASURED_MS) {
      awaitNanos.accept(endNanos - TimeUnit.MILLISECONDS.toNanos(MEASURED_MS));
      load.cpuLoadDuring(() -> awaitNanos.accept(endNanos), clock).ifPresent(this::measured);
    }
    awaitNanos.accept(endNanos);
  }

  private long pauseMs(long period) {
    double working = 1 / (STRETCH * (1 - requestShare));
    if (working <= 1 - SHORTEST_PAUSE_MS / (double) PERIOD_MS) {
      return Math.round((1 - working) * PERIOD_MS);
    }
    return period % PERIODS_PER_MEASUREMENT == 0 ? SHORTEST_PAUSE_MS : 0;
  }

  /** The share rises at once and falls gradually, because too low a share would starve the work. */
  private synchronized void measured(double cpuLoad) {
    requestShare = Math.min(1, Math.max(cpuLoad, (requestShare + cpuLoad) / 2));
  }
}
