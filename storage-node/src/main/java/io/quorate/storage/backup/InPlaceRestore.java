package io.quorate.storage.backup;

import io.quorate.client.admin.BackupInfo;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Condition;
import io.quorate.storage.apply.StateView;
import io.quorate.storage.apply.StoreKeys;
import io.quorate.storage.group.OwnKeys;
import io.quorate.storage.group.ShardCursor;
import io.quorate.storage.mvcc.MvccStore.KeyRange;
import io.quorate.storage.mvcc.MvccStore.KeyVersion;
import io.quorate.storage.mvcc.MvccStores.Row;
import io.quorate.storage.mvcc.Version;
import io.quorate.storage.snapshot.SnapshotReader;
import java.io.IOException;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * In-place restore: merges a group's current keys with a backup's in key order, and writes the
 * differences.
 *
 * <p>Only versions that were backed up before the restore are replaced. So concurrent writes
 * survive, even when a new leader starts over. Keys with a lease are left alone, since live clients
 * hold them. Blocks; not thread-safe.
 */
final class InPlaceRestore {
  /** Limit on the archived changes that are buffered in memory for sorting. */
  private static final long MAX_CHANGES_BYTES = 32L << 20;

  private final BackupReader reader;
  private final BackupInfo backup;
  private final long savedRevision;
  private final BackupInfo.Part part;

  /** The changes between the backup and the target time, by key. */
  private final SortedChanges changes = new SortedChanges();

  /**
   * @param savedRevision the group's revision at which its current keys were backed up
   */
  InPlaceRestore(BackupReader reader, BackupInfo backup, String groupId, long savedRevision) {
    this.reader = reader;
    this.backup = backup;
    this.savedRevision = savedRevision;
    // Shards stay in their groups.
    this.part =
        backup.parts().stream()
            .filter(one -> one.groupId().equals(groupId))
            .findFirst()
            .orElseThrow(() -> ErrorCode.CONFLICT.error("the backup has no keys of " + groupId));
  }

  /**
   * Writes the differences.
   *
   * @param ranges the store key ranges to restore, ascending
   */
  void run(List<KeyRange> ranges) throws IOException {
    readChanges();
    // A linearizable read ensures that all acknowledged writes are applied here.
    var unused = reader.group.readOwn(OwnKeys::revision).toCompletableFuture().join();
    try (StateView view = reader.group.machine().view();
        SnapshotReader file = reader.store.open(backup.backupId(), part.file())) {
      long revision = view.position().revision();
      reader.group.keepHistoryFrom(backup.backupId(), Math.min(savedRevision, revision));
      Wanted wanted = new Wanted(BackupReader.rows(file, backup, part, ranges));
      for (KeyRange range : ranges) {
        ShardCursor present =
            new ShardCursor(view, revision, range.start(), range.end(), BackupWriter.PAGE);
        for (KeyVersion row = present.peek(); row != null; row = present.peek()) {
          reader.batch.keyRead();
          addBelow(wanted, row.key(), view);
          KeyVersion same = wanted.next;
          if (same != null && Arrays.equals(same.key(), row.key())) {
            replace(row, same.version());
            wanted.advance();
          } else {
            replace(row, null);
          }
          present.advance();
        }
      }
      addBelow(wanted, null, view);
      reader.batch.flush();
    } finally {
      reader.group.releaseHistory(backup.backupId());
    }
  }

  /** Buffers the archived changes, and fails if they exceed the memory limit. */
  void readChanges() throws IOException {
    reader.forEachChange(
        backup,
        part,
        row -> {
          reader.batch.keyRead();
          if (reader.place(row.key(), StoreKeys.keyOf(row.key())).isPresent()) {
            change(row.key(), row.versions().get(0));
          }
        });
  }

  private void change(byte[] key, Version version) {
    changes.add(key, version);
    if (changes.bytes() > MAX_CHANGES_BYTES) {
      throw ErrorCode.CONFLICT.error(
          "too much has changed since the backup: restore a newer one, a prefix, or into a new"
              + " tenant");
    }
  }

