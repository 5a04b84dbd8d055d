package io.quorate.gateway.trace;

import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.context.Context;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.JobStepTime;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exports a job and its steps as children of the request that started it, once the job has ended.
 * All times come from the job's record, so neither an election nor a late check changes them. A
 * gateway that stops earlier exports nothing of the job. One per event loop.
 */
public final class JobSpans {
  public static final long CHECK_INTERVAL_MS = 1_000;

  static final int MAX_JOBS = 100;

  /** A recovery of the catalog can lose a job, so the search for its record must end. */
  static final int MAX_READS = 600;

  private static final Logger log = LoggerFactory.getLogger(JobSpans.class);

  private final Traces traces;
  private final Supplier<List<JobRecord>> running;
  private final LongFunction<Future<Optional<JobRecord>>> ended;

  /** The followed jobs as they started, with the number of reads of their final records. */
  private final Map<JobRecord, Integer> reads = new HashMap<>();

  private Future<?> lastCheck = Future.succeededFuture();

  /**
   * @param running the jobs in this gateway's catalog, which may be stale
   * @param ended reads the record of an ended job from the catalog's leader
   */
  public JobSpans(
      Traces traces,
      Supplier<List<JobRecord>> running,
      LongFunction<Future<Optional<JobRecord>>> ended) {
    this.traces = traces;
    this.running = running;
    this.ended = ended;
  }

  /** Follows a job that a traced request has started. */
  public void follow(JobRecord job) {
    if (reads.size() < MAX_JOBS) {
      reads.put(job, 0);
    } else {
      log.warn("too many traced jobs, dropping spans job={} limit={}", job.getJobId(), MAX_JOBS);
    }
  }

  /** Exports the jobs that have ended. */
  public void check() {
    if (!reads.isEmpty() && lastCheck.isComplete()) {
      List<Long> runningIds = running.get().stream().map(JobRecord::getJobId).toList();
      lastCheck =
          Future.join(
              List.copyOf(reads.keySet()).stream()
                  .filter(job -> !runningIds.contains(job.getJobId()))
                  .map(this::read)
                  .toList());
    }
  }

  private Future<Optional<JobRecord>> read(JobRecord started) {
    return ended
        .apply(started.getJobId())
        // After a recovery, another job can have the id.
        .map(found -> found.filter(job -> job.getActor().equals(started.getActor())))
        .andThen(read -> {
          if (read.succeeded() && read.result().isPresent()) {
            reads.remove(started);
            export(read.result().get());
          } else if (reads.merge(started, 1, Integer::sum) >= MAX_READS) {
            reads.remove(started);
            log.warn(
                "job record not found, dropping spans job={}", started.getJobId(), read.cause());
          }
        });
  }

  /** Leaves out the job's target, description and error text, which can name tenants. */
  private void export(JobRecord job) {
    Context request =
        Traces.parentIn(
            MultiMap.caseInsensitiveMultiMap().add("traceparent", job.getActor().getTraceparent()));
    Span whole = begin(request, "job: " + job.getKind(), job.getStartedAtMs());
    whole.setAttribute("quorate.job", job.getJobId());
    if (!job.getResult().equals("ok")) {
      whole.setStatus(StatusCode.ERROR, job.getResult());
    }
    for (JobStepTime step : job.getStepTimesList()) {
      Span span = begin(request.with(whole), step.getName(), step.getStartedAtMs());
      if (!step.getGroupId().isEmpty()) {
        span.setAttribute(Traces.GROUP, step.getGroupId());
      }
      if (!step.getNodeId().isEmpty()) {
        span.setAttribute(Traces.NODE, step.getNodeId());
      }
      span.end(Math.max(step.getStartedAtMs(), step.getEndedAtMs()), TimeUnit.MILLISECONDS);
    }
    whole.end(Math.max(job.getStartedAtMs(), job.getEndedAtMs()), TimeUnit.MILLISECONDS);
  }

  private Span begin(Context parent, String name, long atMs) {
    return traces.begin(parent, name, TimeUnit.MILLISECONDS.toNanos(atMs));
  }
}
