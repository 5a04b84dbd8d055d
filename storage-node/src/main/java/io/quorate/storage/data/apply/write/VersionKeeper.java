package io.quorate.storage.data.apply.write;

import io.quorate.storage.data.apply.state.KeptRow;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.Version;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the version that a change replaces as a {@link KeptRow}, and deletes the key's rows beyond
 * its rule. A version with a TTL or a lease is not kept, because it was meant to vanish. On the
 * apply thread.
 */
record VersionKeeper(MvccStore store, KeyWriter writer) {
  /**
   * Follows a change of a key.
   *
   * @param previous null if the key was absent
   * @param next the new version, or a tombstone
   * @param versions how many the rule keeps, with the current one; deletions don't count
   */
  void changed(byte[] storeKey, @Nullable Version previous, Version next, int versions) {
    byte[] key = StoreKeys.keyOf(storeKey);
    MvccStore.KeyRange range =
        KeptRow.rangeOf(StoreKeys.tenantOf(storeKey), StoreKeys.shardOf(storeKey), key);
    List<byte[]> newestFirst = store.latestKeys(range.start(), range.end(), KeptRow.MAX_ROWS);
    int room = next.isDeleted() ? versions : versions - 1;
    if (previous != null && !previous.expires() && room > 0) {
      long sequence = newestFirst.isEmpty() ? 1 : read(newestFirst.get(0)).sequence() + 1;
      add(storeKey, KeptRow.of(key, sequence, previous), previous, next.modRevision());
      if (next.isDeleted()) {
        add(storeKey, KeptRow.of(key, sequence + 1, next), next, next.modRevision());
      }
      room--;
    }
    for (byte[] row : newestFirst) {
      if (room == 0) {
        writer.delete(row, next.modRevision());
      } else if (!read(row).isDeletion()) {
        room--;
      }
    }
  }

  private static KeptRow read(byte[] row) {
    return KeptRow.read(StoreKeys.keyOf(row));
  }

  private void add(byte[] storeKey, KeptRow row, Version kept, long revision) {
    writer.write(
        StoreKeys.of(
            StoreKeys.tenantOf(storeKey),
            StoreKeys.keptShard(StoreKeys.shardOf(storeKey)),
            row.name()),
        null,
        KeyWriter.next(null, 0, 0, kept.value(), revision).withStamp(kept.stamp()));
  }
}
