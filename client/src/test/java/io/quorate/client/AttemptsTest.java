package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.ConnectException;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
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
}
