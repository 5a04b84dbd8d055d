package io.quorate.storage.controller.backup;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.JobPriority;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.RevertCounts;
import io.quorate.internal.v1.RevertScope;
import io.quorate.internal.v1.RevertStep;
import io.quorate.internal.v1.RevertWork;
import io.quorate.proto.catalog.RevertWorks;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.apply.StoredHolds.HeldRevision;
import io.quorate.storage.apply.Usage;
import io.quorate.storage.backup.GroupRevert;
import io.quorate.storage.backup.RevertHistory;
import io.quorate.storage.group.Group;
import io.quorate.storage.rpc.GrpcFailure;
import io.quorate.storage.throttle.BackgroundThrottle;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the phases of reverts for the groups that this node leads. They have threads of their own,
 * so that no revert waits for a backup or for its store. Results stay in memory until the job has
 * recorded them; after an election the new leader repeats the phase. {@link #tick} is for the
 * reconciler thread.
 */
final class RevertSteps {
  private static final Logger LOG = LoggerFactory.getLogger(RevertSteps.class);
  private static final int THREADS = 4;
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** How long a group holds its history while it waits for the other groups. */
  static final long MAX_PREPARATION_MS = TimeUnit.HOURS.toMillis(1);

  /** How long failed writes are retried, such as on a full disk. */
  private static final long MAX_WRITING_MS = TimeUnit.DAYS.toMillis(1);

  /** Returns a tenant's usage in the whole cluster, as the leader of a group knows it. */
  interface TenantUsages {
    Usage of(Group group, int tenantId);
  }

  /**
   * @param epoch of the handover that has started the job again; 0 if none has
   */
  private record Phase(long jobId, String groupId, boolean writing, long epoch) {
    static Phase of(JobRecord job, String groupId) {
      RevertWork work = job.getRevert();
      return new Phase(job.getJobId(), groupId, work.getWriting(), work.getHandover().getEpoch());
    }

    RevertStep.Builder result() {
      return RevertStep.newBuilder()
          .setJobId(jobId)
          .setGroupId(groupId)
          .setWriting(writing)
          .setEpoch(epoch);
    }
  }

  private static final class PhaseRun {
    volatile JobPriority priority = JobPriority.JOB_PRIORITY_NORMAL;
    volatile long dueNanos = System.nanoTime();
    volatile boolean isDue = true;
    volatile @Nullable RevertStep result;
  }

  private final BackgroundThrottle throttle;
  private final TenantUsages usages;
  private final RevertHistory.Remote formerOwners;
  private final BooleanSupplier stopping;
  private final LongSupplier wallClockMs;
  private final Map<Phase, PhaseRun> runs = new ConcurrentHashMap<>();
  private final Map<Integer, CompletableFuture<?>> lastAttempts = new HashMap<>();
  // The number of running reverts bounds the queue.
  private final ExecutorService threads =
      Executors.newFixedThreadPool(THREADS, new DefaultThreadFactory("reverts", true));
  private volatile Runnable reportNow = () -> {};

  RevertSteps(
      BackgroundThrottle throttle,
      TenantUsages usages,
      RevertHistory.Remote formerOwners,
      BooleanSupplier stopping,
      LongSupplier wallClockMs) {
    this.throttle = throttle;
    this.usages = usages;
    this.formerOwners = formerOwners;
    this.stopping = stopping;
    this.wallClockMs = wallClockMs;
  }

  void onProgress(Runnable reportNow) {
    this.reportNow = reportNow;
  }

  void tick(Group group, CatalogView view) {
    String groupId = group.groupId();
    Map<Phase, JobRecord> wanted = new HashMap<>();
    for (JobRecord job : view.getJobsList()) {
      if (RevertWorks.needs(job.getRevert(), groupId) && group.replica().isLeader()) {
        wanted.put(Phase.of(job, groupId), job);
      }
    }
    runs.keySet().removeIf(phase -> phase.groupId().equals(groupId) && !wanted.containsKey(phase));
    wanted.forEach(
        (phase, job) -> {
          PhaseRun run = runs.computeIfAbsent(phase, first -> new PhaseRun());
          run.priority = job.getPriority();
          HeldRevision held = group.machine().storedHolds().byJob().get(phase.jobId());
          Optional<QuorateException> broken = group.historyHolds().failure(JobHistory.holder(job));
          if (broken.isPresent()) {
            run.result = failed(phase, broken.get());
          } else if (!phase.writing() && ageMs(job) > MAX_PREPARATION_MS) {
            run.result =
                failed(
                    phase,
                    ErrorCode.DEADLINE_EXCEEDED.error(
                        "it waited an hour for the groups "
                            + String.join(", ", job.getRevert().getGroupsList())));
          } else if (run.isDue
              && System.nanoTime() - run.dueNanos >= 0
              && job.getRevert().getGroupsList().contains(groupId)
              && held != null) {
            run.isDue = false;
            submit(held.tenantId(), () -> attempt(group, job, view, phase, run));
          }
        });
  }

  /** Runs each tenant's attempts one after the other, so that no tenant takes all threads. */
  private void submit(int tenantId, Runnable attempt) {
    lastAttempts.values().removeIf(CompletableFuture::isDone);
    CompletableFuture<?> last =
        lastAttempts.getOrDefault(tenantId, CompletableFuture.completedFuture(true));
    lastAttempts.put(tenantId, last.whenCompleteAsync((result, error) -> attempt.run(), threads));
  }

  private void attempt(Group group, JobRecord job, CatalogView view, Phase phase, PhaseRun run) {
    BooleanSupplier cancelled =
        () ->
            !run.equals(runs.get(phase)) || stopping.getAsBoolean() || !group.replica().isLeader();
    RevertScope scope = job.getRevert().getScope();
    try {
      GroupRevert revert =
          new GroupRevert(
              group, job, view, formerOwners, throttle.withPriority(() -> run.priority), cancelled);
      RevertCounts.Builder counts = phase.writing() ? revert.write() : revert.plan();
      if (!phase.writing()) {
        // A revert has one shard, or all groups, whose exact usages the job then adds up.
        Usage used =
            revert.coversAllGroups()
                ? group.machine().usage(scope.getTenantId())
                : usages.of(group, scope.getTenantId());
        counts.setUsedKeys(used.keys()).setUsedBytes(used.bytes());
      }
      LOG.info(
          "revert step done job={} group={} writing={}",
          phase.jobId(),
          phase.groupId(),
          phase.writing());
      run.result = phase.result().setCounts(counts).build();
    } catch (CancellationException e) {
      LOG.info("revert step cancelled job={} group={}", phase.jobId(), phase.groupId());
      runs.remove(phase, run);
    } catch (RuntimeException | InternalError e) {
      QuorateException failure =
          GrpcFailure.unwrap(e) instanceof QuorateException known
              ? known
              : ErrorCode.INTERNAL.error(String.valueOf(e.getMessage()), e);
      if (failure.code() == ErrorCode.REVISION_COMPACTED
          || failure.code() == ErrorCode.NOT_FOUND
          || (!failure.code().retryable() && ageMs(job) > MAX_WRITING_MS)) {
        LOG.warn("revert step failed job={} group={}", phase.jobId(), phase.groupId(), failure);
        run.result = failed(phase, failure);
      } else {
        LOG.warn(
            "revert step failed, retrying job={} group={} error={}",
            phase.jobId(),
            phase.groupId(),
            failure.detail());
        run.dueNanos = System.nanoTime() + RETRY_NANOS;
        run.isDue = true;
      }
    }
    reportNow.run();
  }

  private long ageMs(JobRecord job) {
    return wallClockMs.getAsLong() - job.getStartedAtMs();
  }

  private static RevertStep failed(Phase phase, QuorateException failure) {
    return phase.result().setError(failure.code().code()).setDetail(failure.detail()).build();
  }

  /** Results of a group's finished phases, for the leader of {@code meta}. Thread-safe. */
  List<RevertStep> results(String groupId) {
    return runs.values().stream()
        .flatMap(run -> Stream.ofNullable(run.result))
        .filter(result -> result.getGroupId().equals(groupId))
        .toList();
  }

  /** Accepts no more phases; running ones cancel themselves when the node stops. */
  void stop() {
    threads.shutdown();
  }
}