  /** Iterates over the target state in key order: the backup, overlaid with the changes. */
  private final class Wanted {
    private final BackupInfo.Tenant source = reader.source(backup);
    private final Iterator<Row> rows;
    private final Iterator<Map.Entry<byte[], Version>> changed =
        changes.byKey().entrySet().iterator();
    private @Nullable KeyVersion row;
    private @Nullable KeyVersion change;
    @Nullable KeyVersion next;

    Wanted(Iterator<Row> rows) {
      this.rows = rows;
      this.row = nextRow();
      this.change = nextChange();
      advance();
    }

    void advance() {
      KeyVersion saved = row;
      KeyVersion later = change;
      int order =
          saved == null ? 1 : later == null ? -1 : Arrays.compareUnsigned(saved.key(), later.key());
      next = order < 0 ? saved : later;
      if (order <= 0) {
        row = nextRow();
      }
      if (order >= 0) {
        change = nextChange();
      }
    }

    private @Nullable KeyVersion nextRow() {
      if (!rows.hasNext()) {
        return null;
      }
      reader.copied.increment();
      Row found = rows.next();
      byte[] key = BackupReader.storeKey(backup, part, source, found);
      return new KeyVersion(key, found.versions().get(0));
    }

    private @Nullable KeyVersion nextChange() {
      if (!changed.hasNext()) {
        return null;
      }
      Map.Entry<byte[], Version> found = changed.next();
      return new KeyVersion(found.getKey(), found.getValue());
    }
  }

  /**
   * Writes the missing target keys below a bound.
   *
   * @param end the next existing key; null: no bound
   */
  private void addBelow(Wanted wanted, byte @Nullable [] end, StateView view) {
    for (KeyVersion next = wanted.next;
        next != null && (end == null || Arrays.compareUnsigned(next.key(), end) < 0);
        next = wanted.next) {
      reader.batch.keyRead();
      Version version = next.version();
      if (!BackupReader.isGone(version) && !wasDeletedMeanwhile(next.key(), view)) {
        byte[] key = StoreKeys.keyOf(next.key());
        reader
            .place(next.key(), key)
            .ifPresent(place -> reader.write(place, key, version, Condition.ABSENT));
      }
      wanted.advance();
    }
  }

  /** Whether a key that is now absent existed at {@code savedRevision}. */
  private boolean wasDeletedMeanwhile(byte[] storeKey, StateView view) {
    if (savedRevision < view.compactRevision(StoreKeys.tenantOf(storeKey))
        || savedRevision > view.position().revision()) {
      // The history at that revision is not available.
      return false;
    }
    Version saved = view.get(storeKey, savedRevision);
    return saved != null && !saved.expires();
  }

  /**
   * Replaces or deletes an existing key.
   *
   * @param wanted the target version; null: delete the key
   */
  private void replace(KeyVersion row, @Nullable Version wanted) {
    Version present = row.version();
    boolean isHeld = present.leaseId() != 0 || (wanted != null && wanted.leaseId() != 0);
    if (isHeld || present.modRevision() > savedRevision) {
      return;
    }
    // Expiry times can't be compared: the backup's is in Unix time, the group's in group time.
    boolean isSame =
        wanted != null
            && !wanted.isDeleted()
            && Arrays.equals(wanted.value(), present.value())
            && wanted.expires() == present.expires()
            && (!present.expires() || wanted.modRevision() == present.modRevision());
    if (!isSame) {
      Version next = wanted == null || BackupReader.isGone(wanted) ? null : wanted;
      byte[] key = StoreKeys.keyOf(row.key());
      Condition unchanged = new Condition.Revisions(new long[] {present.modRevision()});
      reader.place(row.key(), key).ifPresent(place -> reader.write(place, key, next, unchanged));
    }
  }
}
