package io.quorate.storage.service.metrics;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.List;

/**
 * The total time for which garbage collections have paused the process.
 *
 * <p>Reading it from the JVM for each log entry would cost half a percent of a node's CPU time, so
 * a reading is reused for a moment. A longer pause always outlasts that moment. Thread-safe.
 */
final class CollectorPauses {
  private static final long REUSE_NANOS = 10_000_000;

  private record Reading(long atNanos, long totalMs) {}

  /** Concurrent collectors also report their cycles, during which the process runs. */
  private final List<GarbageCollectorMXBean> collectors =
      ManagementFactory.getGarbageCollectorMXBeans().stream()
          .filter(collector -> !collector.getName().endsWith("Cycles"))
          .toList();

  private volatile Reading last = new Reading(System.nanoTime() - REUSE_NANOS, 0);

  long totalMs() {
    Reading reading = last;
    long nowNanos = System.nanoTime();
    if (nowNanos - reading.atNanos() >= REUSE_NANOS) {
      long totalMs = collectors.stream().mapToLong(GarbageCollectorMXBean::getCollectionTime).sum();
      reading = new Reading(nowNanos, totalMs);
      last = reading;
    }
    return reading.totalMs();
  }
}
