package io.quorate.client;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The retry loop of a call, as the future that its caller holds: backoff, token refresh, and one
 * deadline for all attempts.
 *
 * <p>A write must never be applied twice. So a retry needs both a {@link FailedAttempt} that
 * permits it and a {@link HttpCall.Effect} that makes it safe. Blocking calls wait for this future,
 * so the rules exist only here.
 *
 * <p>Each attempt runs on the thread that completed the previous one; no thread waits. Cancelling
 * the future, or a timeout on it, cancels the request in flight.
 */
final class Attempts<T> extends AsyncChain<T> {
  private static final long MAX_RESERVE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private final AttemptSender<T> way;
  private final UnaryOperator<T> afterUnknown;
  private final HttpCall.Effect effect;
  private final @Nullable TokenSupplier credentials;
  private final RetryPolicy retries;
  private final long deadlineNanos;

  /**
   * The time that must be left for a retry. One that the deadline cuts off would turn an error that
   * applied nothing into an unknown outcome.
   */
  private final long reserveNanos;

  private int attempt = 1;
  private boolean renewed;
  private boolean isUnknown;

  /**
   * Prepares a call; {@link #start} sends it.
   *
   * @param afterUnknown corrects the result of a retry that follows an unknown outcome
   * @param credentials null for an unauthenticated call
   */
  Attempts(
      AttemptSender<T> way,
      UnaryOperator<T> afterUnknown,
      HttpCall.Effect effect,
      @Nullable TokenSupplier credentials,
      RetryPolicy retries,
      Duration timeout) {
    this.way = way;
    this.afterUnknown = afterUnknown;
    this.effect = effect;
    this.credentials = credentials;
    this.retries = retries;
    this.deadlineNanos = System.nanoTime() + timeout.toNanos();
    this.reserveNanos = Math.min(MAX_RESERVE_NANOS, timeout.toNanos() / 10);
  }

  CompletableFuture<T> start() {
    guarded(this::next);
    return this;
  }

  private void next() {
    if (credentials == null) {
      send(null);
    } else {
      sendWith(credentials.current());
    }
  }

  private void sendWith(CompletableFuture<Tokens> tokens) {
    follow(isUnknown ? tokens.exceptionallyCompose(Attempts::stillUnknown) : tokens, this::send);
  }

  /** A failed token refresh says nothing about an earlier attempt. */
  private static CompletableFuture<Tokens> stillUnknown(Throwable error) {
    Throwable cause = unwrapped(error);
    String detail = String.valueOf(cause.getMessage());
    return CompletableFuture.failedFuture(FailedAttempt.unknown(detail, cause));
  }

  private void send(@Nullable Tokens tokens) {
    Duration remaining = Duration.ofNanos(Math.max(1, deadlineNanos - System.nanoTime()));
    follow(
        way.attempt(tokens, remaining),
        tried -> {
          if (tried instanceof AttemptResult.Answered<T> answered) {
            complete(isUnknown ? afterUnknown.apply(answered.answer()) : answered.answer());
          } else if (tried instanceof AttemptResult.Failed<T> failed) {
            retryOrFail(failed.failure(), tokens);
          }
        });
  }

  private void retryOrFail(FailedAttempt last, @Nullable Tokens tokens) {
    // A later attempt's rejection does not undo what an earlier attempt may have applied.
    isUnknown |= last.applied();
    QuorateException error = last.error();
    boolean refused = error.code() == ErrorCode.UNAUTHENTICATED;
    if (refused && !renewed && credentials != null && tokens != null && tokens.renewable()) {
      renewed = true;
      sendWith(credentials.renew(tokens));
      return;
    }
    Duration delay = Duration.ofMillis(retries.delayMs(attempt, last.retryAfterMs()));
    boolean inTime = deadlineNanos - System.nanoTime() > delay.toNanos() + reserveNanos;
    if (attempt >= retries.maxAttempts() || !last.mayRepeat(effect) || !inTime) {
      // For a token request, which has no credentials, a denial is the result.
      boolean isInconclusive =
          credentials == null ? error.code().retryable() : error.code().precedesDeduplication();
      completeExceptionally(
          isUnknown && isInconclusive ? FailedAttempt.unknown(error.detail(), error) : error);
      return;
    }
    attempt++;
    pending.set(Timer.in(delay, () -> guarded(this::next)));
  }
}
