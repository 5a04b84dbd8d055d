package io.quorate.storage.data.apply.saving;

import io.quorate.storage.data.apply.state.StoreHandle;
import io.quorate.storage.data.mvcc.MvccStore.PinnedView;
import io.quorate.storage.data.mvcc.StoreFailedException;
import java.util.concurrent.CancellationException;
import java.util.function.IntConsumer;

/**
 * Reads a whole store while it is in use. The store checks each record; this class also compares
 * the sum of the keys' hashes with the position's checksum. That finds intact records with outdated
 * content, which a disk leaves when it loses a write.
 */
final class StoreScrub {
  private StoreScrub() {}

  /**
   * @param pace is called with the bytes that were read, and may throw to end the scrub
   * @throws StoreFailedException if the store is damaged
   */
  static void run(StoreHandle handle, IntConsumer pace) {
    handle.store().verifyFiles(pace);
    long discards = handle.deleted().totals().discards();
    try (PinnedView view = handle.pin()) {
      RowSum.verify(
          view,
          (key, versions) -> {
            if (handle.deleted().totals().discards() > discards) {
              throw new CancellationException("it holds history for which a disk has no space");
            }
            pace.accept(key.length + versions.get(0).value().length);
            return true;
          });
    }
  }
}
