package io.quorate.storage.data.mvcc;

/**
 * Ends a read that would have to wait for the disk, although {@link DiskWaits} forbids that. The
 * store stays usable. It is frequent, so it has no stack trace.
 */
public final class NotCachedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  NotCachedException() {
    super("the data is not in the page cache", null, false, false);
  }
}
