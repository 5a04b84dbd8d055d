package io.quorate.storage.control.takeover;

import io.quorate.model.backup.Takeovers;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.LongSupplier;

/**
 * Checks on request whether a cluster that has replaced this one has stopped. A check takes longer
 * than a request may, so one request begins it, and a repetition gets its result. Thread-safe and
 * non-blocking.
 */
final class SuccessorWatch {
  /** Blocks until it knows whether a cluster runs. */
  interface Check {
    boolean runs(String clusterId) throws InterruptedException;
  }

  private record Result(Optional<QuorateException> objection, long atNanos) {}

  private final Check check;
  private final Executor threads;
  private final LongSupplier nanoTime;

  /** By successor, of which the fence knows only a few. Guarded by this. */
  private final Map<String, Future<Result>> checks = new HashMap<>();

  SuccessorWatch(Check check, Executor threads, LongSupplier nanoTime) {
    this.check = check;
    this.threads = threads;
    this.nanoTime = nanoTime;
  }

  /** Fails unless a recent check has found that cluster silent, and begins a check if none runs. */
  synchronized void requireStopped(String successor) {
    Future<Result> last = checks.get(successor);
    if (last != null && last.state() == Future.State.SUCCESS && isRecent(last.resultNow())) {
      Optional<QuorateException> objection = last.resultNow().objection();
      if (objection.isEmpty()) {
        return;
      }
      var _ = checks.remove(successor);
      throw objection.get();
    }
    if (last == null || last.isDone()) {
      FutureTask<Result> next =
          new FutureTask<>(() -> new Result(objection(successor), nanoTime.getAsLong()));
      var _ = checks.put(successor, next);
      threads.execute(next);
    }
    throw ErrorCode.CHANGE_IN_PROGRESS.error(
        "the rebuilt cluster may still run, and this cluster waits for its reply in the backup store; repeat this request every few seconds");
  }

  private boolean isRecent(Result result) {
    return nanoTime.getAsLong() - result.atNanos() < Takeovers.SILENCE.toNanos();
  }

  private Optional<QuorateException> objection(String successor) throws InterruptedException {
    String reason = "it writes to the backup store. Stop all its servers";
    try {
      if (!check.runs(successor)) {
        return Optional.empty();
      }
    } catch (RuntimeException e) {
      reason =
          "the check has failed: %s. Let this cluster read and write the backup store"
              .formatted(e instanceof QuorateException known ? known.detail() : e);
    }
    return Optional.of(
        ErrorCode.CONFLICT.error(
            "the rebuilt cluster may still run, because " + reason + ", and repeat this"));
  }
}
