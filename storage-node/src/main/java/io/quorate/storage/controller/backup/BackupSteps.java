package io.quorate.storage.controller.backup;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.quorate.internal.v1.BackupStep;
import io.quorate.internal.v1.BackupWork;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.CopyProgress;
import io.quorate.internal.v1.JobPriority;
import io.quorate.internal.v1.JobRecord;
import io.quorate.proto.catalog.BackupWorks;
import io.quorate.proto.catalog.CatalogKeys;
import io.quorate.proto.catalog.JobPriorities;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.apply.HistoryHold.Holder;
import io.quorate.storage.apply.Usage;
import io.quorate.storage.backup.BackupStore;
import io.quorate.storage.group.Group;
import io.quorate.storage.mvcc.RevisionException;
import io.quorate.storage.rpc.GrpcFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the steps of backups and restores for the groups that this node leads, one at a time, on a
 * thread of its own. Results stay in memory until the job has recorded them; after an election the
 * new leader restarts the step. {@link #tick} is for the reconciler thread.
 */
final class BackupSteps {
  private static final Logger LOG = LoggerFactory.getLogger(BackupSteps.class);

  /** Transient failures are retried until there has been no progress for this long. */
  private static final long MAX_STALL_NANOS = TimeUnit.MINUTES.toNanos(15);

  /** How long a restore waits for the archive to reach its time, and how often it checks. */
  private static final long ARCHIVE_WAIT_NANOS = TimeUnit.SECONDS.toNanos(15);

  private static final long ARCHIVE_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(400);

  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final BackupCopier copier;
  private final BooleanSupplier stopping;
  private final LongSupplier nanoTime;
  private final Map<Key, Step> steps = new ConcurrentHashMap<>();
  private final ExecutorService thread =
      Executors.newSingleThreadExecutor(new DefaultThreadFactory("backups", true));

  private volatile Runnable reportNow = () -> {};

  /** The view of the last tick: a step may start long after it was queued. */
  private volatile CatalogView catalog = CatalogView.getDefaultInstance();

  private record Key(long jobId, String backupId, String groupId) {
    static Key of(JobRecord job, String groupId) {
      return new Key(job.getJobId(), BackupWorks.current(job).getBackupId(), groupId);
    }

    BackupStep.Builder result() {
      return BackupStep.newBuilder().setJobId(jobId).setBackupId(backupId).setGroupId(groupId);
    }
  }

  /** A step in progress, or its result. */
  private static final class Step {
    final LongAdder copied = new LongAdder();
    final long startedNanos;
    final StepProgress progress;
    volatile JobPriority priority = JobPriority.JOB_PRIORITY_NORMAL;
    // When the next attempt is due, if there is one.
    volatile long dueNanos;
    volatile boolean isDue = true;
    volatile boolean cancelled;
    volatile @Nullable BackupStep result;
    // Copy thread only: the most keys that a failed attempt copied, and when it failed.
    private long mostCopied = -1;
    private long progressedNanos;

    Step(Usage size, long nowNanos) {
      progress = new StepProgress(size, nowNanos);
      startedNanos = nowNanos;
      dueNanos = nowNanos;
    }

    /** Schedules another attempt, unless there has been no progress for too long. */
    boolean retry(long nowNanos) {
      long reached = copied.sumThenReset();
      if (reached > mostCopied) {
        mostCopied = reached;
        progressedNanos = nowNanos;
      }
      dueNanos = nowNanos + RETRY_NANOS;
      isDue = nowNanos - progressedNanos < MAX_STALL_NANOS;
      return isDue;
    }
  }

  BackupSteps(BackupCopier copier, BooleanSupplier stopping, LongSupplier nanoTime) {
    this.copier = copier;
    this.stopping = stopping;
    this.nanoTime = nanoTime;
  }

  void onProgress(Runnable reportNow) {
    this.reportNow = reportNow;
  }

  void tick(Group group, CatalogView view) {
    String groupId = group.groupId();
    catalog = view;
    List<JobRecord> jobs =
        group.replica().isLeader()
            ? view.getJobsList().stream().filter(job -> isNext(job, groupId)).toList()
            : List.of();
    steps.forEach(
        (key, step) -> {
          if (key.groupId().equals(groupId)
              && jobs.stream().noneMatch(job -> Key.of(job, groupId).equals(key))) {
            step.cancelled = true;
            steps.remove(key);
          }
        });
    long nowNanos = nanoTime.getAsLong();
    for (JobRecord job : jobs) {
      Key key = Key.of(job, groupId);
      Holder holder = JobHistory.holder(job);
      if (!steps.containsKey(key)) {
        // The time that other groups' steps took does not count against this one.
        group.historyHolds().renew(holder);
      }
      Step step =
          steps.computeIfAbsent(
              key,
              unused ->
                  new Step(StepProgress.sizeOf(BackupWorks.current(job), group, view), nowNanos));
      step.priority = job.getPriority();
      step.progress.sample(step.copied.sum(), nowNanos);
      if (step.isDue && nowNanos - step.dueNanos >= 0) {
        step.isDue = false;
        thread.execute(() -> run(group, job, key, step));
      } else if (step.result == null) {
        group.historyHolds().failure(holder).ifPresent(failure -> abandon(key, step, failure));
      }
    }
  }

  /** Ends a step without waiting for its thread, which may hang in the store. */
  private void abandon(Key key, Step step, QuorateException failure) {
    LOG.warn("backup step ended job={} group={}: {}", key.jobId(), key.groupId(), failure.detail());
    step.cancelled = true;
    end(step, key.result().setError(failure.code().code()).setDetail(failure.detail()));
  }

  /**
   * Whether the group's step can run. {@code meta} goes last in a backup, to write the manifest,
   * and first in a restore, to verify the backup.
   */
  private static boolean isNext(JobRecord job, String groupId) {
    BackupWork work = BackupWorks.current(job);
    List<String> groups = BackupWorks.groups(work);
    boolean isMeta = groupId.equals(CatalogKeys.GROUP);
    return groups.contains(groupId)
        && (work.getRestore()
            ? isMeta || !groups.contains(CatalogKeys.GROUP)
            : !isMeta || groups.size() == 1);
  }

  private void run(Group group, JobRecord job, Key key, Step step) {
    BackupStep.Builder result = key.result();
    // A replica that failed gets no more ticks: its step must not hold the thread.
    BooleanSupplier cancelled =
        () -> step.cancelled || stopping.getAsBoolean() || !group.replica().isLeader();
    try {
      if (nanoTime.getAsLong() - step.startedNanos < ARCHIVE_WAIT_NANOS
          && copier.awaitsArchive(group, job, catalog)) {
        step.dueNanos = nanoTime.getAsLong() + ARCHIVE_POLL_NANOS;
        step.isDue = true;
        return;
      }
      copier.copy(group, job, () -> catalog, this::priority, cancelled, step.copied, result);
      result.setBytes(step.progress.totalBytes());
      LOG.info("backup step done job={} group={}", key.jobId(), key.groupId());
      end(step, result);
    } catch (CancellationException e) {
      LOG.info("backup step cancelled job={} group={}", key.jobId(), key.groupId());
      if (step.result == null) {
        steps.remove(key, step);
      }
    } catch (RuntimeException | InternalError e) {
      QuorateException failure = failure(GrpcFailure.unwrap(e));
      if (failure.code().retryable()) {
        // Leadership moved.
        steps.remove(key, step);
      } else if (!isTransient(failure.code(), job) || !step.retry(nanoTime.getAsLong())) {
        LOG.warn("backup step failed job={} group={}", key.jobId(), key.groupId(), failure);
        end(step, result.setError(failure.code().code()).setDetail(detail(failure)));
        return;
      }
      LOG.warn(
          "backup step failed, retrying job={} group={} error={}",
          key.jobId(),
          key.groupId(),
          failure.detail());
    }
  }

  /** The highest priority of the unfinished steps, since they all wait for the one that runs. */
  JobPriority priority() {
    return JobPriorities.highest(
        steps.values().stream().filter(step -> step.result == null).map(step -> step.priority));
  }

  private void end(Step step, BackupStep.Builder result) {
    step.result = result.build();
    reportNow.run();
  }

  /** A store is configured for each node, so its failures name the node. */
  private String detail(QuorateException failure) {
    return (BackupStore.isOfStore(failure) ? "on node " + copier.nodeId() + ", " : "")
        + failure.detail();
  }

  /**
   * Whether a failure may be transient. A manual backup fails at once if the cluster has not
   * reached its store yet, since the address or the key is probably wrong.
   */
  private boolean isTransient(ErrorCode code, JobRecord job) {
    BackupWork work = BackupWorks.current(job);
    boolean isFirstUse =
        !work.getRestore()
            && work.getKeep() == 0
            && catalog.getCluster().getBackupStore().getStoreId().isEmpty();
    return (code == ErrorCode.BACKUP_STORE_FAILED && !isFirstUse)
        || code == ErrorCode.REVISION_COMPACTED;
  }

  private static QuorateException failure(Throwable cause) {
    if (cause instanceof QuorateException known) {
      return known;
    }
    return cause instanceof RevisionException
        ? ErrorCode.REVISION_COMPACTED.error(
            "the group was compacted while its keys were copied: don't compact it meanwhile, and try"
                + " again",
            cause)
        : ErrorCode.INTERNAL.error(String.valueOf(cause.getMessage()), cause);
  }

  /** Results of a group's finished steps, for the leader of {@code meta}. Thread-safe. */
  List<BackupStep> results(String groupId) {
    return steps.values().stream()
        .flatMap(step -> Stream.ofNullable(step.result))
        .filter(result -> result.getGroupId().equals(groupId))
        .toList();
  }

  /** Progress of the steps whose results the catalog does not have yet. Thread-safe. */
  List<CopyProgress> progress() {
    List<CopyProgress> progress = new ArrayList<>();
    steps.forEach(
        (key, step) -> {
          CopyProgress.Builder copy = step.progress.report(step.copied.sum());
          BackupStep result = step.result;
          if (result != null) {
            copy.setBytesDone(result.getBytes()).clearBytesPerSecond();
          }
          progress.add(
              copy.setJobId(key.jobId())
                  .setBackupId(key.backupId())
                  .setGroupId(key.groupId())
                  .build());
        });
    return progress;
  }

  /** Accepts no more steps; running ones cancel themselves when the node stops. */
  void stop() {
    thread.shutdown();
  }
}
