package io.quorate.runtime.clock;

import java.util.List;
import java.util.Optional;

/**
 * Bounds of a wall clock's time, less this process's monotonic time. It is constant until that
 * clock is set.
 */
public record ClockOffset(long leastMs, long mostMs) {

  /** The offset of a clock that showed a time between two monotonic times. */
  public static ClockOffset of(long wallMs, long fromMs, long toMs) {
    return new ClockOffset(wallMs - toMs, wallMs - fromMs);
  }

  /**
   * Bounds of the median of all voters' clocks, whatever the silent ones show; empty without a
   * majority.
   */
  public static Optional<ClockOffset> median(List<ClockOffset> heard, int voters) {
    int majority = voters / 2 + 1;
    if (heard.size() < majority) {
      return Optional.empty();
    }
    long[] least = heard.stream().mapToLong(ClockOffset::leastMs).sorted().toArray();
    long[] most = heard.stream().mapToLong(ClockOffset::mostMs).sorted().toArray();
    return Optional.of(new ClockOffset(least[least.length - majority], most[majority - 1]));
  }

  long nearest(long offsetMs) {
    return Math.max(leastMs, Math.min(mostMs, offsetMs));
  }

  long distanceMs(long offsetMs) {
    return Math.abs(offsetMs - nearest(offsetMs));
  }
}
