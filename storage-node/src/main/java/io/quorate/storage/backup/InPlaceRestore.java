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
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Makes a group's present keys those of a backup, where they differ: both are read in the order of
 * their keys, side by side.
 *
 * <p>Only what was saved before is replaced. So whatever others write meanwhile stays, and a leader
 * that begins anew does not undo it; nor are keys touched that have a lease, since clients that
 * live hold them. Blocks; for one thread.
 */
final class InPlaceRestore {
  /** Changes out of the archive are held in memory, to be put in order. */
  private static final long MAX_CHANGES_BYTES = 32L << 20;

  /** What a change takes beside its key and value. */
  private static final int CHANGE_BYTES = 160;

  private final BackupReader reader;
  private final BackupInfo backup;
  private final long savedRevision;
  private final BackupInfo.Part part;

  /** What has changed between the backup and the wanted moment, by key. */
  private final TreeMap<byte[], Version> changes = new TreeMap<>(Arrays::compareUnsigned);

  private long changesBytes;

  /**
   * @param savedRevision the group's, as of which the present keys are in another backup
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
   * Writes what differs.
   *
   * @param ranges the store's keys that are restored, ascending
   */
  void run(List<KeyRange> ranges) throws IOException {
    readChanges();
    // What was acknowledged is applied here.
    var unused = reader.group.readOwn(OwnKeys::revision).toCompletableFuture().join();
    try (StateView view = reader.group.machine().view();
        SnapshotReader file = reader.store.open(backup.backupId(), part.file())) {
      long revision = view.position().revision();
      reader.group.keepHistoryFrom(backup.backupId(), Math.min(savedRevision, revision));
      Wanted wanted = new Wanted(BackupReader.hasTenants(part) ? file.rows(ranges) : file.rows());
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

  /** Reads what the archive has, and fails if that is too much. */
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
    Version before = changes.put(key, version);
    changesBytes +=
        before == null
            ? CHANGE_BYTES + key.length + version.value().length
            : version.value().length - before.value().length;
    if (changesBytes > MAX_CHANGES_BYTES) {
      throw ErrorCode.CONFLICT.error(
          "too much has changed since the backup: restore a newer one, a prefix, or into a new"
              + " tenant");
    }
  }

  /** The wanted keys in their order: those of the backup, with the changes over them. */
  private final class Wanted {
    private final BackupInfo.Tenant source = reader.source(backup);
    private final Iterator<Row> rows;
    private final Iterator<Map.Entry<byte[], Version>> changed = changes.entrySet().iterator();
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
   * Adds the wanted keys that are not there.
   *
   * @param end the next present key; null: there is none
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

  /** Whether a key that is absent was there when the present ones were saved. */
  private boolean wasDeletedMeanwhile(byte[] storeKey, StateView view) {
    if (savedRevision < view.position().compactRevision()
        || savedRevision > view.position().revision()) {
      // Nothing is known of that moment any more.
      return false;
    }
    Version saved = view.get(storeKey, savedRevision);
    return saved != null && !saved.ends();
  }

  /**
   * Replaces or deletes a present key.
   *
   * @param wanted null: there is to be none
   */
  private void replace(KeyVersion row, @Nullable Version wanted) {
    Version present = row.version();
    boolean isHeld = present.leaseId() != 0 || (wanted != null && wanted.leaseId() != 0);
    if (isHeld || present.modRevision() > savedRevision) {
      return;
    }
    Version next = wanted == null || BackupReader.isGone(wanted) ? null : wanted;
    boolean isSame =
        next != null
            && Arrays.equals(next.value(), present.value())
            && (next.expiresAtMs() == 0) == (present.expiresAtMs() == 0);
    if (!isSame) {
      byte[] key = StoreKeys.keyOf(row.key());
      Condition unchanged = new Condition.Revisions(new long[] {present.modRevision()});
      reader.place(row.key(), key).ifPresent(place -> reader.write(place, key, next, unchanged));
    }
  }
}
