package io.quorate.storage.control.job;

import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.Finding;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.cluster.rpc.GrpcFailure;
import io.quorate.storage.platform.finding.Findings;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Isolates the tasks of the leader of {@code meta} from each other. A task that throws, or whose
 * change is rejected, is skipped for a time that doubles with each failure, so the tasks behind it
 * get their turns. A task's name completes the words "failed to". Thread-safe.
 */
public final class TaskBackoff {
  private static final Logger LOG = LoggerFactory.getLogger(TaskBackoff.class);
  private static final long FIRST_PAUSE_MS = 250;
  private static final long LONGEST_PAUSE_MS = 30_000;

  /** Shorter failures are normal, because changes are planned from a catalog that may be stale. */
  private static final long REPORTED_AFTER_MS = 10_000;

  /** A task that is not retried for this long after its pause no longer exists. */
  private static final long EXPIRY_MS = 60_000;

  private static final int MAX_FINDINGS = 5;

  private final LongSupplier monotonicMs;
  private final Map<String, Failure> failures = new ConcurrentSkipListMap<>();

  /** A change of the catalog, and the task that backs off if it fails. */
  public record PlannedChange(String task, CatalogChange.Builder change) {}

  private record Failure(long firstAtMs, long lastAtMs, long pauseMs, String error) {
    long retryAtMs() {
      return lastAtMs + pauseMs;
    }
  }

  public TaskBackoff(LongSupplier monotonicMs) {
    this.monotonicMs = monotonicMs;
  }

  public boolean isPaused(String task) {
    Failure last = failures.get(task);
    return last != null && monotonicMs.getAsLong() < last.retryAtMs();
  }

  /** A task's next change; empty if it has none, is paused, or throws. */
  public Optional<PlannedChange> plan(
      String task, Supplier<Optional<CatalogChange.Builder>> planner) {
    Optional<Optional<CatalogChange.Builder>> planned = attempt(task, planner);
    planned.filter(Optional::isEmpty).ifPresent(idle -> clear(task));
    return planned.flatMap(change -> change).map(change -> new PlannedChange(task, change));
  }

  /** The result of a task that is complete when it returns; empty if it is paused or throws. */
  public <T> Optional<T> call(String task, Supplier<T> work) {
    Optional<T> result = attempt(task, work);
    result.ifPresent(done -> clear(task));
    return result;
  }

  /** As {@link #call}, without a result. */
  public void run(String task, Runnable work) {
    var _ =
        call(
            task,
            () -> {
              work.run();
              return true;
            });
  }

  private <T> Optional<T> attempt(String task, Supplier<T> work) {
    if (isPaused(task)) {
      return Optional.empty();
    }
    try {
      return Optional.of(work.get());
    } catch (RuntimeException e) {
      LOG.error("controller task failed, retrying later task=\"{}\"", task, e);
      failed(task, e, 0);
      return Optional.empty();
    }
  }

  /** Records the outcome of a task's change, before the returned stage completes. */
  public <T> CompletionStage<T> track(String task, CompletionStage<T> change) {
    long startMs = monotonicMs.getAsLong();
    return change.whenComplete((result, error) -> {
      if (error == null) {
        clear(task);
      } else {
        failed(task, GrpcFailure.unwrap(error), monotonicMs.getAsLong() - startMs);
      }
    });
  }

  /** A task that fails slowly pauses for at least as long as it has kept the others waiting. */
  private void failed(String task, Throwable error, long tookMs) {
    expire();
    long nowMs = monotonicMs.getAsLong();
    String why = error instanceof QuorateException known ? known.detail() : error.toString();
    failures.compute(
        task,
        (name, last) -> {
          long pauseMs = Math.max(tookMs, last == null ? FIRST_PAUSE_MS : 2 * last.pauseMs());
          return new Failure(
              last == null ? nowMs : last.firstAtMs(),
              nowMs,
              Math.min(LONGEST_PAUSE_MS, pauseMs),
              why);
        });
  }

  private void expire() {
    long nowMs = monotonicMs.getAsLong();
    failures.values().removeIf(last -> nowMs - last.retryAtMs() > EXPIRY_MS);
  }

  void clear(String task) {
    failures.remove(task);
  }

  void reset() {
    failures.clear();
  }

  List<Finding> findings() {
    expire();
    return failures.entrySet().stream()
        .filter(
            task -> task.getValue().lastAtMs() - task.getValue().firstAtMs() >= REPORTED_AFTER_MS)
        .limit(MAX_FINDINGS)
        .map(task ->
            Findings.warning(
                "controller_task_failing",
                "The leader of meta has repeatedly failed to %s: %s"
                    .formatted(task.getKey(), task.getValue().error()),
                "Remove that cause, or cancel the job if it is one. The node's log has the details. The task is retried, and other tasks continue."))
        .toList();
  }
}
