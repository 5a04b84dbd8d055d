package io.quorate.runtime.clock;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The times that the cluster clock would show if it had not followed its recent steps. Nothing
 * tells a step to a wrong time from a correction, so each former time remains possible for a day of
 * running, or until the clocks return to it. Not thread-safe.
 */
final class FormerTimes {
  static final long DOUBT_MS = TimeUnit.DAYS.toMillis(1);

  /** A restart that seems to take longer may have been one with a wrong clock. */
  private static final long RESTART_MS = TimeUnit.HOURS.toMillis(1);

  /** Outlasts the access tokens that were recorded as older than they are. */
  private static final long AFTERMATH_MS = TimeUnit.HOURS.toMillis(1);

  private static final int MAX_KEPT = 16;

  /**
   * @param untilMs monotonic
   * @param isRefuted whether the clocks have returned from it to an older time
   */
  private record Former(ClockOffset offset, long untilMs, boolean isRefuted) {}

  /** Oldest first. */
  private final List<Former> times = new ArrayList<>();

  /** Notes a step of the clock between two offsets. */
  void stepped(long fromMs, long toMs, long monotonicMs) {
    ClockOffset from = new ClockOffset(fromMs, fromMs);
    if (!returnTo(toMs)) {
      add(new Former(from, monotonicMs + DOUBT_MS, false));
    } else if (fromMs < toMs) {
      add(new Former(from, monotonicMs + AFTERMATH_MS, true));
    }
  }

  private void add(Former time) {
    if (times.size() == MAX_KEPT) {
      times.remove(MAX_KEPT - 1);
    }
    times.add(time);
  }

  boolean contains(long offsetMs) {
    return indexOf(offsetMs) >= 0;
  }

  /** If the offset is a former one, drops it and all later ones, and returns true. */
  boolean returnTo(long offsetMs) {
    int index = indexOf(offsetMs);
    if (index >= 0) {
      times.subList(index, times.size()).clear();
    }
    return index >= 0;
  }

  private int indexOf(long offsetMs) {
    for (int i = 0; i < times.size(); i++) {
      if (!times.get(i).isRefuted()
          && times.get(i).offset().distanceMs(offsetMs) <= ClusterClock.STEP_MS) {
        return i;
      }
    }
    return -1;
  }

  void dropBelow(long offsetMs) {
    times.removeIf(time -> time.offset().leastMs() < offsetMs);
  }

  void expire(long monotonicMs) {
    times.removeIf(time -> time.untilMs() <= monotonicMs);
  }

  /** The largest step to an offset that is in doubt, or 0. Downtime does not count as a step. */
  long largestStepMs(long offsetMs) {
    return times.stream()
        .filter(time -> !time.isRefuted())
        .map(Former::offset)
        .filter(from -> from.leastMs() == from.mostMs() || from.leastMs() > offsetMs)
        .map(from -> offsetMs - from.leastMs())
        .max(Comparator.comparingLong(Math::abs))
        .orElse(0L);
  }

  LongStream offsets() {
    return times.stream().mapToLong(time -> time.offset().leastMs());
  }

  Stream<ClusterClock.Saved> save(long monotonicMs) {
    return times.stream()
        .filter(time -> !time.isRefuted())
        .map(time ->
            new ClusterClock.Saved(
                monotonicMs + time.offset().leastMs(), Math.max(0, time.untilMs() - monotonicMs)));
  }

  void load(ClusterClock.Saved saved, long monotonicMs) {
    long offsetMs = saved.timeMs() - monotonicMs;
    add(
        new Former(
            new ClockOffset(offsetMs, offsetMs + RESTART_MS),
            monotonicMs + Math.min(DOUBT_MS, saved.leftMs()),
            false));
  }
}
