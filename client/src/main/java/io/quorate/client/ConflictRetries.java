package io.quorate.client;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.time.Duration;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The retry loop of {@link Kv#transact}. Only a failed comparison runs the function again, since it
 * proves that nothing was written. {@link Attempts} resends a commit whose outcome is unknown, with
 * the same idempotency key.
 */
final class ConflictRetries {
  /** Starts lower than the backoff after errors, because a conflict is usually over at once. */
  static final RetryPolicy DEFAULT =
      new RetryPolicy(30, Duration.ofMillis(5), Duration.ofMillis(500));

  private ConflictRetries() {}

  static <T extends @Nullable Object> T run(
      Kv kv, RetryPolicy policy, Function<TransactionContext, T> function) {
    for (int run = 1; run <= policy.maxAttempts(); run++) {
      if (run > 1) {
        pause(policy.delayMs(run - 1, 0));
      }
      TransactionContext context = new TransactionContext(kv);
      T result;
      try {
        result = function.apply(context);
      } catch (RuntimeException thrown) {
        if (hasConsistentCause(context, thrown)) {
          throw thrown;
        }
        continue;
      }
      if (context.commit()) {
        return result;
      }
    }
    throw ErrorCode.CONFLICT.error(
        "other clients changed the keys that the transaction read, in each of its %s attempts; nothing was written, so retry later"
            .formatted(policy.maxAttempts()));
  }

  /**
   * A conflict proves nothing after an unknown outcome. A busy group may have evicted the stored
   * response of the first attempt, whose own writes then fail the comparisons of the retry.
   */
  static TransactionResult afterUnknown(TransactionResult retried) {
    if (!retried.succeeded()) {
      throw ErrorCode.OUTCOME_UNKNOWN.error(
          "the response to the commit was lost, and the keys have changed since, possibly by that commit; read them to see whether it was applied");
    }
    return retried;
  }

  /** Whether the function threw because of a state that has existed. */
  private static boolean hasConsistentCause(TransactionContext context, RuntimeException thrown) {
    try {
      return context.validate();
    } catch (QuorateException e) {
      throw e.prefixed("the function threw " + thrown + ", but its reads could not be validated: ")
          .thrownHere();
    }
  }

  private static void pause(long delayMs) {
    var _ = Blocking.read(Timer.after(Duration.ofMillis(delayMs)));
  }
}
