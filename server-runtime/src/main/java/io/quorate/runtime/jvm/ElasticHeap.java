package io.quorate.runtime.jvm;

import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Returns an idle server's unused heap to the system, and restores the full size under sustained
 * load. The launcher enables this unless the user sizes the heap. It runs on a daemon thread of its
 * own.
 */
public final class ElasticHeap {
  private static final Logger LOG = LoggerFactory.getLogger(ElasticHeap.class);

  private static final String ENABLED = "quorate.heap.elastic";

  /** See {@link HeapPolicy#isCollectionDue}. Without it, only a full heap is collected. */
  private static final String GARBAGE_MB = "quorate.heap.garbage_mb";

  private ElasticHeap() {}

  /**
   * Must run early. A heap can't shrink below its initial size, so the JVM starts with a small one,
   * which this method grows while a collection is still cheap.
   */
  public static void start() {
    if (Boolean.getBoolean(ENABLED)) {
      SerialHeap.find().ifPresent(ElasticHeap::start);
    }
  }

  private static void start(SerialHeap heap) {
    heap.grow();
    Thread thread = new Thread(() -> followLoad(heap), "elastic-heap");
    thread.setDaemon(true);
    thread.start();
  }

  private static void followLoad(SerialHeap heap) {
    HeapPolicy policy = new HeapPolicy();
    long garbageBytes = (long) Integer.getInteger(GARBAGE_MB, Integer.MAX_VALUE) << 20;
    try {
      while (true) {
        TimeUnit.SECONDS.sleep(HeapPolicy.CHECK_SECONDS);
        switch (policy.next(heap.takeAllocatedBytes(), heap.survivedBytes(), heap.isShrunk())) {
          case SHRINK -> policy.paused(resize("idle", heap::shrink));
          case GROW -> policy.paused(resize("load", heap::grow));
          case KEEP -> {
            if (HeapPolicy.isCollectionDue(heap.oldBytes(), heap.survivedBytes(), garbageBytes)) {
              heap.collect();
            }
          }
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns the pause in milliseconds. */
  private static long resize(String reason, Runnable change) {
    long startNanos = System.nanoTime();
    change.run();
    long pauseMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
    LOG.info(
        "heap resized reason={} size_mib={} pause_ms={}",
        reason,
        Runtime.getRuntime().totalMemory() >> 20,
        pauseMs);
    return pauseMs;
  }
}
