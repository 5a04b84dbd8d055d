package io.quorate.storage.data.replica;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;

/**
 * Limits the automatic repairs of each group's replica on this node within any 24 hours, so that a
 * dying disk does not cause one copy after another. Times are monotonic milliseconds. Thread-safe.
 */
final class RepairLimit {
  private static final long WINDOW_MS = TimeUnit.DAYS.toMillis(1);

  private final IntSupplier perDay;
  private final Map<String, Deque<Long>> repairs = new HashMap<>();

  /**
   * @param perDay 0: no automatic repairs
   */
  RepairLimit(IntSupplier perDay) {
    this.perDay = perDay;
  }

  synchronized boolean allows(String groupId, long nowMs) {
    return recent(groupId, nowMs).size() < perDay.getAsInt();
  }

  synchronized void repaired(String groupId, long nowMs) {
    recent(groupId, nowMs).add(nowMs);
  }

  private Deque<Long> recent(String groupId, long nowMs) {
    Deque<Long> times = repairs.computeIfAbsent(groupId, _ -> new ArrayDeque<>());
    times.removeIf(atMs -> nowMs - atMs >= WINDOW_MS);
    return times;
  }
}
