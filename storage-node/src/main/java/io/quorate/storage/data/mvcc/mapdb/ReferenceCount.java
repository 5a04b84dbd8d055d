package io.quorate.storage.data.mvcc.mapdb;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Reference count of a mapped file, so that it is unmapped only after its last user: a read of
 * unmapped memory would crash the process. The owner holds the initial reference and releases it to
 * close; the last release runs the closer. Thread-safe.
 */
final class ReferenceCount {
  private final AtomicInteger count = new AtomicInteger(1);
  private final CountDownLatch closed = new CountDownLatch(1);
  private final Runnable closer;

  ReferenceCount(Runnable closer) {
    this.closer = closer;
  }

  /** False when the file is closed or closing; after true, the caller must release. */
  boolean tryRetain() {
    return count.getAndUpdate(now -> now == 0 ? 0 : now + 1) != 0;
  }

  void release() {
    if (count.decrementAndGet() == 0) {
      closer.run();
      // Not counted down when the closer throws: such a file was not closed cleanly.
      closed.countDown();
    }
  }

  /** Waits until the last reference is released and the closer has finished. */
  boolean awaitClosed(long timeoutMs) {
    try {
      return closed.await(timeoutMs, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
