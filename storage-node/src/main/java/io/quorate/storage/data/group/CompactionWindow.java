package io.quorate.storage.data.group;

import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.LongSupplier;

/**
 * Retention of history by age.
 *
 * <p>It keeps a bounded number of (time, revision) samples. So times are accurate to a fraction of
 * the window, at worst a minute, and history is kept slightly longer rather than shorter. One
 * thread samples; the other methods are for any thread.
 */
final class CompactionWindow {
  private static final int SAMPLES = 60;
  private static final long WIDEST_SPACING_MS = 60_000;

  private final LongSupplier windowMs;

  private final ConcurrentSkipListMap<Long, Long> revisionByMs = new ConcurrentSkipListMap<>();

  CompactionWindow(LongSupplier windowMs) {
    this.windowMs = windowMs;
  }

  /**
   * Records the current revision.
   *
   * @param nowMs monotonic time: a clock jump must not expire the history
   */
  void sample(long nowMs, long revision) {
    long spacingMs = Math.min(windowMs.getAsLong() / SAMPLES, WIDEST_SPACING_MS);
    Map.Entry<Long, Long> last = revisionByMs.lastEntry();
    if (last == null || nowMs - last.getKey() >= spacingMs) {
      revisionByMs.put(nowMs, revision);
    }
    // The oldest sample that matters is the newest one outside the window.
    Long oldest = revisionByMs.floorKey(nowMs - windowMs.getAsLong());
    if (oldest != null) {
      revisionByMs.headMap(oldest).clear();
    }
  }

  /** The revision up to which history may be compacted, 0 for none. */
  long compactRevision(long nowMs) {
    return presentAt(nowMs - windowMs.getAsLong());
  }

  /** The revision that was current at a time, or an earlier one; 0 when unknown. */
  long presentAt(long atMs) {
    Map.Entry<Long, Long> sample = revisionByMs.floorEntry(atMs);
    return sample == null ? 0 : sample.getValue();
  }
}
