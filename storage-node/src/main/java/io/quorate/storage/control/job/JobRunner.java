package io.quorate.storage.control.job;

import io.quorate.internal.v1.CancelJobRequest;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.Finding;
import io.quorate.internal.v1.JobRecord;
import io.quorate.model.job.Job;
import io.quorate.proto.time.TimeSpan;
import io.quorate.storage.control.job.TaskBackoff.PlannedChange;
import io.quorate.storage.platform.clock.MonotonicClock;
import io.quorate.storage.platform.finding.Findings;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Advances the jobs of all kinds at the leader of {@code meta}, and enforces their deadlines. The
 * time without progress is only in memory, so it starts again under a new leader. {@link #findings}
 * and {@link #stalledSeconds} are thread-safe, and the rest is for the reconciler thread.
 */
public final class JobRunner {
  private static final long STALLED_MS = TimeUnit.MINUTES.toMillis(30);
  private static final int MAX_FINDINGS = 5;

  // Each job has three tasks, so that an event that fails does not suspend the deadline.
  private static final String OBSERVE = "observe";
  private static final String ADVANCE = "advance";
  private static final String EXPIRE = "enforce the deadline of";

  private final LongSupplier deadlineMs;
  private final TaskBackoff tasks;
  private volatile Map<Long, Progress> progress = Map.of();

  /** The last progress of a job, and the time since then. */
  private record Progress(JobRecord job, long workDone, long atMs, long stalledMs) {}

  /**
   * @param deadlineMs how long a job may make no progress
   */
  public JobRunner(LongSupplier deadlineMs) {
    this(deadlineMs, new TaskBackoff(MonotonicClock::nowMs));
  }

  JobRunner(LongSupplier deadlineMs, TaskBackoff tasks) {
    this.deadlineMs = deadlineMs;
    this.tasks = tasks;
  }

  /** The backoff of the jobs, which the controller shares for its other tasks. */
  public TaskBackoff tasks() {
    return tasks;
  }

  /** Notes which jobs have made progress: their record has changed, or nodes work for them. */
  public void observe(JobContext context) {
    Map<Long, Progress> next = new TreeMap<>();
    long nowMs = context.monotonicMs();
    for (JobRecord job : context.view().getJobsList()) {
      long workDone =
          tasks.call(task(OBSERVE, job), () -> Jobs.kindOf(job).workDone(job, context)).orElse(0L);
      Progress last = progress.get(job.getJobId());
      // A node that falls silent and then reports the same again has made no progress.
      if (last != null
          && last.job().equals(job)
          && (workDone == 0 || workDone == last.workDone())) {
        next.put(
            job.getJobId(), new Progress(job, last.workDone(), last.atMs(), nowMs - last.atMs()));
      } else {
        next.put(job.getJobId(), new Progress(job, workDone, nowMs, 0));
      }
    }
    for (Progress last : progress.values()) {
      Progress now = next.get(last.job().getJobId());
      if (now == null || !now.job().equals(last.job())) {
        // The clean-up of a cancelled job must not wait for the pause of the step that failed.
        Stream.of(OBSERVE, ADVANCE, EXPIRE).forEach(verb -> tasks.clear(task(verb, last.job())));
      }
    }
    progress = next;
  }

  private static String task(String verb, JobRecord job) {
    return verb + " job " + job.getJobId();
  }

  /** Discards the progress, when this node does not lead {@code meta}. */
  public void reset() {
    tasks.reset();
    progress = Map.of();
  }

  /**
   * The end of a job that has missed its deadline, or else its next event. The caller reports the
   * outcome to {@link TaskBackoff#track}.
   *
   * @param ofTenants chooses between the kinds that {@link JobKind#isStartedByTenants} and the rest
   */
  public Optional<PlannedChange> next(JobContext context, boolean ofTenants) {
    return context.view().getJobsList().stream()
        .filter(job -> Jobs.isStartedByTenants(job) == ofTenants)
        .flatMap(job ->
            tasks
                .plan(task(EXPIRE, job), () -> expiry(job, context))
                .or(() -> tasks.plan(task(ADVANCE, job), () -> event(job, context)))
                .stream())
        .findFirst()
        .or(() -> ofTenants ? Optional.empty() : pendingOutcome(context));
  }

  private Optional<PlannedChange> pendingOutcome(JobContext context) {
    return tasks.plan(
        "audit the outcome of a job",
        () ->
            context.view().getCluster().getUnauditedJobsList().stream()
                .findFirst()
                .map(jobId -> CatalogChange.newBuilder().setAuditOutcome(jobId)));
  }

  private static Optional<CatalogChange.Builder> event(JobRecord job, JobContext context) {
    return Jobs.kindOf(job)
        .nextEvent(job, context)
        .map(event -> CatalogChange.newBuilder().setAdvanceJob(event.setJobId(job.getJobId())));
  }

  private Optional<CatalogChange.Builder> expiry(JobRecord job, JobContext context) {
    return Jobs.kindOf(job)
        .deadline(job)
        .flatMap(deadline -> missed(deadline, job, context.nowMs()))
        .map(error -> CancelJobRequest.newBuilder().setJobId(job.getJobId()).setOverdue(error))
        .map(CatalogChange.newBuilder()::setCancelJob);
  }

  /** The job's error, if it has missed the deadline. */
  private Optional<String> missed(Deadline deadline, JobRecord job, long nowMs) {
    long stalledMs =
        Optional.ofNullable(progress.get(job.getJobId())).map(Progress::stalledMs).orElse(0L);
    if (deadline instanceof Deadline.At fixed) {
      return Optional.of(fixed.error())
          .filter(error -> Math.max(nowMs - fixed.sinceMs(), stalledMs) > fixed.periodMs());
    }
    return stalledMs > deadlineMs.getAsLong()
        ? Optional.of("the job has made no progress for " + TimeSpan.words(deadlineMs.getAsLong()))
        : Optional.empty();
  }

  /** The longest time for which a running job has made no progress. */
  public double stalledSeconds() {
    return progress.values().stream().mapToLong(Progress::stalledMs).max().orElse(0) / 1e3;
  }

  public List<Finding> findings() {
    return Stream.concat(stalled().stream(), tasks.findings().stream()).toList();
  }

  private List<Finding> stalled() {
    long warningMs = Math.min(STALLED_MS, deadlineMs.getAsLong() / 2);
    return progress.values().stream()
        .filter(last -> last.stalledMs() > warningMs)
        .limit(MAX_FINDINGS)
        .map(last ->
            Findings.warning(
                "job_stalled",
                "Job %s (%s) has made no progress for more than %s."
                    .formatted(
                        last.job().getJobId(),
                        Job.of(last.job()).info().description(),
                        TimeSpan.words(warningMs)),
                "See what it waits for: quorate job show " + last.job().getJobId()))
        .toList();
  }
}
