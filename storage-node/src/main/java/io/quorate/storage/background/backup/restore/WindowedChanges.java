package io.quorate.storage.background.backup.restore;

import io.quorate.storage.background.backup.rows.StateMerge;
import io.quorate.storage.data.mvcc.MvccStore.KeyVersion;
import io.quorate.storage.data.mvcc.Version;
import java.util.Arrays;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The last archived change of each key, in key order and within bounded memory. Each pass over the
 * archive keeps the lowest keys that fit, and the next pass begins where that window has ended.
 *
 * <p>Blocks; not thread-safe.
 */
final class WindowedChanges implements StateMerge.SortedRows {
  /** The changes in the order of their revisions. Every call must pass on the same ones. */
  interface Archive {
    void forEach(BiConsumer<byte[], Version> sink);
  }

  private final Archive archive;
  private final long maxBytes;
  private final SortedChanges window = new SortedChanges();

  /** The first store key after the window; null if the window has all remaining keys. */
  private byte @Nullable [] end;

  /** Reads the first window. */
  WindowedChanges(Archive archive, long maxBytes) {
    this.archive = archive;
    this.maxBytes = maxBytes;
    fill(new byte[0]);
  }

  @Override
  public @Nullable KeyVersion next() {
    if (window.size() == 0 && end != null) {
      fill(end);
    }
    return window.size() == 0 ? null : window.removeFirst();
  }

  private void fill(byte[] start) {
    end = null;
    archive.forEach((storeKey, version) -> {
      if (Arrays.compareUnsigned(storeKey, start) >= 0
          && (end == null || Arrays.compareUnsigned(storeKey, end) < 0)) {
        add(storeKey, version);
      }
    });
  }

  /** The end only falls during a pass, so a key that stays has missed none of its changes. */
  private void add(byte[] storeKey, Version version) {
    window.add(storeKey, version);
    while (window.bytes() > maxBytes && window.size() > 1) {
      end = window.removeLast().key();
    }
  }
}
