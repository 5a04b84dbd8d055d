package io.quorate.storage.data.apply.saving;

import io.quorate.storage.data.mvcc.MvccStore.KeySink;
import io.quorate.storage.data.mvcc.Version;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.AbstractList;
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

  static void require(BooleanSupplier isDiskExhausted) {
    if (isDiskExhausted.getAsBoolean()) {
      throw new UncheckedIOException(new IOException("disk full; free some space and retry"));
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
            uncheckedBytes += key.length + version.value().length;
            if (uncheckedBytes >= STEP_BYTES) {
              uncheckedBytes = 0;
              require(isDiskExhausted);
            }
            return version;
          }

          @Override
          public int size() {
            return versions.size();
          }
        });
  }
}
