package io.quorate.storage.background.backup.create;

import com.google.protobuf.Parser;
import io.quorate.internal.v1.BackupWork;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.ManualBackup;
import io.quorate.internal.v1.ScheduledBackup;
import io.quorate.model.backup.ScheduledSubject;
import io.quorate.model.catalog.BackupWorkKind;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.proto.key.KeyPrefix;
import io.quorate.storage.cluster.catalog.CatalogRecord;
import io.quorate.storage.data.group.Group;
import java.util.List;

/** What the catalog records of this history's backups, from the local replica of {@code meta}. */
record BackupRecords(Group meta) {
  /** Further ones are expired in a later run, since names sort by day. */
  private static final int MAX_LISTED = 100_000;

  /** The backups that the schedule of a backup's tenant or group has made and not deleted. */
  List<ScheduledBackup> scheduled(BackupWork work) {
    return list(ScheduledSubject.recordsOf(work), ScheduledBackup.parser());
  }

  /** The first backups of new tenants, if this is a backup of the whole cluster. */
  List<ScheduledBackup> firstOfTenants(BackupWork work) {
    return BackupWorkKind.of(work) == BackupWorkKind.CLUSTER_BACKUP
        ? list(ScheduledSubject.FIRST_BACKUPS, ScheduledBackup.parser())
        : List.of();
  }

  /** The manual backups of a backup's tenant; for {@code system}, of the cluster and all groups. */
  List<ManualBackup> manual(BackupWork work) {
    return list(CatalogKeys.manualBackups(work.getTenant().getTenantId()), ManualBackup.parser());
  }

  private <T> List<T> list(String prefix, Parser<T> parser) {
    byte[] start = CatalogKeys.bytes(prefix);
    return meta.readOwnLocally(keys -> keys.list(start, KeyPrefix.end(start), MAX_LISTED)).stream()
        .map(entry -> CatalogRecord.of(entry).parse(parser))
        .toList();
  }

  /**
   * Whether a job of this history wrote to a backup's directory, and then failed or was cancelled.
   */
  boolean isAbandoned(String backupId, long jobId) {
    byte[] key = CatalogKeys.bytes(CatalogKeys.endedJob(jobId));
    return meta.readOwnLocally(keys -> keys.get(key))
        .map(entry -> CatalogRecord.of(entry).parse(JobRecord.parser()))
        .filter(job -> !job.getResult().equals("ok") && !job.getBackup().getRestore())
        .filter(job -> job.getBackup().getBackupId().equals(backupId))
        .isPresent();
  }
}
