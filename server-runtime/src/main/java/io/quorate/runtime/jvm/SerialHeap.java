package io.quorate.runtime.jvm;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryUsage;
import java.lang.ref.Reference;
import java.util.List;
import java.util.Optional;

/**
 * Measures and resizes the heap of the serial collector. That collector resizes only in a full
 * collection: the old generation by two flags that can change at run time, and the young generation
 * in proportion to it. For one thread.
 */
final class SerialHeap {
  private static final String MIN_FREE = "MinHeapFreeRatio";
  private static final String MAX_FREE = "MaxHeapFreeRatio";
  private static final String SHRUNK_FREE_PERCENT = "30";

  private final HotSpotDiagnosticMXBean flags =
      ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
  private final List<GarbageCollectorMXBean> collectors =
      ManagementFactory.getGarbageCollectorMXBeans();
  private final MemoryPoolMXBean eden;
  private final MemoryPoolMXBean old;

  private long grownEdenBytes;
  private long lastCollections;
  private long lastUsedBytes;

  private SerialHeap(MemoryPoolMXBean eden, MemoryPoolMXBean old) {
    this.eden = eden;
    this.old = old;
  }

  /** Is empty with another collector. */
  static Optional<SerialHeap> find() {
    return pool("Eden Space")
        .flatMap(eden -> pool("Tenured Gen").map(old -> new SerialHeap(eden, old)));
  }

  private static Optional<MemoryPoolMXBean> pool(String name) {
    return ManagementFactory.getMemoryPoolMXBeans().stream()
        .filter(pool -> pool.getName().equals(name))
        .findFirst();
  }

  void grow() {
    growInNextFullCollection();
    // The heap grows to at most 100 times its live objects, of which a new process has too few.
    long missingBytes = Runtime.getRuntime().maxMemory() / 100 - survivedBytes();
    byte[] ballast = new byte[Math.toIntExact(Math.max(0, missingBytes))];
    try {
      collect();
    } finally {
      Reference.reachabilityFence(ballast);
    }
    grownEdenBytes = Math.max(grownEdenBytes, eden.getUsage().getCommitted());
  }

  void shrink() {
    flags.setVMOption(MIN_FREE, SHRUNK_FREE_PERCENT);
    flags.setVMOption(MAX_FREE, SHRUNK_FREE_PERCENT);
    collect();
    // A burst that fills the small heap must cost one full collection, and not a series.
    growInNextFullCollection();
  }

  /** The grown size varies a little with the number of threads. */
  boolean isShrunk() {
    return eden.getUsage().getCommitted() < grownEdenBytes * 9 / 10;
  }

  long oldBytes() {
    return old.getUsage().getUsed();
  }

  /** What the last full collection has left. */
  long survivedBytes() {
    return old.getCollectionUsage().getUsed();
  }

  /** Estimates the bytes that were allocated since the last call or resizing. */
  long takeAllocatedBytes() {
    long collections = 0;
    for (GarbageCollectorMXBean collector : collectors) {
      collections += collector.getCollectionCount();
    }
    MemoryUsage usage = eden.getUsage();
    long bytes =
        (collections - lastCollections) * usage.getCommitted() + usage.getUsed() - lastUsedBytes;
    lastCollections = collections;
    lastUsedBytes = usage.getUsed();
    return bytes;
  }

  private void growInNextFullCollection() {
    flags.setVMOption(MAX_FREE, "100");
    flags.setVMOption(MIN_FREE, "99");
  }

  /** Keeps the size. */
  void collect() {
    System.gc();
    takeAllocatedBytes();
  }
}
