package io.quorate.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.net.Socket;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** Calls that do not wait, and calls that wait for them. */
class AsyncTest {
  private static final byte[] VALUE = "v".getBytes(UTF_8);
  private static final RetryPolicy SOON =
      new RetryPolicy(8, Duration.ofMillis(1), Duration.ofMillis(5));

  @Test
  void anAnswerCompletesTheFuture() throws Exception {
    try (ScriptedServer server = new ScriptedServer()) {
      server.then(200, "v", "ETag", "\"7\"").thenProblem(404, "not_found");
      AsyncKv kv = server.client().build().async().kv();
      assertThat(end(kv.get("k")).map(KeyValue::valueText)).hasValue("v");
      assertThat(end(kv.get("k"))).isEmpty();
    }
  }

  @Test
  void aFailureIsTheErrorItself() throws Exception {
    try (ScriptedServer server = new ScriptedServer()) {
      server.thenProblem(412, "precondition_failed");
      CompletableFuture<Throwable> seen = new CompletableFuture<>();
      var _ =
          server
              .client()
              .build()
              .async()
              .kv()
              .put("k", VALUE)
              .whenComplete((result, error) -> seen.complete(error));
      assertThat(end(seen))
          .isInstanceOfSatisfying(
              QuorateException.class,
              error -> assertThat(error.code()).isEqualTo(ErrorCode.PRECONDITION_FAILED));
    }
  }

  @Test
  void aWriteOfUnknownOutcomeIsRepeatedUnderItsId() throws Exception {
    try (ScriptedServer server = new ScriptedServer()) {
      server.thenDrop().thenProblem(503, "not_leader").then(200, "5", "ETag", "\"7\"");
      AsyncKv kv = server.client().retries(SOON).build().async().kv();
      assertThat(end(kv.increment("k", 1)).count()).isEqualTo(5);
      assertThat(server.requests()).hasSize(3);
      assertThat(server.requests().stream().map(ScriptedServer.Request::idempotencyKey).distinct())
          .hasSize(1)
          .doesNotContainNull();
    }
  }

  @Test
  void whoCancelsLetsGoOfTheRequest() throws Exception {
    try (SilentServer server = new SilentServer("")) {
      CompletableFuture<?> call = server.client().build().async().kv().get("k");
      Socket connection = server.accepted();
      call.cancel(false);
      SilentServer.awaitEnd(connection);
    }
  }

  @Test
  void aTimeoutOfTheCallerLetsGoOfTheRequestToo() throws Exception {
    try (SilentServer server = new SilentServer("")) {
      CompletableFuture<?> call = server.client().build().async().kv().get("k");
      Socket connection = server.accepted();
      var _ = call.orTimeout(1, TimeUnit.MILLISECONDS);
      SilentServer.awaitEnd(connection);
      assertThat(call).isCompletedExceptionally();
    }
  }

  /** Headers in time do not help when the body does not come. */
  @Test
  void theDeadlineCoversTheBody() throws Exception {
    try (SilentServer server = new SilentServer("HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nv")) {
      QuorateClient client = server.client().timeout(Duration.ofMillis(200)).build();
      assertThat(RetryTest.failure(() -> client.kv().get("k")).code())
          .isEqualTo(ErrorCode.DEADLINE_EXCEEDED);
      GrowingTimeout.run(timeout -> {
        QuorateException error =
            RetryTest.failure(() -> client.withTimeout(timeout).kv().put("k", VALUE));
        if (GrowingTimeout.expiredBeforeSending(error)) {
          return false;
        }
        assertThat(error.code()).isEqualTo(ErrorCode.OUTCOME_UNKNOWN);
        return true;
      });
    }
  }

  @Test
  void noThreadWaitsForACall() throws Exception {
    try (SilentServer server = new SilentServer("")) {
      AsyncKv kv = server.client().build().async().kv();
      List<CompletableFuture<?>> calls = new ArrayList<>();
      for (int i = 0; i < 100; i++) {
        calls.add(kv.get("k" + i));
      }
      for (int i = 0; i < 100; i++) {
        assertThat(server.accepted()).isNotNull();
      }
      assertThat(waiting()).isZero();
      calls.forEach(call -> call.cancel(true));
    }
  }

