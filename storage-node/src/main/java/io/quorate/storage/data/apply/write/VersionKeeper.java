package io.quorate.storage.data.apply.write;

import io.quorate.storage.data.apply.state.KeptRow;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.Version;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the version that a change replaces as a {@link KeptRow}, and deletes the key's rows beyond
 * its rule. On the apply thread.
 *
 * <p>A version with a TTL or a lease is meant to vanish, and expiry knows no rules. Such a version
 * is kept only if it replaces a lasting one, and then at once, so that nobody can remove a key
 * without a trace.
 *
 * <p>Consecutive equal values share the row of the first, which has the time at which the value
 * began. While that value is current, its row does not count.
 */
final class VersionKeeper {
  /**
   * A change may always delete as many rows as a change can push out: two versions and their
   * deletions.
   */
  private static final int USUAL_SURPLUS = 4;

  // What one command may delete besides, after a rule was lowered. Later changes delete the rest.
  private static final int MAX_EXTRA_ROWS = 1_000;
  private static final long MAX_EXTRA_BYTES = 16 << 20;

  private final MvccStore store;
  private final KeyWriter writer;
  private int extraRows;
  private long extraBytes;

  VersionKeeper(MvccStore store, KeyWriter writer) {
    this.store = store;
    this.writer = writer;
  }

  void beginCommand() {
    extraRows = 0;
    extraBytes = 0;
  }

  /**
   * Follows a change of a key.
   *
   * @param previous null if the key was absent
   * @param next the new version, or a tombstone
   * @param versions how many the rule keeps, with the current one; deletions don't count
   * @param mergesEqual as in the rules; without it, the rows are those that replicas of earlier
   *     releases write
   */
  void changed(
      byte[] storeKey,
      @Nullable Version previous,
      Version next,
      int versions,
      boolean mergesEqual) {
    boolean lasts = !next.isDeleted() && !next.expires();
    boolean isRepeat =
        mergesEqual
            && lasts
            && previous != null
            && !previous.expires()
            && Arrays.equals(previous.value(), next.value());
    List<Version> added = new ArrayList<>(2);
    if (previous != null && !previous.expires() && (versions > 1 || !lasts || isRepeat)) {
      added.add(previous);
      if (!lasts) {
        added.add(next);
      }
    } else if (!lasts) {
      return;
    }
    byte[] key = StoreKeys.keyOf(storeKey);
    MvccStore.KeyRange range =
        KeptRow.rangeOf(StoreKeys.tenantOf(storeKey), StoreKeys.shardOf(storeKey), key);
    List<byte[]> newestFirst = store.latestKeys(range.start(), range.end(), KeptRow.MAX_ROWS);
    long sequence = newestFirst.isEmpty() ? 0 : read(newestFirst.get(0)).sequence();
    int room = lasts && !isRepeat ? versions - 1 : versions;
    if (mergesEqual
        && !added.isEmpty()
        && !newestFirst.isEmpty()
        && extend(storeKey, newestFirst.get(0), added.get(0), next.modRevision())) {
      added.remove(0);
      newestFirst = newestFirst.subList(1, newestFirst.size());
      room--;
    }
    for (Version kept : added) {
      add(storeKey, KeptRow.of(key, ++sequence, kept), kept, next.modRevision());
      room -= kept.isDeleted() ? 0 : 1;
    }
    int staying = 0;
    for (; room > 0 && staying < newestFirst.size(); staying++) {
      room -= read(newestFirst.get(staying)).isDeletion() ? 0 : 1;
    }
    if (mergesEqual && staying < newestFirst.size()) {
      // This tells a revert that the key had existed before its oldest version created it.
      KeptRow before = read(newestFirst.get(staying));
      staying +=
          before.isDeletion() || (before.expires() && staying == 0 && added.isEmpty()) ? 1 : 0;
    }
    deleteOldest(newestFirst.subList(staying, newestFirst.size()), next.modRevision());
  }

  /** Counts a version as a repeat of the newest row, and returns true, if it is one. */
  private boolean extend(byte[] storeKey, byte[] newest, Version version, long revision) {
    KeptRow row = read(newest);
    if (row.expires() || !row.precedes(KeptRow.of(row.key(), 0, version))) {
      return false;
    }
    Version stored = Objects.requireNonNull(writer.present(newest));
    if (!Arrays.equals(stored.value(), version.value())) {
      return false;
    }
    writer.delete(newest, stored, revision);
    add(storeKey, row.repeated(), stored, revision);
    return true;
  }

  private void deleteOldest(List<byte[]> surplus, long revision) {
    for (int deleted = 0; deleted < surplus.size(); deleted++) {
      boolean isExtra = deleted >= USUAL_SURPLUS;
      if (isExtra && (extraRows >= MAX_EXTRA_ROWS || extraBytes >= MAX_EXTRA_BYTES)) {
        return;
      }
      byte[] row = surplus.get(surplus.size() - 1 - deleted);
      Version stored = Objects.requireNonNull(writer.present(row));
      writer.delete(row, stored, revision);
      if (isExtra) {
        extraRows++;
        extraBytes += stored.value().length;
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
