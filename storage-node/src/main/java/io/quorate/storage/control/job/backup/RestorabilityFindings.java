package io.quorate.storage.control.job.backup;

import io.quorate.client.admin.ArchiveLoss;
import io.quorate.client.admin.BackupCondition;
import io.quorate.client.admin.BackupStatus;
import io.quorate.client.admin.RestorableTimes;
import io.quorate.internal.v1.Finding;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.platform.finding.Findings;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Health findings about what can be restored, from a survey of the store. Pure. */
public final class RestorabilityFindings {
  /** A lost file stays lost, so its finding ends. The gap remains in the status of backups. */
  private static final Duration LOSS_IS_NEW = Duration.ofDays(1);

  private static final String UNKNOWN = "backup_status_unknown";

  private RestorabilityFindings() {}

  static List<Finding> of(BackupStatus status, List<RestorableTimes> lagging) {
    List<Finding> findings = new ArrayList<>();
    List<BackupCondition> damaged = inState(status, BackupCondition.DAMAGED);
    if (!damaged.isEmpty()) {
      findings.add(
          Findings.warning(
              "backup_damaged",
              "These backups are damaged, and can't be restored: " + ids(damaged) + ".",
              "Make a new backup, and delete the damaged ones. To see the causes: quorate backup status"));
    }
    List<BackupCondition> locked = inState(status, BackupCondition.KEY_MISSING);
    if (!locked.isEmpty()) {
      String keyIds =
          BackupFindings.firstOf(
              locked.stream().flatMap(one -> one.keyIds().stream()).distinct().toList());
      findings.add(
          Findings.warning(
              "backup_key_missing",
              "The nodes lack a key for these backups: %s. Their files are under the keys %s."
                  .formatted(ids(locked), keyIds),
              "Add the key on a further line of backup.key_file; it can be the master key. If it is lost, make a new backup, and delete these."));
    }
    List<String> losses = newLosses(status).stream().map(ArchiveLoss::problem).toList();
    if (!losses.isEmpty()) {
      findings.add(
          Findings.warning(
              "archive_damaged",
              "Some times can't be restored, because of these files: "
                  + BackupFindings.firstOf(losses)
                  + ".",
              "A backup from after these files protects the newer changes; if there is none, run quorate backup create --cluster. This finding ends after a day. If you can bring the files or their key back, do so, and run: quorate backup try --all"));
    }
    lagging.stream()
        .map(RestorableTimes::newestAt)
        .filter(Objects::nonNull)
        .min(Comparator.comparing(Instant::parse))
        .ifPresent(oldest ->
            findings.add(
                Findings.warning(
                    "restore_point_old",
                    "The newest changes of %s can't be restored. The oldest of their last restorable times is %s."
                        .formatted(
                            BackupFindings.firstOf(
                                lagging.stream().map(RestorableTimes::tenant).toList()),
                            oldest),
                    "Remove the cause that another finding names, and make a new backup. See: quorate backup status")));
    return findings;
  }

  /**
   * The findings after a failed survey, which does not show that any earlier one has ended.
   *
   * @param failure null if it is not worth a finding
   */
  static List<Finding> afterFailure(List<Finding> before, @Nullable RuntimeException failure) {
    List<Finding> findings = new ArrayList<>(before);
    findings.removeIf(finding -> finding.getCode().equals(UNKNOWN));
    if (failure != null) {
      String reason =
          failure instanceof QuorateException known ? known.detail() : failure.toString();
      findings.add(
          Findings.warning(
              UNKNOWN,
              "The cluster can't tell what it can restore: " + reason + ".",
              "Check that the nodes can read all files of the backup store and write to it, and run: quorate backup try --all"));
    }
    return findings;
  }

  /** The tenants that have a backup, but whose archived times end longer ago than they should. */
  static List<RestorableTimes> lagging(BackupStatus status, long allowedMs) {
    Instant limit = Instant.parse(status.checkedAt()).minusMillis(allowedMs);
    return status.tenants().stream()
        .filter(times ->
            status.archive()
                && times.newestAt() != null
                && Instant.parse(times.newestAt()).isBefore(limit))
        .toList();
  }

  public static List<ArchiveLoss> newLosses(BackupStatus status) {
    Instant since = Instant.parse(status.checkedAt()).minus(LOSS_IS_NEW);
    return status.archiveLosses().stream()
        .filter(loss -> Instant.parse(loss.foundAt()).isAfter(since))
        .toList();
  }

  /** The backups that are in this state. */
  public static List<BackupCondition> inState(BackupStatus status, String state) {
    return status.backups().stream().filter(backup -> backup.state().equals(state)).toList();
  }

  private static String ids(List<BackupCondition> backups) {
    return BackupFindings.firstOf(backups.stream().map(BackupCondition::backupId).toList());
  }
}
