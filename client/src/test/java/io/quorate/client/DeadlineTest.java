package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.HttpCall.Effect;
import io.quorate.client.admin.GroupRequests.DownloadSnapshot;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A call ends by its deadline, whatever fails beneath it. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class DeadlineTest {
  private static final URI SERVER = URI.create("http://127.0.0.1:1");
  private static final Duration SHORT = Duration.ofMillis(200);
  private static final Duration LONG = Duration.ofHours(1);
  private static final String HALF_A_BODY = "HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\nab";
  private static final DownloadSnapshot SNAPSHOT = new DownloadSnapshot("g1", "g1-9", null);

  private final CompletableFuture<Tokens> endOfTest = new CompletableFuture<>();
  private final CompletableFuture<AttemptResult<String>> attempt = new CompletableFuture<>();
  private final AttemptSender<String> silent = (tokens, deadline) -> attempt;
  private TokenSupplier credentials = new TokenSupplier(TokenStore.of(Tokens.of("t")), old -> old);

  @AfterEach
  void releaseBlockedThreads() {
    endOfTest.complete(Tokens.of("late"));
  }

  private CompletableFuture<String> call(
      AttemptSender<String> sender, Effect effect, Duration timeout) {
    return new Attempts<>(
            SERVER,
            sender,
            UnaryOperator.identity(),
            effect,
            credentials,
            RetryPolicy.DEFAULT,
            timeout)
        .start();
  }

  private static QuorateException errorOf(CompletableFuture<?> call) throws Exception {
    return (QuorateException) call.handle((result, error) -> error).get();
  }

  @ParameterizedTest
  @CsvSource({"NONE, DEADLINE_EXCEEDED", "REPEATABLE, OUTCOME_UNKNOWN"})
  void aTransportThatNeverCompletesIsCancelled(Effect effect, ErrorCode code) throws Exception {
    GrowingTimeout.run(timeout -> {
      AtomicBoolean isSent = new AtomicBoolean();
      AttemptSender<String> sender =
          (tokens, deadline) -> {
            isSent.set(true);
            return attempt;
          };
      QuorateException error = errorOf(call(sender, effect, timeout));
      if (!isSent.get()) {
        return false;
      }
      assertThat(error.code()).isEqualTo(code);
      assertThat(attempt).isCancelled();
      return true;
    });
  }

  @ParameterizedTest
  @CsvSource({"NONE, INTERNAL", "REPEATABLE, OUTCOME_UNKNOWN"})
  void aLinkageErrorFailsTheCallAtOnce(Effect effect, ErrorCode code) throws Exception {
    Error missing = new NoClassDefFoundError("io/netty/channel/IoHandlerFactory");
    AttemptSender<String> broken =
        (tokens, deadline) -> {
          throw missing;
        };

    QuorateException error = errorOf(call(broken, effect, LONG));

    assertThat(error.code()).isEqualTo(code);
    assertThat(error).hasCause(missing);
  }

  @Test
  void aWriteWhoseTokenRefreshNeverCompletesIsNotApplied() throws Exception {
    Tokens expired = new Tokens("old", "refresh", Instant.EPOCH);
    credentials = new TokenSupplier(TokenStore.of(expired), old -> endOfTest.join());

    assertThat(errorOf(call(silent, Effect.REPEATABLE, SHORT)).code())
        .isEqualTo(ErrorCode.DEADLINE_EXCEEDED);
  }

  @Test
  void aCallbackThatBlocksDelaysNoOtherDeadline() throws Exception {
    var _ = blocking(new CompletableFuture<>()).orTimeout(1, TimeUnit.MILLISECONDS);
    var _ = blocking(call((tokens, deadline) -> new CompletableFuture<>(), Effect.NONE, SHORT));

    assertThat(errorOf(call(silent, Effect.NONE, SHORT)).code())
        .isEqualTo(ErrorCode.DEADLINE_EXCEEDED);
  }

  private CompletableFuture<String> blocking(CompletableFuture<String> future) {
    Thread test = Thread.currentThread();
    var _ =
        future.handle(
            (result, error) -> test.equals(Thread.currentThread()) ? null : endOfTest.join());
    return future;
  }

  @Test
  void aStalledBodyEndsTheCall() throws Exception {
    try (SilentServer server = new SilentServer(HALF_A_BODY)) {
      var get = server.client().timeout(SHORT).build().async().kv().get("k");

      assertThat(errorOf(get).code()).isEqualTo(ErrorCode.DEADLINE_EXCEEDED);
    }
  }

  @Test
  void aStalledDownloadFailsAndReleasesItsConnection() throws Exception {
    GrowingTimeout.run(timeout -> {
      try (SilentServer server = new SilentServer(HALF_A_BODY);
          InputStream content = server.client().timeout(timeout).build().admin().open(SNAPSHOT)) {
        assertThat(content.readNBytes(2)).containsExactly('a', 'b');

        assertThatThrownBy(content::read).isInstanceOf(HttpTimeoutException.class);
        SilentServer.awaitEnd(server.accepted());
        return true;
      } catch (HttpTimeoutException beforeTheFirstBytes) {
        return false;
      } catch (QuorateException beforeTheHeaders) {
        assertThat(beforeTheHeaders.code()).isEqualTo(ErrorCode.DEADLINE_EXCEEDED);
        return false;
      }
    });
  }

  @Test
  void aTruncatedDownloadFails() throws Exception {
    try (SilentServer server = new SilentServer(HALF_A_BODY);
        InputStream content = server.client().timeout(LONG).build().admin().open(SNAPSHOT)) {
      server.accepted().close();

      assertThatThrownBy(content::readAllBytes).isInstanceOf(IOException.class);
    }
  }

  @Test
  void aDownloadOfManyChunksArrivesWhole() throws Exception {
    String file = "0123456789".repeat(50_000);
    try (ScriptedServer server = new ScriptedServer().then(200, file);
        InputStream content = server.client().build().admin().open(SNAPSHOT)) {
      assertThat(content).hasContent(file);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aSubscriberThatThrowsGetsItsError(boolean inOnSubscribe) throws Exception {
    Error thrown = new NoSuchMethodError("of the application");
    CompletableFuture<Throwable> ended = new CompletableFuture<>();
    var subscriber =
        new Flow.Subscriber<KeyValue>() {
          @Override
          public void onSubscribe(Flow.Subscription subscription) {
            if (inOnSubscribe) {
              throw thrown;
            }
            subscription.request(1);
          }

          @Override
          public void onNext(KeyValue item) {
            throw thrown;
          }

          @Override
          public void onError(Throwable error) {
            ended.complete(error);
          }

          @Override
          public void onComplete() {
            ended.complete(null);
          }
        };
    String page =
        "{\"items\":[{\"key\":\"k\",\"mod_revision\":1,\"create_revision\":1,\"version\":1}]}";
    try (ScriptedServer server = new ScriptedServer().then(200, page)) {
      server
          .client()
          .build()
          .async()
          .kv()
          .scan(ScanRequest.prefix(new byte[0]))
          .subscribe(subscriber);

      assertThat(ended.get()).isSameAs(thrown);
    }
  }

  @Test
  void aTokenWithALineBreakIsRejectedWithoutBeingQuoted() {
    try (QuorateClient client =
        QuorateClient.builder(SERVER).tokens(TokenStore.of(Tokens.of("secret\n"))).build()) {
      assertThatThrownBy(() -> client.kv().put("key", new byte[1]))
          .hasMessageContaining("invalid token")
          .hasMessageNotContaining("secret");
    }
  }
}
