package io.quorate.storage.data.apply.state;

import io.quorate.storage.data.mvcc.Position;
import io.quorate.storage.data.mvcc.Version;
import java.util.Locale;
import java.util.Optional;

/**
 * The checksum and the tenants' usage of a state, summed from its live rows. Adjacent rows of one
 * shard update the usage only once. Not thread-safe.
 */
public final class RowTotals {
  private final StateChecksum hash = new StateChecksum();
  private final UsageCounts usage = new UsageCounts();
  private long checksum;

  // The run of rows that the usage does not include yet.
  private final byte[] runPrefix = new byte[StoreKeys.PREFIX_BYTES];
  private long runRows;
  private long runBytes;

  public void add(byte[] key, Version version) {
    if (!continuesRun(key)) {
      endRun();
      System.arraycopy(key, 0, runPrefix, 0, StoreKeys.PREFIX_BYTES);
    }
    runRows++;
    runBytes += UsageCounts.bytes(key.length, version.value().length);
    checksum += hash.ofKey(key, version);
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
