package io.quorate.storage.data.apply.saving;

/**
 * Measures the applied log entries that are in no checkpoint yet. The size stands for the time of
 * their replay, so large values count at about a sixteenth of theirs. Thread-safe.
 */
final class UnsavedLog {
  /** An operation's bytes up to this many count in full. */
  private static final int OPERATION_BYTES = 1 << 10;

  private static final int LARGE_VALUE_DIVISOR = 16;

  // The size of the entries that were applied since the start, and of those that are saved.
  private volatile long appliedBytes;
  private volatile long savedBytes;

  /**
   * Counts published entries.
   *
   * @param operations the number of their commands, and of the keys that these have changed
   */
  synchronized void applied(long entryBytes, long operations) {
    appliedBytes +=
        Math.min(entryBytes, operations * OPERATION_BYTES + entryBytes / LARGE_VALUE_DIVISOR);
  }

  long bytes() {
    return appliedBytes - savedBytes;
  }

  /** The entries so far, for a later call of {@link #savedUpTo}. */
  long mark() {
    return appliedBytes;
  }

  void savedUpTo(long mark) {
    savedBytes = mark;
  }
}
