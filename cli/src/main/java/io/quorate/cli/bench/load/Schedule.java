package io.quorate.cli.bench.load;

import io.quorate.cli.bench.workload.LoadOperation;
import io.quorate.cli.bench.workload.OperationStream;

/**
 * The start times of one loop's operations. It reads no clock: callers pass the time.
 *
 * <p>A closed loop starts an operation whenever a slot is free. An open loop fixes each start time
 * in advance, and measures latency from it even if the operation starts late. So a server stall
 * shows in full, however few operations were in flight (no coordinated omission). The backlog is
 * computed, not stored, and takes no memory.
 */
final class Schedule {
  /** Open-loop operations may start this long after the end, since timers are inexact. */
  private static final long LATE_NANOS = 20_000_000;

  private static final long NOT_STARTED_STEPS = 1_000;

  private final long startNanos;
  private final Window window;

  /** The time between two starts; 0 for a closed loop. */
  private final double intervalNanos;

  private final double firstNanos;

  /** The maximum number of operations to start in the window. */
  private final long limit;

  private long taken;
  private long takenInWindow;

  /**
   * Creates one loop's share of the schedule.
   *
   * @param perSecond the total rate of all loops; 0 for a closed loop
   * @param operations the total that all loops start in the window; 0 for no limit
   */
  Schedule(
      long startNanos, Window window, double perSecond, long operations, int share, int shares) {
    this.startNanos = startNanos;
    this.window = window;
    this.intervalNanos = perSecond == 0 ? 0 : 1e9 / perSecond * shares;
    this.firstNanos = intervalNanos * share / shares;
    this.limit =
        operations == 0
            ? Long.MAX_VALUE
            : operations / shares + (share < operations % shares ? 1 : 0);
  }

  boolean isOpen() {
    return intervalNanos > 0;
  }

  /** Whether no more operations are to start. */
  boolean over(long now) {
    if (takenInWindow >= limit) {
      return true;
    }
    return isOpen()
        ? window.ended(nextIntended()) || window.ended(now - LATE_NANOS)
        : window.ended(now);
  }

  boolean due(long now) {
    return !over(now) && (!isOpen() || nextIntended() - now <= 0);
  }

  /** Whether an operation with that scheduled start is measured; earlier ones are warm-up. */
  boolean measures(long intended) {
    return window.contains(intended);
  }

  /** Takes the next operation, which must be due; returns its scheduled start. */
  long take(long now) {
    long intended = isOpen() ? nextIntended() : now;
    taken++;
    if (measures(intended)) {
      takenInWindow++;
    }
    return intended;
  }

  /** The scheduled start of an open loop's next operation. */
  long nextIntended() {
    return startNanos + Math.round(firstNanos + taken * intervalNanos);
  }

  /**
   * The backlog: open-loop operations that were due by now, or by the end, and have not started.
   */
  long waiting(long now) {
    if (!isOpen()) {
      return 0;
    }
    long until = window.ended(now) ? window.toNanos() : now;
    long late = until - nextIntended();
    long count = late <= 0 ? 0 : (long) Math.ceil(late / intervalNanos);
    return Math.min(count, limit - takenInWindow);
  }

  /**
   * Records the backlog as not started, each operation with its waiting time. A large backlog is
   * recorded in groups.
   */
  void giveUp(long now, OperationStream operations, LoadStatistics tally) {
    long waiting = waiting(now);
    long step = Math.max(1, waiting / NOT_STARTED_STEPS);
    LoadOperation lost = new LoadOperation();
    for (long left = waiting; left > 0; left -= step) {
      long count = Math.min(step, left);
      operations.next(lost);
      tally.notStarted(lost.kind(), now - nextIntended(), count);
      taken += count;
      takenInWindow += count;
    }
  }
}
