package io.quorate.storage.background.backup.transfer;

import io.quorate.model.backup.UploadIds;
import io.quorate.storage.background.backup.store.BackupStore;
import io.quorate.storage.platform.file.NewFile;
import java.io.IOException;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.Predicate;

/**
 * Deletes what the uploads of a killed node have left. An upload first puts its node's marker into
 * its directory. That node deletes the directory as soon as it runs again, and any node does when
 * no upload of that day can be running any more. Blocks.
 *
 * @param node identifies this node among all that share the store
 */
record AbandonedUploads(String node) {
  /** The rest of the id's day, the longest transfer, and a margin for clocks. */
  private static final long SURELY_OVER_MS =
      Duration.ofHours(25).plus(TransferRunner.MAX_DURATION).toMillis();

  private String marker() {
    return node + ".uploading";
  }

  /** On S3, the marker also makes the directory appear while its first part is incomplete. */
  void mark(BackupStore store, String backupId) throws IOException {
    try (NewFile file = store.files().create(backupId, marker())) {
      file.commit();
    }
  }

  void unmark(BackupStore store, String backupId) throws IOException {
    store.files().delete(backupId, marker());
  }

  /**
   * Deletes the incomplete uploads that nobody continues.
   *
   * @param isRunning whether this node is working on a backup id
   */
  void sweep(BackupStore store, Predicate<String> isRunning, long nowMs) throws IOException {
    store.requireIdentity();
    for (String backupId : store.backupIds()) {
      OptionalLong dayMs = UploadIds.dayMs(backupId);
      if (dayMs.isEmpty() || store.find(backupId).isPresent()) {
        continue;
      }
      // An upload is registered before it writes, so the files are looked at first.
      boolean isOwn =
          store.files().list(backupId).stream().anyMatch(name -> name.startsWith(marker()));
      if ((isOwn || nowMs - dayMs.getAsLong() > SURELY_OVER_MS) && !isRunning.test(backupId)) {
        store.deleteIfIncomplete(backupId);
      }
    }
  }
}
