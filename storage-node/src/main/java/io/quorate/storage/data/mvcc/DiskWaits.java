package io.quorate.storage.data.mvcc;

import java.util.function.Supplier;

/**
 * Whether the current thread may wait for the disk while it reads the current keys of a store. That
 * is a property of the thread's work, so that it covers all lookups that one request causes.
 */
public final class DiskWaits {
  private static final ThreadLocal<DiskWaits> OF_THREAD = ThreadLocal.withInitial(DiskWaits::new);

  private boolean areForbidden;
  private int count;

  private DiskWaits() {}

  /**
   * Precedes each read from disk by a store.
   *
   * @throws NotCachedException if the thread must not wait
   */
  public static void begin() {
    DiskWaits waits = OF_THREAD.get();
    if (waits.areForbidden) {
      throw new NotCachedException();
    }
    waits.count++;
  }

  /**
   * Runs a read without side effects.
   *
   * @throws NotCachedException if it needs a page that is not cached
   */
  public static <T> T forbid(Supplier<T> read) {
    DiskWaits waits = OF_THREAD.get();
    boolean before = waits.areForbidden;
    waits.areForbidden = true;
    try {
      return read.get();
    } finally {
      waits.areForbidden = before;
    }
  }

  /** Runs a read that may wait, and returns the number of its reads from disk. */
  public static int count(Runnable read) {
    DiskWaits waits = OF_THREAD.get();
    int before = waits.count;
    read.run();
    return waits.count - before;
  }
}
