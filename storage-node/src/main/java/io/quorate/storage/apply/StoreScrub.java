package io.quorate.storage.apply;

import io.quorate.storage.mvcc.MvccStore;
import io.quorate.storage.mvcc.MvccStore.PinnedView;
import io.quorate.storage.mvcc.StoreDamagedException;
import io.quorate.storage.mvcc.StoreFailedException;
import io.quorate.storage.mvcc.Version;
import java.util.List;
import java.util.function.IntConsumer;

/**
 * Reads a whole store while it is in use. The store checks each record; this class also compares
 * the sum of the keys' hashes with the position's checksum. That finds intact records with outdated
 * content, which a disk leaves when it loses a write.
 */
final class StoreScrub {
  private final StateChecksum hash = new StateChecksum();
  private final IntConsumer pace;
  private long checksum;

  private StoreScrub(IntConsumer pace) {
    this.pace = pace;
  }

  /**
   * @param pace is called with the bytes that were read, and may throw to end the scrub
   * @throws StoreFailedException if the store is damaged
   */
  static void run(MvccStore store, IntConsumer pace) {
    store.verifyFiles(pace);
    StoreScrub scrub = new StoreScrub(pace);
    try (PinnedView view = store.pin()) {
      view.forEach(scrub::add);
      if (scrub.checksum != view.position().checksum()) {
        throw new StoreFailedException(
            "the store is damaged",
            new StoreDamagedException("its keys do not add up to the checksum of its position"));
      }
    }
  }

  private boolean add(byte[] key, List<Version> versions) {
    Version newest = versions.get(0);
    if (!newest.isDeleted()) {
      checksum += hash.ofKey(key, newest);
    }
    pace.accept(key.length + newest.value().length);
    return true;
  }
}
