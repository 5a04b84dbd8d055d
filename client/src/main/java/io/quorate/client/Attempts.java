package io.quorate.client;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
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
 * <p>The deadline is enforced here, by a timer that depends on no step. So a call ends even if its
 * transport or its token refresh never completes.
 *
 * <p>Each attempt runs on the thread that completed the previous one; no thread waits. Cancelling
 * the future, or a timeout on it, cancels the request in flight.
 */
final class Attempts<T> extends AsyncChain<T> {
  private static final long MAX_RESERVE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  /**
   * Half of the time for which a group keeps a response. After that time, it applies a retry again.
   */
  private static final long MAX_RESEND_NANOS = TimeUnit.MINUTES.toNanos(5);

  private final URI server;
  private final AttemptSender<T> way;
  private final UnaryOperator<T> afterUnknown;
  private final HttpCall.Effect effect;
  private final @Nullable TokenSource credentials;
  private final RetryPolicy retries;
  private final long deadlineNanos;

  /**
   * The time that must be left for a retry. One that the deadline cuts off would turn an error that
   * applied nothing into an unknown outcome.
   */
  private final long reserveNanos;

  private LongSupplier resendClock = System::nanoTime;

  /** When the first attempt that may have been applied was sent. */
  private long sentNanos;

  private int attempt = 1;
  private boolean renewed;
  private volatile boolean isUnknown;

  /** Set before an attempt is sent, and cleared only after {@link #isUnknown} accounts for it. */
  private volatile boolean isInFlight;

  /**
   * Prepares a call; {@link #start} sends it.
   *
   * @param afterUnknown corrects the result of a retry that follows an unknown outcome
   * @param credentials null for an unauthenticated call
   */
  Attempts(
      URI server,
      AttemptSender<T> way,
      UnaryOperator<T> afterUnknown,
      HttpCall.Effect effect,
      @Nullable TokenSource credentials,
      RetryPolicy retries,
      Duration timeout) {
    this.server = server;
    this.way = way;
    this.afterUnknown = afterUnknown;
    this.effect = effect;
    this.credentials = credentials;
    this.retries = retries;
    this.deadlineNanos = System.nanoTime() + timeout.toNanos();
    this.reserveNanos = Math.min(MAX_RESERVE_NANOS, timeout.toNanos() / 10);
  }

  /** Replaces the clock that limits the resending of a write, for tests. */
  Attempts<T> withResendClock(LongSupplier nanos) {
    resendClock = nanos;
    return this;
  }

  CompletableFuture<T> start() {
    Future<?> deadline =
        Timer.in(Duration.ofNanos(deadlineNanos - System.nanoTime()), this::expire);
    var _ = whenComplete((result, error) -> deadline.cancel(false));
    guarded(this::next);
    return this;
  }

  private void expire() {
    try {
      // This comes first, so that no write is sent after it was reported as not applied.
      pending.cancel();
    } finally {
      String detail = "no response in time from " + server;
      abort(
          ErrorCode.DEADLINE_EXCEEDED, isInFlight ? detail : detail + " or the token store", null);
    }
  }

  @Override
  void fail(Throwable error) {
    if (error instanceof QuorateException) {
      completeExceptionally(error);
    } else {
      abort(ErrorCode.INTERNAL, "the call failed in the client: " + error, error);
    }
  }

  /** Fails with the code, or with an unknown outcome if a write may have been applied. */
  private void abort(ErrorCode code, String detail, @Nullable Throwable cause) {
    boolean mayBeApplied = (isInFlight && effect != HttpCall.Effect.NONE) || isUnknown;
    completeExceptionally(
        mayBeApplied ? FailedAttempt.unknown(detail, cause) : code.error(detail, cause));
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
    if (!isUnknown) {
      sentNanos = resendClock.getAsLong();
    } else if (effect == HttpCall.Effect.REPEATABLE
        && resendClock.getAsLong() - sentNanos > MAX_RESEND_NANOS) {
      fail(FailedAttempt.unknown("no result from " + server + " within five minutes", null));
      return;
    }
    isInFlight = true;
    if (pending.isCancelled()) {
      return;
    }
    follow(
        way.attempt(tokens, deadlineNanos),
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
    if (last.applied()) {
      isUnknown = true;
    }
    isInFlight = false;
    QuorateException error = last.error();
    boolean refused = error.code() == ErrorCode.UNAUTHENTICATED;
    if (refused
        && !renewed
        && credentials != null
        && tokens != null
        && credentials.canRenew(tokens)) {
      renewed = true;
      sendWith(credentials.renew(tokens));
      return;
    }
    Duration delay = Duration.ofMillis(retries.delayMs(attempt, last.retryAfterMs()));
    boolean inTime = deadlineNanos - System.nanoTime() > delay.toNanos() + reserveNanos;
    if (attempt >= retries.maxAttempts() || !effect.allowsRetryAfter(last) || !inTime) {
      // For a token request, which has no credentials, a denial is the result.
      boolean isInconclusive =
          credentials == null ? error.code().retryable() : error.code().precedesDeduplication();
      completeExceptionally(
          isUnknown && (isInconclusive || last.isMisrouted())
              ? FailedAttempt.unknown(error.detail(), error)
              : error);
      return;
    }
    attempt++;
    follow(Timer.after(delay), due -> next());
  }
}
