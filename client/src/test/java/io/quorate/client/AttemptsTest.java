package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.error.ErrorCode;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

final class AttemptsTest {
  private static final URI SERVER = URI.create("http://127.0.0.1:1");
  private static final HttpCall.Effect WRITE = HttpCall.Effect.NOT_IDEMPOTENT;

  @Test
  void noRetryBeginsJustBeforeTheDeadline() {
    FailedAttempt unreachable = FailedAttempt.of(new ConnectException(), WRITE, SERVER);
    FailedAttempt failure = new FailedAttempt(unreachable.error(), false, 59_800);
    AttemptSender<String> sender =
        (tokens, deadlineNanos) ->
            CompletableFuture.completedFuture(new AttemptResult.Failed<>(failure));
    RetryPolicy retries = new RetryPolicy(2, Duration.ZERO, Duration.ofMinutes(1));

    CompletableFuture<String> call =
        new Attempts<>(
                SERVER,
                sender,
                UnaryOperator.identity(),
                WRITE,
                null,
                retries,
                Duration.ofMinutes(1))
            .start();

    assertThat(call).failsWithin(Duration.ZERO).withThrowableThat().withCause(failure.error());
  }

  @Test
  void aWriteIsResentForFiveMinutesAfterItsFirstUnknownOutcome() {
    HttpCall.Effect effect = HttpCall.Effect.REPEATABLE;
    AtomicInteger sent = new AtomicInteger();
    AttemptSender<String> sender =
        (tokens, deadlineNanos) -> {
          IOException cause =
              sent.incrementAndGet() == 5 ? new IOException() : new ConnectException();
          return CompletableFuture.completedFuture(
              new AttemptResult.Failed<>(FailedAttempt.of(cause, effect, SERVER)));
        };
    RetryPolicy retries = new RetryPolicy(20, Duration.ZERO, Duration.ZERO);

    CompletableFuture<String> call =
        new Attempts<>(
                SERVER,
                sender,
                UnaryOperator.identity(),
                effect,
                null,
                retries,
                Duration.ofHours(1))
            .withResendClock(() -> Duration.ofMinutes(2L * sent.get()).toNanos())
            .start();

    assertThat(RetryTest.failure(() -> Blocking.write(call)).code())
        .isEqualTo(ErrorCode.OUTCOME_UNKNOWN);
    assertThat(sent).hasValue(7);
  }
}
