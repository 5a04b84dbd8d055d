package io.quorate.storage.background.backup.create;

import io.quorate.internal.v1.BackupWork;
import io.quorate.internal.v1.ManualBackup;
import io.quorate.storage.background.backup.store.BackupId;
import java.util.Comparator;
import java.util.List;

/**
 * Retention policy of a manual backup with {@code keep}: of the backups that one user has requested
 * in that way for one subject, it keeps the last N. Pure.
 */
final class Rotation {
  private Rotation() {}

  /**
   * Returns the ids of the backups that are not kept.
   *
   * @param recorded the manual backups of the work's tenant, in any order
   */
  static List<String> expired(BackupWork work, List<ManualBackup> recorded) {
    // Job ids follow the catalog's history, whatever the clocks showed.
    return recorded.stream()
        .filter(one -> one.getRotates() && one.getCreator().equals(work.getCreator()))
        .filter(one -> one.getGroup().equals(work.getGroup()))
        .filter(one -> !one.getBackupId().equals(work.getBackupId()))
        .sorted(Comparator.comparingLong(Rotation::jobId).reversed())
        .skip(work.getKeepOwn() - 1)
        .map(ManualBackup::getBackupId)
        .toList();
  }

  private static long jobId(ManualBackup backup) {
    return BackupId.jobIdOf(backup.getBackupId());
  }
}
