package io.quorate.storage.data.apply.state;

import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.Position;
import io.quorate.storage.data.mvcc.RowView;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The checksum and the tenants' usage of a state, summed from its live rows. Adjacent rows of one
 * shard update the usage only once. Not thread-safe.
 */
public final class RowTotals implements Consumer<RowView> {
  private final StateChecksum hash = new StateChecksum();
  private final UsageCounts usage = new UsageCounts();
  private long checksum;

  // The run of rows that the usage does not include yet.
  private final byte[] runPrefix = new byte[StoreKeys.PREFIX_BYTES];
  private long runRows;
  private long runBytes;

  /** Reads all keys of a store that nothing writes to. */
  public static RowTotals of(MvccStore store) {
    RowTotals totals = new RowTotals();
    store.forEachLatest(totals);
    return totals;
  }

  @Override
  public void accept(RowView row) {
    if (!continuesRun(row.key)) {
      endRun();
      System.arraycopy(row.key, 0, runPrefix, 0, StoreKeys.PREFIX_BYTES);
    }
    runRows++;
    runBytes += UsageCounts.bytes(row.keyLength, row.valueLength);
    checksum += hash.ofKey(row);
  }

  private boolean continuesRun(byte[] storeKey) {
    int difference = 0;
    for (int i = 0; i < StoreKeys.PREFIX_BYTES; i++) {
      difference |= storeKey[i] ^ runPrefix[i];
    }
    return difference == 0;
  }

  private void endRun() {
    if (runRows > 0 && !StoreKeys.isOwn(runPrefix)) {
      usage.added(runPrefix, runRows, runBytes);
    }
    runRows = 0;
    runBytes = 0;
  }

  /** The usage of the rows so far. */
  public UsageCounts usage() {
    endRun();
    return usage;
  }

  /**
   * Describes how the number of keys or the checksum differs from a position's; empty if both
   * match.
   */
  public Optional<String> mismatch(Position position) {
    long keys = usage().byTenant().values().stream().mapToLong(Usage::keys).sum();
    if (keys == position.keys() && checksum == position.checksum()) {
      return Optional.empty();
    }
    return Optional.of(
        String.format(
            Locale.ROOT,
            "%d keys with checksum %016x, its position says %d and %016x",
            keys,
            checksum,
            position.keys(),
            position.checksum()));
  }
}
