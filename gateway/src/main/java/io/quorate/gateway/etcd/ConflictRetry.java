package io.quorate.gateway.etcd;

import io.quorate.gateway.problem.Problems;
import io.quorate.proto.error.ErrorCode;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Repeats a read and its conditional write when another request has come between them. etcd's
 * clients expect concurrent grants and revocations to succeed. On an event loop only.
 */
final class ConflictRetry {
  private static final int MAX_ATTEMPTS = 16;
  private static final long PAUSE_STEP_MS = 20;

  private ConflictRetry() {}

  static <T> Future<T> run(Supplier<Future<T>> update) {
    return run(update, 1);
  }

  private static <T> Future<T> run(Supplier<Future<T>> update, int attempt) {
    return update
        .get()
        .recover(failure ->
            attempt < MAX_ATTEMPTS && Problems.codeOf(failure) == ErrorCode.CONFLICT
                ? pause(attempt).compose(over -> run(update, attempt + 1))
                : Future.failedFuture(failure));
  }

  private static Future<?> pause(int attempt) {
    long pauseMs = 1 + ThreadLocalRandom.current().nextLong(attempt * PAUSE_STEP_MS);
    return Vertx.currentContext().owner().timer(pauseMs, TimeUnit.MILLISECONDS);
  }
}
