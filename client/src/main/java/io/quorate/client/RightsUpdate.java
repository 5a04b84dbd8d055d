package io.quorate.client;

import io.quorate.client.AttemptResult.Failed;
import io.quorate.proto.error.ErrorCode;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Sends the attempts of a conditional update of rights or of a schedule. An entity tag is a hash of
 * the content, so it matches again after someone has reverted the first attempt, and a plain retry
 * would undo that. Once the update may have been applied, its retries therefore carry a tag that
 * never matches. They change nothing, and succeed only if the state already is as requested.
 *
 * <p>The attempts of a call don't overlap.
 */
final class RightsUpdate<T> implements AttemptSender<T> {
  static final String UNMATCHED_TAG = "\"retry\"";

  private final AttemptSender<T> check;
  private volatile AttemptSender<T> next;
  private volatile @Nullable CompletableFuture<AttemptResult<T>> previous;

  /**
   * @param update sends the request with the caller's condition
   * @param check sends it with {@link #UNMATCHED_TAG}, and passes the result to {@link #ofCheck}
   */
  RightsUpdate(AttemptSender<T> update, AttemptSender<T> check) {
    this.next = update;
    this.check = check;
  }

  @Override
  public CompletableFuture<AttemptResult<T>> attempt(@Nullable Tokens tokens, long deadlineNanos) {
    CompletableFuture<AttemptResult<T>> last = previous;
    if (last != null && !wasRejected(last)) {
      next = check;
    }
    CompletableFuture<AttemptResult<T>> sent = next.attempt(tokens, deadlineNanos);
    previous = sent;
    return sent;
  }

  /** A rejected check does not show whether the update was lost, or was applied and reverted. */
  static <T> AttemptResult<T> ofCheck(AttemptResult<T> result) {
    if (result instanceof Failed<T> failed) {
      ErrorCode code = failed.failure().error().code();
      if (!code.isTransient() && code != ErrorCode.UNAUTHENTICATED) {
        String detail = "a response was lost, and the state is not as requested; read it again";
        return new Failed<>(
            new FailedAttempt(FailedAttempt.unknown(detail, failed.failure().error()), true, 0)
                .asFinal());
      }
    }
    return result;
  }

  private static <T> boolean wasRejected(CompletableFuture<AttemptResult<T>> attempt) {
    return !attempt.isCompletedExceptionally()
        && attempt.getNow(null) instanceof Failed<T> failed
        && !failed.failure().applied();
  }
}
