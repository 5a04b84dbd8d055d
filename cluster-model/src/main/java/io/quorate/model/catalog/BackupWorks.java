package io.quorate.model.catalog;

import io.quorate.internal.v1.BackupPart;
import io.quorate.internal.v1.BackupStep;
import io.quorate.internal.v1.BackupWork;
import io.quorate.internal.v1.BackupWorkOrBuilder;
import io.quorate.internal.v1.HistoryPoint;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.JobRecordOrBuilder;
import io.quorate.proto.error.ErrorCode;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.LongStream;

/** Queries on the copy phases of backup and restore jobs. */
public final class BackupWorks {
  /**
   * A sentinel in the group list of a job that older versions would misinterpret. It makes their
   * nodes wait instead of finishing the job, which resumes when an upgraded node is the leader.
   */
  public static final String NEWER = "newer";

  private BackupWorks() {}

  /** The job's current phase. An in-place restore first backs up the current keys. */
  public static BackupWork current(JobRecordOrBuilder job) {
    return groups(job.getBackup()).isEmpty() ? last(job) : job.getBackup();
  }

  /** The groups that have not finished their part. */
  public static List<String> groups(BackupWorkOrBuilder work) {
    return work.getGroupsList().stream().filter(id -> !id.equals(NEWER)).toList();
  }

  /** The job's final phase: the backup or restore that was requested. */
  public static BackupWork last(JobRecordOrBuilder job) {
    return job.hasOverwrite() ? job.getOverwrite() : job.getBackup();
  }

  /**
   * Whether a reported step belongs to this phase of a job. A node may still report a step of the
   * previous phase, and older nodes omit the backup id.
   */
  public static boolean isOf(BackupStep step, BackupWorkOrBuilder work) {
    if (step.getCommitting() != work.getCommitting() || step.getPlanning() != work.getPlanning()) {
      return false;
    }
    return step.getBackupId().equals(work.getBackupId())
        || (step.getBackupId().isEmpty() && !work.getOverwrite());
  }

  /**
   * Throws BACKUP_IN_USE if a job uses the backup.
   *
   * @param jobs the running jobs
   */
  public static void requireUnused(List<JobRecord> jobs, String backupId) {
    for (JobRecord job : jobs) {
      if (uses(job, backupId)) {
        throw ErrorCode.BACKUP_IN_USE.error(
            "job %s uses backup %s: wait for it, or cancel it".formatted(job.getJobId(), backupId));
      }
    }
  }

  /** Whether a job reads or writes the backup. */
  public static boolean uses(JobRecord job, String backupId) {
    return job.getBackup().getBackupId().equals(backupId)
        || job.getOverwrite().getBackupId().equals(backupId)
        || job.getBackupTest().getBackupId().equals(backupId);
  }

  /** The revision at which a job has backed up a group, or will; empty if it is not known. */
  public static OptionalLong savedRevision(JobRecord job, String groupId) {
    BackupWork backup = job.getBackup();
    if (backup.getRestore()) {
      return OptionalLong.empty();
    }
    // A part that an earlier version wrote has a revision of its own.
    return LongStream.concat(
            backup.getPartsList().stream()
                .filter(part -> part.getGroupId().equals(groupId))
                .mapToLong(BackupPart::getRevision),
            Optional.ofNullable(backup.getCut().getGroupsMap().get(groupId)).stream()
                .mapToLong(HistoryPoint::getRevision))
        .findFirst();
  }
}
