package io.quorate.storage.data.apply.saving;

import com.google.common.collect.Iterators;
import io.quorate.storage.data.mvcc.MvccStore.KeySink;
import io.quorate.storage.data.mvcc.MvccStores.Row;
import io.quorate.storage.data.mvcc.Version;
import java.io.UncheckedIOException;
import java.util.AbstractList;
import java.util.Iterator;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Fails a snapshot or an increment before it takes the last of the disk, without which the log and
 * the stores would stop. A small file is always written: it may replace large ones. For one thread.
 */
final class SpaceCheck implements KeySink {
  private static final long STEP_BYTES = 256 << 10;

  private final KeySink sink;
  private final BooleanSupplier isDiskExhausted;
  private long uncheckedBytes;

  SpaceCheck(KeySink sink, BooleanSupplier isDiskExhausted) {
    this.sink = sink;
    this.isDiskExhausted = isDiskExhausted;
  }

  /** Checks in the same way while a store is loaded from rows. */
  static Iterator<Row> of(Iterator<Row> rows, BooleanSupplier isDiskExhausted) {
    SpaceCheck check = new SpaceCheck((_, _) -> true, isDiskExhausted);
    return Iterators.transform(
        rows,
        row -> {
          row.versions().forEach(version -> check.count(row.key(), version));
          return row;
        });
  }

  private void count(byte[] key, Version version) {
    uncheckedBytes += key.length + version.value().length;
    if (uncheckedBytes >= STEP_BYTES) {
      uncheckedBytes = 0;
      require(isDiskExhausted);
    }
  }

  static void require(BooleanSupplier isDiskExhausted) {
    if (isDiskExhausted.getAsBoolean()) {
      throw new UncheckedIOException(new DiskExhaustedException());
    }
  }

  /** Counts each version when the sink reads it, since one key's history can fill a disk. */
  @Override
  public boolean accept(byte[] key, List<Version> versions) {
    return sink.accept(
        key,
        new AbstractList<>() {
          @Override
          public Version get(int index) {
            Version version = versions.get(index);
            count(key, version);
            return version;
          }

          @Override
          public int size() {
            return versions.size();
          }
        });
  }
}
