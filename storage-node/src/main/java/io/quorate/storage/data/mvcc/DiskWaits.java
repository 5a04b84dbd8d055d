package io.quorate.storage.data.mvcc;

import java.util.function.Supplier;

/**
 * Whether the current thread may wait for the disk while it reads the current keys of a store. That
 * is a property of the thread's work, so that it covers all lookups that one request causes.
 */
public final class DiskWaits {
  /** A large value has 17 records, and a descent has about ten. */
  private static final int MAX_FETCHES = 64;

  private static final ThreadLocal<Boolean> FORBIDDEN = ThreadLocal.withInitial(() -> false);

  private DiskWaits() {}

  public static boolean areForbidden() {
    return FORBIDDEN.get();
  }

  /**
   * Runs a read without side effects.
   *
   * @throws NotCachedException if it needs a page that is not cached
   */
  public static <T> T forbid(Supplier<T> read) {
    boolean before = FORBIDDEN.get();
    FORBIDDEN.set(true);
    try {
      return read.get();
    } finally {
      FORBIDDEN.set(before);
    }
  }

  /** Runs work that can't be repeated, such as the close that falls to a store's last reader. */
  public static void allow(Runnable work) {
    boolean before = FORBIDDEN.get();
    FORBIDDEN.set(false);
    try {
      work.run();
    } finally {
      FORBIDDEN.set(before);
    }
  }

  /**
   * Brings the pages that a short read needs into the page cache, and discards its result. It waits
   * for the disk outside of the store's locks, so it delays neither readers nor the writer.
   *
   * @return the number of reads from disk
   */
  public static int preload(Supplier<?> read) {
    for (int fetches = 0; fetches < MAX_FETCHES; fetches++) {
      try {
        var unused = forbid(read);
        return fetches;
      } catch (NotCachedException missing) {
        missing.fetch();
      }
    }
    return MAX_FETCHES;
  }
}
