package io.quorate.storage.control.job.backup;

import io.quorate.internal.v1.BackupStep;
import io.quorate.internal.v1.BackupWork;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.CopyProgress;
import io.quorate.internal.v1.JobPriority;
import io.quorate.internal.v1.JobRecord;
import io.quorate.model.backup.ShardScopes;
import io.quorate.model.catalog.BackupWorks;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.JobPriorities;
import io.quorate.model.catalog.PausingJobs;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.background.backup.rows.JobPause;
import io.quorate.storage.background.backup.store.BackupStore;
import io.quorate.storage.control.job.step.StepRunner;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.mvcc.RevisionException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** Runs the steps of backups and restores, one at a time, except those of paused tenants. */
public final class BackupSteps extends StepRunner<BackupStep, BackupSteps.Copy> {
  /** Transient failures are retried until there has been no progress for this long. */
  private static final long MAX_STALL_NANOS = TimeUnit.MINUTES.toNanos(15);

  /** The same while the job has paused its tenant. */
  private static final long MAX_PAUSED_STALL_NANOS = TimeUnit.SECONDS.toNanos(30);

  /** How long a restore waits for the archive to reach its time, and how often it checks. */
  private static final long ARCHIVE_WAIT_NANOS = TimeUnit.SECONDS.toNanos(15);

  private static final long ARCHIVE_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(400);

  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final long KEY_WAIT_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final long KEY_POLL_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final BackupCopier copier;

  public BackupSteps(BackupCopier copier, BooleanSupplier stopping, LongSupplier nanoTime) {
    super("backups", 1, new BackupHolds(), stopping, nanoTime);
    this.copier = copier;
  }

  @Override
  public void tick(Group group, CatalogView view) {
    super.tick(group, view);
    steps()
        .filter(copy -> copy.groupId.equals(group.groupId()))
        .forEach(copy -> copy.progress.sample(copy.copied.sum(), nanoTime.getAsLong()));
  }

  /**
   * {@code meta} goes last in a backup, to write the manifest, and first in a restore, to verify
   * the backup.
   */
  @Override
  protected Optional<String> phase(JobRecord job, String groupId) {
    BackupWork work = BackupWorks.current(job);
    List<String> groups = BackupWorks.groups(work);
    boolean isMeta = groupId.equals(CatalogKeys.GROUP);
    boolean isNext =
        work.getRestore()
            ? isMeta || !groups.contains(CatalogKeys.GROUP)
            : !isMeta || groups.size() == 1;
    return groups.contains(groupId) && isNext
        ? Optional.of(
            work.getBackupId()
                + (work.getCommitting() ? "-commit" : work.getPlanning() ? "-plan" : ""))
        : Optional.empty();
  }

  @Override
  protected Copy begin(Group group, JobRecord job, CatalogView view) {
    // The time that other groups' steps took does not count against this one.
    group.historyHolds().renew(needs.holder(job));
    return new Copy(group, job, view, nanoTime.getAsLong());
  }

  /** The highest priority of the unfinished steps, since they all wait for the one that runs. */
  JobPriority priority() {
    return JobPriorities.highest(
        steps().filter(copy -> copy.result().isEmpty()).map(Copy::priority));
  }

  final class Copy extends StepRunner.Step<BackupStep> {
    private final String groupId;
    private final BackupStep emptyResult;
    private final LongAdder copied = new LongAdder();
    private final StepProgress progress;
    private final long startedNanos;
    // Copy thread only: the most keys that a failed attempt copied, and when it failed.
    private long mostCopied = -1;
    private long progressedNanos;

    private Copy(Group group, JobRecord job, CatalogView view, long nowNanos) {
      super(group, job, nowNanos);
      BackupWork work = BackupWorks.current(job);
      groupId = group.groupId();
      emptyResult =
          BackupStep.newBuilder()
              .setJobId(job.getJobId())
              .setBackupId(work.getBackupId())
              .setGroupId(groupId)
              .setCommitting(work.getCommitting())
              .setPlanning(work.getPlanning())
              .build();
      progress = new StepProgress(StepProgress.sizeOf(work, group, view), nowNanos);
      startedNanos = nowNanos;
    }

    @Override
    protected OptionalInt queue() {
      return OptionalInt.of(0);
    }

