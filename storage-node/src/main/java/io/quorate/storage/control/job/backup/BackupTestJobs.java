package io.quorate.storage.control.job.backup;

import static io.quorate.storage.control.admin.transaction.AdminErrors.conflict;

import io.quorate.internal.v1.AdvanceJobRequest;
import io.quorate.internal.v1.BackupStep;
import io.quorate.internal.v1.BackupTestWork;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.TestBackupRequest;
import io.quorate.model.access.Principal;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.storage.control.admin.transaction.AuditLog;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import io.quorate.storage.control.admin.transaction.FormatLevels;
import io.quorate.storage.control.job.JobContext;
import io.quorate.storage.control.job.JobKind;
import io.quorate.storage.control.job.Jobs;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Tests of backups, as jobs. The leader of {@code meta} reads the files, in {@link
 * BackupTestSteps}. Pure.
 */
public final class BackupTestJobs implements JobKind {
  /** Clients know a test as a restore with the member {@code trial}. */
  private static final String KIND = "backup.restore";

  private static final int MAX_RUNNING = 100;
  private static final int MAX_RUNNING_OF_TENANT = 3;

  @Override
  public boolean owns(JobRecord job) {
    return job.hasBackupTest();
  }

  @Override
  public Optional<JobRecord> begin(CatalogChange change, CatalogTransaction catalog) {
    return change.hasTestBackup()
        ? Optional.of(start(change.getTestBackup(), catalog))
        : Optional.empty();
  }

  static JobRecord start(TestBackupRequest request, CatalogTransaction catalog) {
    BackupTestWork work = request.getWork();
    catalog.describe(
        KIND, work.getBackupId().isEmpty() ? "backup-store" : "backup/" + work.getBackupId());
    catalog.detail("trial", "true");
    catalog
        .findTenant(work.getTenant(), work.getTenantId())
        .ifPresent(tenant -> AuditLog.includeTenant(tenant, catalog));
    FormatLevels.require(FormatLevel.OPERATIONS, "this test", catalog);
    requireBelowLimits(work, catalog);
    JobRecord.Builder job =
        Jobs.create(request.getPriority(), catalog)
            .setBackupTest(work)
            .setDescription(description(work));
    job.getSummaryBuilder().setProgress("reading the files");
    return Jobs.save(job, catalog);
  }

  private static void requireBelowLimits(BackupTestWork wanted, CatalogTransaction catalog) {
    List<BackupTestWork> running =
        catalog.claims().running().stream()
            .filter(JobRecord::hasBackupTest)
            .map(JobRecord::getBackupTest)
            .toList();
    long own =
        running.stream()
            .filter(work ->
                wanted.getRequestedBy() != 0 && work.getRequestedBy() == wanted.getRequestedBy())
            .count();
    long ofTenants = running.stream().filter(work -> work.getRequestedBy() != 0).count();
    // Half of the places are kept for staff and schedules.
    if (running.size() >= MAX_RUNNING
        || own >= MAX_RUNNING_OF_TENANT
        || (wanted.getRequestedBy() != 0 && ofTenants >= MAX_RUNNING / 2)) {
      throw conflict(
          "too many tests of backups are running: wait for one, which `quorate restore status` lists");
    }
  }

  private static String description(BackupTestWork work) {
    if (work.getBackupId().isEmpty()) {
      return "Test all backups and the archive";
    } else if (!work.getGroup().isEmpty()) {
      return "Test a backup of the group " + work.getGroup();
    }
    return "Test a backup of "
        + (work.getTenant().equals(Principal.SYSTEM_TENANT) ? "the cluster" : work.getTenant());
  }

  @Override
  public Optional<AdvanceJobRequest.Builder> nextEvent(JobRecord job, JobContext context) {
    return context.states().lastReport(CatalogKeys.GROUP).getBackupStepsList().stream()
        .filter(step -> step.getJobId() == job.getJobId())
        .findFirst()
        .map(AdvanceJobRequest.newBuilder()::setBackup);
  }

  @Override
  public void advance(AdvanceJobRequest event, JobRecord.Builder job, CatalogTransaction catalog) {
    BackupStep step = event.getBackup();
    job.setResult(step.getError()).setError(step.getDetail()).getBackupTestBuilder().setDone(true);
  }

  @Override
  public boolean hasWork(JobRecord job) {
    return !job.getBackupTest().getDone();
  }

  @Override
  public void cancel(JobRecord.Builder job, CatalogTransaction catalog) {
    job.getBackupTestBuilder().setDone(true);
  }

  /** A test that is queued shares the progress of the others. */
  @Override
  public long workDone(JobRecord job, JobContext context) {
    return BackupJobs.workOfNodes(job, context);
  }

  @Override
  public Map<String, String> auditDetails(JobRecord ended) {
    return Map.of("trial", "true");
  }

  @Override
  public void saved(JobRecord job, CatalogTransaction catalog) {
    BackupTestWork work = job.getBackupTest();
    if (work.getScheduled() && !job.getError().isEmpty()) {
      ScheduledBackups.note(work.getTenant(), work.getGroup(), true, catalog);
    }
  }
}
