package io.quorate.storage.control.job.backup;

import io.quorate.internal.v1.BackupSchedule;
import io.quorate.internal.v1.BackupWork;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.CreateBackupRequest;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.RecordArchiveGapRequest;
import io.quorate.internal.v1.RestoreBackupRequest;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.TestBackupRequest;
import io.quorate.model.backup.ScheduledSubject;
import io.quorate.model.catalog.BackupWorks;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.catalog.LostShards;
import io.quorate.model.catalog.TenantDirectory;
import io.quorate.model.job.BackupJob;
import io.quorate.model.job.Claim;
import io.quorate.model.job.Use;
import io.quorate.proto.error.QuorateException;
import io.quorate.runtime.clock.ClusterTime;
import io.quorate.storage.cluster.health.NodeStates;
import io.quorate.storage.control.admin.tenant.BackupSchedules;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import io.quorate.storage.control.admin.transaction.FormatLevels;
import io.quorate.storage.control.admin.transaction.TenantLimits;
import io.quorate.storage.control.job.JobContext;
import io.quorate.storage.control.job.TaskBackoff;
import io.quorate.storage.control.job.TaskBackoff.PlannedChange;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Starts the backups of schedules and their tests, and records their outcomes. */
public final class ScheduledBackups {
  /**
   * Otherwise nothing could be restored after a gap or a failed first backup until the next run.
   */
  private static final long RETRY_MS = 15 * 60_000;

  private ScheduledBackups() {}

  /** The next change of the schedules. One whose backup can't begin backs off alone. */
  public static Optional<PlannedChange> next(
      TenantDirectory tenants, JobContext context, int parallel, TaskBackoff tasks) {
    Predicate<ScheduledSubject> mayBegin =
        due -> !tasks.isPaused(task(due.tenant().getName(), due.group()));
    return tasks
        .plan("run the backup schedules", () -> next(tenants, context, parallel, mayBegin))
        .map(planned -> {
          CreateBackupRequest backup = planned.change().getCreateBackup();
          return planned.change().hasCreateBackup()
              ? new PlannedChange(task(backup.getTenant(), backup.getGroup()), planned.change())
              : planned;
        });
  }

  private static String task(String tenant, String group) {
    return "begin the scheduled backup of " + (group.isEmpty() ? tenant : "group " + group);
  }

  /**
   * The next scheduled backup that is due, by the cluster time, while fewer than {@code parallel}
   * backups and restores run. A gap in the archive also triggers one, since point-in-time restores
   * after the gap need a new backup. The gap is recorded first, because only the leader that found
   * it reports it.
   */
  static Optional<CatalogChange.Builder> next(
      TenantDirectory tenants,
      JobContext context,
      int parallel,
      Predicate<ScheduledSubject> mayBegin) {
    NodeStates states = context.states();
    CatalogView view = tenants.view();
    long gapAtMs = view.getCluster().getBackupStore().getArchiveGapAtMs();
    // A gap that is dated in the future would be recorded and corrected in turn.
    if (states.archiveGapAtMs() > gapAtMs
        && states.archiveGapAtMs() <= context.nowMs() + ClusterTime.MAX_SKEW_MS) {
      return Optional.of(
          CatalogChange.newBuilder()
              .setRecordArchiveGap(
                  RecordArchiveGapRequest.newBuilder().setAtMs(states.archiveGapAtMs())));
    }
    List<JobRecord> running = view.getJobsList().stream().filter(JobRecord::hasBackup).toList();
    if (running.size() >= parallel) {
      return Optional.empty();
    }
    return ScheduledSubject.active(view)
        .filter(due -> isDue(due.schedule(), gapAtMs, context.nowMs()))
        .filter(mayBegin)
        .filter(due -> !isDamaged(due, tenants))
        .filter(due ->
            context
                .handoversBefore(Claim.tenant(Use.SCHEDULED_BACKUP, due.tenant()))
                .findAny()
                .isEmpty())
        // A restore can take hours, and a group that kept its turn would stop all other schedules.
        .filter(due -> due.group().isEmpty() || running.stream().noneMatch(BackupJob::isRestore))
        // A schedule of every minute must not starve the others.
        .sorted(Comparator.comparingLong(due -> due.schedule().getLastAtMs()))
        .filter(
            due -> running.stream().noneMatch(job -> concerns(BackupWorks.last(job), due.tenant())))
        // A tenant with an unavailable group can't be backed up, and must not block the others.
        .filter(
            due -> groupsOf(due, tenants).allMatch(id -> states.isLed(id, context.monotonicMs())))
        .findFirst()
        // A backup of the cluster or of a group runs alone, and keeps its turn while it waits.
        .filter(due -> due.tenant().getShards() > 0 || running.isEmpty())
        .map(due ->
            CreateBackupRequest.newBuilder()
                .setTenant(due.tenant().getName())
                .setGroup(due.group()))
        .map(backup -> CatalogChange.newBuilder().setCreateBackup(backup.setScheduled(true)));
  }