  /** Threads that stand somewhere in the client. */
  private static long waiting() {
    return Thread.getAllStackTraces().entrySet().stream()
        .filter(entry -> entry.getKey() != Thread.currentThread())
        .filter(entry ->
            Arrays.stream(entry.getValue())
                .anyMatch(frame -> frame.getClassName().startsWith("io.quorate.client.")))
        .filter(entry -> entry.getKey().getState() != Thread.State.RUNNABLE)
        .count();
  }

  @Test
  void whoIsInterruptedGivesTheCallUp() throws Exception {
    try (SilentServer server = new SilentServer("")) {
      Kv kv = server.client().build().kv();
      AtomicReference<QuorateException> read = new AtomicReference<>();
      AtomicReference<QuorateException> write = new AtomicReference<>();
      Thread caller =
          new Thread(() -> {
            read.set(RetryTest.failure(() -> kv.get("k")));
            // It is still interrupted, so this does not wait either.
            write.set(RetryTest.failure(() -> kv.put("k", VALUE)));
            assertThat(Thread.currentThread().isInterrupted()).isTrue();
          });
      caller.start();
      Socket connection = server.accepted();
      caller.interrupt();
      caller.join(60_000);
      SilentServer.awaitEnd(connection);
      assertThat(read.get().code()).isEqualTo(ErrorCode.DEADLINE_EXCEEDED);
      assertThat(write.get().code()).isEqualTo(ErrorCode.OUTCOME_UNKNOWN);
    }
  }

  @Test
  void anErrorShowsWhoseCallItWas() throws Exception {
    try (ScriptedServer server = new ScriptedServer()) {
      server.thenProblem(403, "permission_denied");
      QuorateException error = RetryTest.failure(() -> server.client().build().kv().get("k"));
      assertThat(error.getStackTrace())
          .extracting(StackTraceElement::getMethodName)
          .contains("anErrorShowsWhoseCallItWas");
      assertThat(ProblemDetails.of(error).orElseThrow().status()).isEqualTo(403);
    }
  }

  @Test
  void callsThatMeetTheSameOldTokenShareItsRenewal() throws Exception {
    try (ScriptedServer server = new ScriptedServer()) {
      server.then(
          200, "{\"access_token\":\"fresh\",\"expires_in\":900,\"refresh_token\":\"next\"}");
      for (int i = 0; i < 10; i++) {
        server.then(200, "v");
      }
      AsyncKv kv =
          server
              .client()
              .tokens(TokenStore.of(new Tokens("old", "once", Instant.now())))
              .build()
              .async()
              .kv();
      List<CompletableFuture<Optional<KeyValue>>> calls = new ArrayList<>();
      for (int i = 0; i < 10; i++) {
        calls.add(kv.get("k"));
      }
      for (CompletableFuture<Optional<KeyValue>> call : calls) {
        assertThat(end(call)).isPresent();
      }
      assertThat(server.requests()).filteredOn(r -> r.method().equals("POST")).hasSize(1);
      assertThat(server.requests())
          .filteredOn(r -> r.method().equals("GET"))
          .hasSize(10)
          .allSatisfy(r -> assertThat(r.authorization()).isEqualTo("Bearer fresh"));
    }
  }

  @Test
  void whatIsWrongWithArgumentsIsToldAtOnce() throws Exception {
    try (ScriptedServer server = new ScriptedServer()) {
      AsyncKv kv = server.client().build().async().kv();
      assertThatThrownBy(() -> kv.get("")).isInstanceOf(QuorateException.class);
    }
  }

  @Test
  void nobodyIsSignedIn() throws Exception {
    try (ScriptedServer server = new ScriptedServer()) {
      AsyncKv kv = server.client().tokens(TokenStore.inMemory()).build().async().kv();
      assertThatThrownBy(() -> end(kv.get("k")))
          .isInstanceOf(ExecutionException.class)
          .cause()
          .isInstanceOfSatisfying(
              QuorateException.class,
              error -> assertThat(error.code()).isEqualTo(ErrorCode.UNAUTHENTICATED));
    }
  }

  private static <T> T end(CompletableFuture<T> call) throws Exception {
    return call.get(60, TimeUnit.SECONDS);
  }
}
