package io.quorate.storage.control.job.step;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.CopyProgress;
import io.quorate.internal.v1.JobRecord;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.cluster.rpc.GrpcFailure;
import io.quorate.storage.data.apply.state.HistoryHold.Holder;
import io.quorate.storage.data.apply.state.HistoryHold.Kind;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.group.HistoryHolds;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the steps of one kind of job for the groups that this node leads. A step is one group's part
 * in one phase of a job. Its result stays in memory until the job has recorded it, and after an
 * election the new leader repeats the step. {@link #tick} is for the reconciler thread.
 *
 * @param <R> the result of a step, as it is reported to the leader of {@code meta}
 */
public abstract class StepRunner<R, S extends StepRunner.Step<R>> {
  private static final Logger LOG = LoggerFactory.getLogger(StepRunner.class);
  private static final int PAUSE_THREADS = 8;

  protected final LongSupplier nanoTime;
  protected final HistoryNeeds needs;
  private final BooleanSupplier stopping;
  private final Map<Key, S> steps = new ConcurrentHashMap<>();
  private final Map<Integer, CompletableFuture<?>> lastAttempts = new HashMap<>();
  // Each step has at most one attempt in the queue.
  private final ExecutorService threads;

  /** For the steps whose jobs have paused a tenant, which must not wait for others' copies. */
  private final ExecutorService pauseThreads;

  private volatile Runnable reportNow = () -> {};

  private record Key(long jobId, String groupId, String phase) {}

  /** What follows a failed attempt. */
  public enum Retry {
    NEVER,
    /** The step continues after the delay that it has set. */
    LATER,
    /** A new step begins, if this node still leads the group. */
    AS_NEW_STEP
  }

  /** A step in progress, or its result. */
  public abstract static class Step<R> {
    protected final Group group;

    // Both as of the last tick: an attempt may start long after it was queued.
    protected volatile JobRecord job;
    protected volatile CatalogView view = CatalogView.getDefaultInstance();

    volatile OptionalLong dueNanos;
    volatile boolean cancelled;
    volatile @Nullable R result;

    /** Whether an attempt waits for a thread. Whoever resets this runs the attempt. */
    final AtomicBoolean isWaiting = new AtomicBoolean();

    /**
     * The most checks for cancellation in one attempt. Every loop makes one for each block of its
     * work, and an attempt that fails at the same point again does not raise the number.
     */
    final AtomicLong work = new AtomicLong();

    /** The work of all steps at the last tick. */
    long seenWork;

    protected Step(Group group, JobRecord job, long nowNanos) {
      this.group = group;
      this.job = job;
      this.dueNanos = OptionalLong.of(nowNanos);
    }

    /**
     * Steps with the same queue run one after the other, unless their jobs have paused a tenant.
     * Empty while the step can't begin.
     */
    protected abstract OptionalInt queue();

    /** Whether the job may have paused its tenant, in this group or in another. */
    protected boolean isPausing() {
      return false;
    }

    /** Does the work. It returns nothing if it has set a time for another attempt. */
    protected abstract Optional<R> attempt(BooleanSupplier cancelled);

    protected QuorateException explain(Throwable cause) {
      return cause instanceof QuorateException known
          ? known
          : ErrorCode.INTERNAL.error(String.valueOf(cause.getMessage()), cause);
    }

    protected abstract Retry retry(QuorateException failure);

    protected abstract R failed(QuorateException failure);

    /** Whether the step fails if its group loses the history that the job holds. */
    protected boolean needsHistory() {
      return result == null;
    }

    protected final void attemptAt(long nanos) {
      dueNanos = OptionalLong.of(nanos);
    }

    protected CopyProgress.Builder progress() {
      return CopyProgress.newBuilder()
          .setJobId(job.getJobId())
          .setGroupId(group.groupId())
          .setWork(work.get());
    }

    public final Optional<R> result() {
      return Optional.ofNullable(result);
    }
  }

  protected StepRunner(
      String name,
      int threadCount,
      HistoryNeeds needs,
      BooleanSupplier stopping,
      LongSupplier nanoTime) {
    this.threads = Executors.newFixedThreadPool(threadCount, new DefaultThreadFactory(name, true));
    this.pauseThreads =
        Executors.newFixedThreadPool(
            PAUSE_THREADS, new DefaultThreadFactory(name + "-paused", true));
    this.needs = needs;
    this.stopping = stopping;
    this.nanoTime = nanoTime;
  }

  /** Names the phase in which a group has a step now; empty if it has none in this job. */
  protected abstract Optional<String> phase(JobRecord job, String groupId);

  protected abstract S begin(Group group, JobRecord job, CatalogView view);

  /** Sets the action that reports a result to the leader of {@code meta} at once. */
  public final void onProgress(Runnable reportNow) {
    this.reportNow = reportNow;
  }

  public void tick(Group group, CatalogView view) {
    String groupId = group.groupId();
    Map<Key, JobRecord> wanted = new LinkedHashMap<>();
    if (group.replica().isLeader()) {
      for (JobRecord job : view.getJobsList()) {
        phase(job, groupId)
            .ifPresent(phase -> wanted.put(new Key(job.getJobId(), groupId, phase), job));
      }
    }
    steps.forEach((key, step) -> {
      if (key.groupId().equals(groupId) && !wanted.containsKey(key)) {
        step.cancelled = true;
        steps.remove(key);
      }
    });
    long allWork = steps().mapToLong(step -> step.work.get()).sum();
    wanted.forEach((key, job) -> {
      S step = steps.computeIfAbsent(key, first -> begin(group, job, view));
      step.job = job;
      step.view = view;
      tick(key, step, allWork);
    });
  }

  private void tick(Key key, S step, long allWork) {
    HistoryHolds holds = step.group.historyHolds();
    Holder holder = needs.holder(step.job);
    Optional<QuorateException> broken = holds.failure(holder);
    if (broken.isPresent() && step.needsHistory()) {
      // The step's thread may hang in the backup store, so nothing waits for it.
      end(key, step, step.failed(broken.get()), broken.get());
      return;
    }
    // A job that writes must not end halfway only because it is slow, or is queued behind others.
    if (holder.kind() == Kind.ROLLBACK && allWork != step.seenWork) {
      holds.renew(holder);
    }
    step.seenWork = allWork;
    boolean isPausing = step.isPausing();
    boolean isDue = step.dueNanos.stream().anyMatch(due -> nanoTime.getAsLong() - due >= 0);
    OptionalInt queue = isDue ? step.queue() : OptionalInt.empty();
    if (queue.isPresent()) {
      step.dueNanos = OptionalLong.empty();
      step.isWaiting.set(true);
      if (!isPausing) {
        submit(queue.getAsInt(), key, step);
      }
    }

    if (isPausing && !pauseThreads.isShutdown() && step.isWaiting.getAndSet(false)) {
      pauseThreads.execute(() -> attempt(key, step));
    }
  }

  private void submit(int queue, Key key, S step) {
    lastAttempts.values().removeIf(CompletableFuture::isDone);
    CompletableFuture<?> last =
        lastAttempts.getOrDefault(queue, CompletableFuture.completedFuture(true));
    lastAttempts.put(
        queue,
        last.whenCompleteAsync(
            (result, error) -> {
              if (step.isWaiting.getAndSet(false)) {
                attempt(key, step);
              }
            },
            threads));
  }

  private void attempt(Key key, S step) {
    AtomicLong checks = new AtomicLong();
    BooleanSupplier cancelled =
        () -> {
          step.work.accumulateAndGet(checks.incrementAndGet(), Math::max);
          // A replica that failed gets no more ticks: its step must not hold the thread.
          return step.cancelled || stopping.getAsBoolean() || !step.group.replica().isLeader();
        };
    try {
      step.attempt(cancelled).ifPresent(result -> end(key, step, result, null));
    } catch (CancellationException e) {
      LOG.info("job step cancelled job={} group={}", key.jobId(), key.groupId());
      if (step.result == null) {
        steps.remove(key, step);
      }
    } catch (RuntimeException | InternalError e) {
      QuorateException failure = step.explain(GrpcFailure.unwrap(e));
      Retry retry = step.retry(failure);
      if (retry == Retry.NEVER) {
        end(key, step, step.failed(failure), failure);
        return;
      } else if (retry == Retry.AS_NEW_STEP && step.result == null) {
        steps.remove(key, step);
      }
      LOG.warn(
          "job step failed, retrying job={} group={} error={}",
          key.jobId(),
          key.groupId(),
          failure.detail());
    }
  }

  /** A failure is final, so an attempt that ends later can't replace it. */
  private synchronized void end(Key key, S step, R result, @Nullable QuorateException failure) {
    if (step.cancelled) {
      return;
    } else if (failure == null) {
      LOG.info("job step done job={} group={} phase={}", key.jobId(), key.groupId(), key.phase());
    } else {
      LOG.warn("job step failed job={} group={}", key.jobId(), key.groupId(), failure);
      step.cancelled = true;
    }
    step.dueNanos = OptionalLong.empty();
    step.result = result;
    reportNow.run();
  }

  /** The steps whose results the catalog does not have yet. Thread-safe. */
  protected final Stream<S> steps() {
    return steps.values().stream();
  }

  /** The progress of those steps. Thread-safe. */
  public final List<CopyProgress> progress() {
    return steps().map(step -> step.progress().build()).toList();
  }

  /** Results of a group's finished steps, for the leader of {@code meta}. Thread-safe. */
  public final List<R> results(String groupId) {
    return steps()
        .filter(step -> step.group.groupId().equals(groupId))
        .flatMap(step -> step.result().stream())
        .toList();
  }

  /** Accepts no more steps; running ones cancel themselves when the node stops. */
  public final void stop() {
    threads.shutdown();
    pauseThreads.shutdown();
  }
}