  /** Whether a job copies the tenant's keys, alone or with all others, or restores its backup. */
  private static boolean concerns(BackupWork work, TenantRecord tenant) {
    return work.getTenant().getShards() == 0
        || work.getTenant().getTenantId() == tenant.getTenantId()
        || work.getSource().equals(tenant.getName());
  }

  private static boolean isDamaged(ScheduledSubject subject, TenantDirectory tenants) {
    return subject.group().isEmpty()
        ? LostShards.isDamaged(subject.tenant())
        : tenants.view().getTenantsList().stream()
            .filter(LostShards::isDamaged)
            .anyMatch(tenant -> tenants.groups(tenant.getTenantId()).contains(subject.group()));
  }

  private static Stream<String> groupsOf(ScheduledSubject subject, TenantDirectory tenants) {
    if (!subject.group().isEmpty()) {
      return Stream.of(subject.group());
    }
    TenantRecord tenant = subject.tenant();
    return tenant.getShards() == 0
        ? tenants.view().getGroupsList().stream().map(GroupRecord::getGroupId)
        : tenants.groups(tenant.getTenantId()).stream();
  }

  private static boolean isDue(BackupSchedule schedule, long gapAtMs, long nowMs) {
    // The gap's time is by another node's clock: wait until it has passed here too, so that it
    // triggers only one backup.
    return schedule.getNextAtMs() <= nowMs
        || (schedule.getLastAtMs() < gapAtMs && gapAtMs <= nowMs);
  }

  /** Records the outcome of a scheduled backup, for alerts and for its repetition. */
  static void ended(JobRecord job, CatalogTransaction catalog) {
    BackupWork work = job.getBackup();
    if (work.getKeep() > 0) {
      boolean failed = !job.getResult().equals("ok");
      long retryAtMs = failed ? catalog.nowMs() + RETRY_MS : Long.MAX_VALUE;
      var _ =
          BackupSchedules.update(
              work.getTenant().getName(),
              work.getGroup(),
              schedule ->
                  schedule.toBuilder()
                      .setFailed(failed)
                      .setNextAtMs(Math.min(schedule.getNextAtMs(), retryAtMs))
                      .build(),
              catalog);
    } else if (work.getTrial() && !job.getError().isEmpty()) {
      note(work.getSource(), "", true, catalog);
    }
  }

  static void note(String name, String group, boolean failed, CatalogTransaction catalog) {
    var _ =
        BackupSchedules.update(
            name, group, schedule -> schedule.toBuilder().setFailed(failed).build(), catalog);
  }

  /**
   * Starts a test of a completed backup, if its schedule requests one. If the test can't start, the
   * backup still completes, and its job records the reason.
   */
  static JobRecord beginTrial(JobRecord ended, CatalogTransaction catalog, TenantLimits limits) {
    BackupWork work = ended.getBackup();
    TenantRecord tenant = work.getTenant();
    BackupSchedule schedule =
        work.getGroup().isEmpty()
            ? tenant.getBackupSchedule()
            : catalog
                .get(CatalogKeys.group(work.getGroup()), GroupRecord.parser())
                .orElse(GroupRecord.getDefaultInstance())
                .getBackupSchedule();
    if (!ended.getResult().equals("ok") || work.getKeep() == 0 || !schedule.getTrial()) {
      return ended;
    }
    Optional<QuorateException> rejected =
        catalog.attempt(
            ended.getActor(),
            () -> {
              var _ =
                  FormatLevels.isActive(FormatLevel.OPERATIONS, catalog)
                      ? BackupTestJobs.start(test(ended), catalog)
                      : Backups.restore(trialRestore(ended), catalog, limits);
            });
    if (rejected.isEmpty()) {
      return ended;
    }
    note(tenant.getName(), work.getGroup(), true, catalog);
    JobRecord untried =
        ended.toBuilder().setError("the backup was not tried: " + rejected.get().detail()).build();
    catalog.put(CatalogKeys.endedJob(ended.getJobId()), untried);
    return untried;
  }

  private static TestBackupRequest test(JobRecord backup) {
    BackupWork work = backup.getBackup();
    TestBackupRequest.Builder test =
        TestBackupRequest.newBuilder().setPriorityValue(backup.getPriorityValue());
    test.getWorkBuilder()
        .setBackupId(work.getBackupId())
        .setTenant(work.getTenant().getName())
        .setTenantId(work.getTenant().getTenantId())
        .setGroup(work.getGroup())
        .setScheduled(true);
    return test.build();
  }

  /** Until all nodes are upgraded, a test is a restore into a temporary tenant. */
  private static RestoreBackupRequest trialRestore(JobRecord backup) {
    BackupWork work = backup.getBackup();
    TenantRecord tenant = work.getTenant();
    RestoreBackupRequest.Builder trial =
        RestoreBackupRequest.newBuilder()
            .setBackupId(work.getBackupId())
            .setSource(tenant.getName())
            .setPriorityValue(backup.getPriorityValue())
            .setTrial(true);
    trial
        .getTenantBuilder()
        .setShards(tenant.getShards())
        .setMaxGroups(work.getPartsCount())
        .addAllAllowedGroups(tenant.getAllowedGroupsList());
    return trial.build();
  }
}
