package io.quorate.storage.data.mvcc.mapdb;

import io.quorate.proto.op.Keys;
import io.quorate.storage.data.mvcc.Version;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The work that a {@link TreeRebuild} has left: the rows from the scan's cursor on, and the stale
 * keys, which were written behind the cursor.
 *
 * <p>A write that adds work also adds twice as much debt, and copied rows pay the debt. While the
 * debt is kept below a limit, the stale keys stay below it too, and the work shrinks at least as
 * fast as the writes add to it. Work is measured in bytes. Thread-safe.
 */
final class CopyBacklog {
  /** Stands for the time to copy a row of any size, and for the memory of a stale key's entry. */
  private static final int ROW_OVERHEAD_BYTES = 96;

  private static final int DEBT_PER_BYTE = 2;

  private final TreeRebuild.Limits limits;

  /** The work for each stale key. */
  private final TreeMap<byte[], Integer> stale = new TreeMap<>(Arrays::compareUnsigned);

  /** The first key that the scan has not read; null after its end. */
  private byte @Nullable [] cursor = new byte[0];

  private boolean isReading;
  private volatile long debt;

  CopyBacklog(TreeRebuild.Limits limits) {
    this.limits = limits;
  }

  /** A written key, with the work to copy it before and after the write. */
  record Write(byte[] key, int before, int after) {
    static Write of(byte[] key, @Nullable Version previous, Version next) {
      return new Write(key, previous == null ? 0 : work(key, previous), work(key, next));
    }
  }

  private static int work(byte[] key, Version version) {
    return ROW_OVERHEAD_BYTES + key.length + version.value().length;
  }

  /** Records a write, which readers of the tree must already see. */
  synchronized void changed(Write write) {
    int counted = write.before();
    if (isReading || cursor == null || Arrays.compareUnsigned(write.key(), cursor) < 0) {
      Integer pending = stale.put(write.key(), write.after());
      counted = pending == null ? 0 : pending;
    }
    debt += (long) DEBT_PER_BYTE * Math.max(0, write.after() - counted);
  }

  /** Needs no lock. */
  boolean isOverLimit() {
    return debt > limits.debtBytes();
  }

  /** Takes one step's stale keys, which the caller must copy. */
  synchronized List<byte[]> takeStale() {
    List<byte[]> keys = new ArrayList<>();
    long work = 0;
    while (!stale.isEmpty() && keys.size() < limits.stepKeys() && work < limits.stepBytes()) {
      Map.Entry<byte[], Integer> first = stale.pollFirstEntry();
      keys.add(first.getKey());
      work += first.getValue();
    }
    pay(work);
    return keys;
  }

  /** Whether one call of {@link #takeStale} would take all stale keys. */
  synchronized boolean fitsOneStep() {
    return stale.size() <= limits.stepKeys()
        && (stale.size() <= 1
            || stale.values().stream().mapToLong(work -> work).sum() <= limits.stepBytes());
  }

  /**
   * Returns the key at which the scan continues. All keys count as behind the cursor until {@link
   * #endChunk}, since the chunk's end is not known yet.
   */
  synchronized byte[] beginChunk() {
    isReading = true;
    return Objects.requireNonNull(cursor, "the scan has ended");
  }

  synchronized void endChunk(CurrentTree.Chunk chunk) {
    isReading = false;
    byte @Nullable [] last = chunk.last();
    cursor = last == null ? null : Keys.successor(last);
    if (last != null) {
      stale.tailMap(last, false).clear();
    }
    pay(chunk.rows().stream().mapToLong(row -> work(row.key(), row.version())).sum());
  }

  private void pay(long work) {
    debt = Math.max(0, debt - work);
  }
}
