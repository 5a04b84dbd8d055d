package io.quorate.cli.backup;

import io.quorate.client.admin.BackupInfo;
import io.quorate.client.admin.JobInfo;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the restore jobs say about backups. The cluster keeps the last 1,000 jobs.
 *
 * @param restores newest first
 */
record BackupStates(List<JobInfo> restores) {
  String kind(BackupInfo backup) {
    if (backup.upload() != null) {
      return "uploaded";
    }
    if (backup.scheduled()) {
      return "scheduled";
    }
    return restores.stream().anyMatch(job -> backup.backupId().equals(job.savedAs()))
        ? "before restore"
        : "manual";
  }

  /** The result of the last test; null if none is on record. */
  @Nullable String tested(BackupInfo backup) {
    return restores.stream()
        .filter(job -> job.trial() && job.target().equals("backup/" + backup.backupId()))
        .findFirst()
        .map(job -> job.state().equals("ok") ? "passed" : job.state())
        .orElse(null);
  }
}
