package io.quorate.storage.control.job.backup;

import io.quorate.internal.v1.BackupSchedule;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.Finding;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.backup.ScheduledSubject;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.background.backup.archive.Archiver;
import io.quorate.storage.platform.finding.Findings;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Health findings about backups and the archive. Each node reports its own store and the groups
 * that it leads; the leader of {@code meta} reports what the catalog says. Pure.
 */
public final class BackupFindings {
  private static final long OVERDUE_MS = TimeUnit.HOURS.toMillis(1);

  /** How much longer than its interval the archive may lag. */
  static final long LAG_MS = TimeUnit.MINUTES.toMillis(2);

  /** Beyond an interval, for how long another copy of the cluster counts as running. */
  private static final long OTHER_WRITER_MS = TimeUnit.MINUTES.toMillis(5);

  private static final int MAX_NAMED = 5;

  private BackupFindings() {}

  public static Finding store(QuorateException failure) {
    return Findings.warning(
        failure.code().code(),
        "This node can't use the backup store: " + failure.detail() + ".",
        failure.code() == ErrorCode.BACKUP_STORE_MISMATCH
            ? "Mount the store on this node, or correct its backup settings. Only if the store is lost or replaced: quorate backup adopt-store"
            : "Check the store and this node's access to it. Until then, backups of the groups that it leads fail.");
  }

  public static Optional<Finding> lag(Archiver.ArchiveLag lag, long intervalMs) {
    if (lag.lagMs() <= intervalMs + LAG_MS) {
      return Optional.empty();
    }
    return Optional.of(
        Findings.warning(
            "archive_behind",
            "Changes of group %s have not been archived for %s minutes%s."
                .formatted(
                    lag.groupId(),
                    TimeUnit.MILLISECONDS.toMinutes(lag.lagMs()),
                    lag.failure().isEmpty() ? "" : ": " + lag.failure()),
            "Check the backup store. After half an hour the archive has a gap."));
  }

  public static Optional<Finding> sharedStore(long otherWriteAtMs, long intervalMs, long nowMs) {
    if (Math.abs(nowMs - otherWriteAtMs) > intervalMs + OTHER_WRITER_MS) {
      return Optional.empty();
    }
    return Optional.of(
        Findings.warning(
            "archive_shared",
            "Another copy of this cluster, such as a clone, writes to the same backup store.",
            "Stop that copy or give it a store of its own, and then make new backups."));
  }

  /**
   * The findings of the whole cluster.
   *
   * @param isArchiving whether changes are archived, so that a gap matters
   */
  public static List<Finding> ofCatalog(CatalogView view, boolean isArchiving, long nowMs) {
    List<Finding> findings = new ArrayList<>();
    long gapAtMs = view.getCluster().getBackupStore().getArchiveGapAtMs();
    boolean hasClusterBackup =
        view.getTenantsList().stream()
            .anyMatch(tenant -> tenant.getShards() == 0 && tenant.getLastBackupAtMs() >= gapAtMs);
    String older =
        tenants(
            view, tenant -> tenant.getLastBackupAtMs() > 0 && tenant.getLastBackupAtMs() < gapAtMs);
    if (isArchiving && !hasClusterBackup && !older.isEmpty()) {
      findings.add(
          Findings.warning(
              "archive_gap",
              "The archive has a gap before %s. The backups of %s are older, and can't be restored to times in or after the gap."
                  .formatted(Instant.ofEpochMilli(gapAtMs), older),
              "Back up these tenants, or all of them: quorate backup create --cluster"));
    }
    String failed = schedules(view, BackupSchedule::getFailed);
    if (!failed.isEmpty()) {
      findings.add(
          Findings.warning(
              "backup_failed",
              "The last scheduled backup, or its test, failed for " + failed + ".",
              "Remove the cause that the job names: quorate job list"));
    }
    String late = schedules(view, schedule -> nowMs - schedule.getNextAtMs() > OVERDUE_MS);
    if (!late.isEmpty()) {
      findings.add(
          Findings.warning(
              "backup_overdue",
              "A scheduled backup is more than an hour late for " + late + ".",
              "Scheduled backups wait for other backups and restores, and for groups without a leader: quorate job list"));
    }
    return findings;
  }

  /** Names some of the tenants that match; empty if none does. */
  private static String tenants(CatalogView view, Predicate<TenantRecord> matches) {
    return firstOf(
        view.getTenantsList().stream()
            .filter(tenant -> tenant.getRemoveAtMs() == 0)
            .filter(matches)
            .map(TenantRecord::getName)
            .toList());
  }

  private static String schedules(CatalogView view, Predicate<BackupSchedule> matches) {
    return firstOf(
        ScheduledSubject.active(view)
            .filter(subject -> matches.test(subject.schedule()))
            .map(ScheduledSubject::name)
            .toList());
  }

  static String firstOf(List<String> names) {
    String first = String.join(", ", names.subList(0, Math.min(MAX_NAMED, names.size())));
    return names.size() > MAX_NAMED
        ? first + " and " + (names.size() - MAX_NAMED) + " more"
        : first;
  }
}
