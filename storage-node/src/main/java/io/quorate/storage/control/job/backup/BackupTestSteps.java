package io.quorate.storage.control.job.backup;

import io.quorate.client.admin.BackupStatus;
import io.quorate.internal.v1.BackupStep;
import io.quorate.internal.v1.BackupTestWork;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.JobRecord;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.background.backup.check.ArchiveCheck;
import io.quorate.storage.background.backup.check.BackupCheck;
import io.quorate.storage.background.backup.store.BackupStore;
import io.quorate.storage.background.backup.survey.KnownBackup;
import io.quorate.storage.background.backup.survey.StoreSurvey;
import io.quorate.storage.control.job.step.StepRunner;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.platform.throttle.BackgroundThrottle;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * Runs the tests of backups at the leader of {@code meta}. Each tenant has a queue, so its tests
 * take one thread at most. The tests of the whole store have another, and the remaining backups
 * share one. A new leader begins a test again.
 */
public final class BackupTestSteps extends StepRunner<BackupStep, BackupTestSteps.Reading> {
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final int MAX_ATTEMPTS = 6;
  private static final int MAX_NAMED = 3;
  private static final int THREADS = 4;
  private static final int QUEUE_OF_STORE = -1;

  private final BackupStore store;
  private final SurveyCache surveys;
  private final BackgroundThrottle throttle;

  public BackupTestSteps(
      BackupStore store,
      SurveyCache surveys,
      BackgroundThrottle throttle,
      BooleanSupplier stopping) {
    super("backup-tests", THREADS, new BackupHolds(), stopping, System::nanoTime);
    this.store = store;
    this.surveys = surveys;
    this.throttle = throttle;
  }

  @Override
  protected Optional<String> phase(JobRecord job, String groupId) {
    return job.hasBackupTest() && groupId.equals(CatalogKeys.GROUP)
        ? Optional.of("test")
        : Optional.empty();
  }

  @Override
  protected Reading begin(Group group, JobRecord job, CatalogView view) {
    return new Reading(group, job);
  }

  final class Reading extends StepRunner.Step<BackupStep> {
    private int attempts;

    private Reading(Group meta, JobRecord job) {
      super(meta, job, nanoTime.getAsLong());
    }

    @Override
    protected OptionalInt queue() {
      BackupTestWork work = job.getBackupTest();
      return OptionalInt.of(work.getBackupId().isEmpty() ? QUEUE_OF_STORE : work.getTenantId());
    }

    @Override
    protected Optional<BackupStep> attempt(BooleanSupplier cancelled) {
      attempts++;
      store.requireIdentity();
      BackgroundThrottle paced = throttle.withPriority(() -> job.getPriority());
      BackupCheck check = new BackupCheck(store.pinned(), paced, cancelled);
      String backupId = job.getBackupTest().getBackupId();
      if (backupId.isEmpty()) {
        testAll(check);
      } else {
        test(backupId, check);
      }
      return Optional.of(success().build());
    }

    /** Health has the result before the job ends. */
    private void test(String backupId, BackupCheck check) {
      try {
        var _ = check.run(backupId);
      } finally {
        surveys.noticeTest(backupId);
      }
    }

    private void testAll(BackupCheck check) {
      String clusterId = view.getCluster().getClusterId();
      Set<String> problems = new LinkedHashSet<>();
      List<KnownBackup> backups = surveys.survey().backups(clusterId);
      for (KnownBackup backup : backups) {
        failureOf(backup.condition().backupId(), check).ifPresent(problems::add);
      }
      long unreadable =
          new ArchiveCheck(check.store(), clusterId, check.throttle(), check.cancelled())
              .run(StoreSurvey.archiveNeededFromMs(backups));
      BackupStatus status = surveys.surveyThoroughly();
      status.archiveLosses().forEach(loss -> problems.add(loss.problem()));
      // The status lists only losses that the ledger has recorded, and the store may refuse writes.
      if (unreadable > 0 && status.archiveLosses().isEmpty()) {
        problems.add(unreadable + " of the archive's files can't be read");
      }
      if (!problems.isEmpty()) {
        String named = problems.stream().limit(MAX_NAMED).collect(Collectors.joining("; "));
        throw ErrorCode.BACKUP_DAMAGED.error(
            named
                + (problems.size() > MAX_NAMED ? "; and more" : "")
                + ". See: quorate backup status");
      }
    }

    private Optional<String> failureOf(String backupId, BackupCheck check) {
      try {
        var _ = check.run(backupId);
        return Optional.empty();
      } catch (QuorateException e) {
        if (BackupStore.isOfStore(e)) {
          throw e;
        }
        // A schedule may have deleted the backup meanwhile.
        boolean isDeleted =
            !store.backupIds().contains(backupId) && store.ledger().of(backupId).isEmpty();
        return isDeleted || e.code() == ErrorCode.BACKUP_NOT_FOUND
            ? Optional.empty()
            : Optional.of(e.detail());
      }
    }

    @Override
    protected Retry retry(QuorateException failure) {
      if (failure.code() != ErrorCode.BACKUP_STORE_FAILED || attempts >= MAX_ATTEMPTS) {
        return Retry.NEVER;
      }
      attemptAt(nanoTime.getAsLong() + RETRY_NANOS);
      return Retry.LATER;
    }

    @Override
    protected BackupStep failed(QuorateException failure) {
      return success().setError(failure.code().code()).setDetail(failure.detail()).build();
    }

    private BackupStep.Builder success() {
      return BackupStep.newBuilder().setJobId(job.getJobId()).setGroupId(CatalogKeys.GROUP);
    }

    @Override
    protected boolean needsHistory() {
      return false;
    }
  }
}
