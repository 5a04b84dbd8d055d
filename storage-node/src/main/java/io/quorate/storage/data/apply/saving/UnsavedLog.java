package io.quorate.storage.data.apply.saving;

/** Measures the applied log entries that are in no increment or snapshot yet. Thread-safe. */
public final class UnsavedLog {
  /** An operation's bytes up to this many count in full towards {@link #bytes}. */
  private static final int OPERATION_BYTES = 1 << 10;

  private static final int LARGE_VALUE_DIVISOR = 16;

  // The size of the entries that were applied since the start, and of those that are saved.
  private volatile LogBytes appliedBytes = new LogBytes(0, 0);
  private volatile LogBytes savedBytes = new LogBytes(0, 0);

  record LogBytes(long all, long insertBlocks) {}

  /**
   * Counts published entries.
   *
   * @param insertBlockBytes the part of them that is blocks which could only create keys
   * @param operations the number of their commands, and of the keys that these have changed
   */
  public void applied(long entryBytes, long insertBlockBytes, long operations) {
    long others = entryBytes - insertBlockBytes;
    long counted = Math.min(others, operations * OPERATION_BYTES + others / LARGE_VALUE_DIVISOR);
    add(insertBlockBytes + counted, insertBlockBytes);
  }

  synchronized void add(long bytes, long insertBlockBytes) {
    LogBytes sum = appliedBytes;
    appliedBytes = new LogBytes(sum.all() + bytes, sum.insertBlocks() + insertBlockBytes);
  }

  /**
   * The size of the entries that were applied since the start and are in no increment yet. It
   * stands for the time of their replay, so large values count at about a sixteenth of their size.
   */
  public long bytes() {
    return appliedBytes.all() - savedBytes.all();
  }

  /** As {@link #bytes}, without the blocks that could only create keys. */
  public long bytesWithoutInsertBlocks() {
    LogBytes saved = savedBytes;
    LogBytes applied = appliedBytes;
    return applied.all() - saved.all() - (applied.insertBlocks() - saved.insertBlocks());
  }

  /** The entries so far, for a later call of {@link #savedUpTo}. */
  LogBytes mark() {
    return appliedBytes;
  }

  void savedUpTo(LogBytes mark) {
    savedBytes = mark;
  }
}