    @Override
    protected Optional<BackupStep> attempt(BooleanSupplier cancelled) {
      if (emptyResult.getCommitting()) {
        pauses().forEach(pause -> pause.commit(job));
        return Optional.of(emptyResult);
      }
      if (nanoTime.getAsLong() - startedNanos < ARCHIVE_WAIT_NANOS
          && copier.awaitsArchive(group, job, view)) {
        attemptAt(nanoTime.getAsLong() + ARCHIVE_POLL_NANOS);
        return Optional.empty();
      }
      BackupStep.Builder result = emptyResult.toBuilder();
      copier.copy(group, job, () -> view, BackupSteps.this::priority, cancelled, copied, result);
      return Optional.of(result.setBytes(progress.totalBytes()).build());
    }

    @Override
    protected boolean isPausing() {
      return PausingJobs.isPausing(BackupWorks.current(job));
    }

    /** The pauses of the restored tenants that this group has. */
    private Stream<JobPause> pauses() {
      BackupWork work = job.getOverwrite();
      if (!work.hasScope()) {
        // Its commit must fail, and not be left out, if the group has lost the tenant.
        return Stream.of(new JobPause(group, work.getTenant().getTenantId(), job.getJobId()));
      }
      return ShardScopes.routes(view, work.getScope()).stream()
          .filter(route -> route.getGroupId().equals(groupId))
          .map(route -> new JobPause(group, route.getTenantId(), job.getJobId()))
          .distinct();
    }

    @Override
    protected boolean needsHistory() {
      return !emptyResult.getCommitting() && super.needsHistory();
    }

    @Override
    protected QuorateException explain(Throwable cause) {
      return cause instanceof RevisionException
          ? ErrorCode.REVISION_COMPACTED.error(
              "the group was compacted while its keys were copied: don't compact it meanwhile, and try again",
              cause)
          : super.explain(cause);
    }

    @Override
    protected Retry retry(QuorateException failure) {
      if (failure.code().retryable()
          || (emptyResult.getCommitting() && failure.code() != ErrorCode.CONFLICT)) {
        return Retry.AS_NEW_STEP; // Leadership has moved.
      } else if (mayLackAcceptance(failure)) {
        attemptAt(nanoTime.getAsLong() + KEY_POLL_NANOS);
        return Retry.LATER;
      } else if (!isTransient(failure.code())) {
        return Retry.NEVER;
      }
      long nowNanos = nanoTime.getAsLong();
      long reached = copied.sumThenReset();
      if (reached > mostCopied) {
        mostCopied = reached;
        progressedNanos = nowNanos;
      }
      if (nowNanos - progressedNanos >= (isPausing() ? MAX_PAUSED_STALL_NANOS : MAX_STALL_NANOS)) {
        return Retry.NEVER;
      }
      attemptAt(nowNanos + RETRY_NANOS);
      return Retry.LATER;
    }

    /** After a reload, the catalog accepts the nodes' new key within a few seconds. */
    private boolean mayLackAcceptance(QuorateException failure) {
      return failure.code() == ErrorCode.BACKUP_KEY_UNKNOWN
          && !BackupWorks.current(job).getRestore()
          && nanoTime.getAsLong() - startedNanos < KEY_WAIT_NANOS;
    }

    /**
     * Whether a failure may be transient. A manual backup fails at once if the cluster has not
     * reached its store yet, since the address or the key is probably wrong.
     */
    private boolean isTransient(ErrorCode code) {
      BackupWork work = BackupWorks.current(job);
      boolean isFirstUse =
          !work.getRestore()
              && work.getKeep() == 0
              && view.getCluster().getBackupStore().getStoreId().isEmpty();
      return (code == ErrorCode.BACKUP_STORE_FAILED && !isFirstUse)
          || code == ErrorCode.REVISION_COMPACTED;
    }

    /** The store and its keys are configured for each node, so their failures name the node. */
    @Override
    protected BackupStep failed(QuorateException failure) {
      boolean isOfNode =
          BackupStore.isOfStore(failure) || failure.code() == ErrorCode.BACKUP_KEY_UNKNOWN;
      String node = isOfNode ? "on node " + copier.nodeId() + ", " : "";
      return emptyResult.toBuilder()
          .setError(failure.code().code())
          .setDetail(node + failure.detail())
          .build();
    }

    private JobPriority priority() {
      return job.getPriority();
    }

    @Override
    protected CopyProgress.Builder progress() {
      CopyProgress.Builder report =
          super.progress().mergeFrom(progress.report(copied.sum()).build());
      result().ifPresent(done -> report.setBytesDone(done.getBytes()).clearBytesPerSecond());
      return report.setBackupId(emptyResult.getBackupId());
    }
  }
}
