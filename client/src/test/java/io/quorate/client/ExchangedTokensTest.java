package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.error.ErrorCode;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Each test begins with the access token t1, which lives for 900 seconds. */
final class ExchangedTokensTest {
  private final Queue<Runnable> pending = new ArrayDeque<>();
  private Instant now = Instant.parse("2030-01-01T00:00:00Z");
  private final ExchangedTokens source =
      new ExchangedTokens(this::exchange, () -> now, pending::add);
  private int issued;
  private boolean fails;

  private Tokens exchange() {
    if (fails) {
      throw ErrorCode.ISSUER_UNAVAILABLE.error("down");
    }
    issued++;
    return new Tokens("t" + issued, null, now.plusSeconds(900));
  }

  private String tokenAfter(int seconds) {
    now = now.plusSeconds(seconds);
    return source.current().getNow(Tokens.of("waits")).accessToken();
  }

  private void finishTheExchange() {
    assertThat(pending).hasSize(1);
    pending.remove().run();
  }

  @BeforeEach
  void signIn() {
    assertThat(tokenAfter(0)).isEqualTo("waits");
    finishTheExchange();
  }

  @Test
  void callsDoNotWaitForAnEarlyExchange() {
    assertThat(tokenAfter(599)).isEqualTo("t1");
    assertThat(pending).isEmpty();
    assertThat(tokenAfter(2)).isEqualTo("t1");
    assertThat(tokenAfter(298)).isEqualTo("t1");
    finishTheExchange();
    assertThat(tokenAfter(0)).isEqualTo("t2");
  }

  @Test
  void aValidTokenOutlastsFailedExchanges() {
    fails = true;
    assertThat(tokenAfter(601)).isEqualTo("t1");
    finishTheExchange();
    assertThat(tokenAfter(4)).isEqualTo("t1");
    assertThat(pending).isEmpty();
    fails = false;
    assertThat(tokenAfter(2)).isEqualTo("t1");
    finishTheExchange();
    assertThat(tokenAfter(0)).isEqualTo("t2");
  }

  @Test
  void afterTheExpiryCallsShareAFailureForASecond() {
    fails = true;
    assertThat(tokenAfter(900)).isEqualTo("waits");
    finishTheExchange();
    assertThat(source.current()).isCompletedExceptionally();
    assertThat(pending).isEmpty();
    assertThat(tokenAfter(1)).isEqualTo("waits");
  }

  @Test
  void rejectedCallsShareAnExchangeThatNoneOfThemCancels() {
    Tokens rejected = source.current().join();
    source.renew(rejected).cancel(true);
    var second = source.renew(rejected);
    finishTheExchange();
    assertThat(second.join().accessToken()).isEqualTo("t2");
    assertThat(source.renew(rejected)).isCompletedWithValue(second.join());
  }

  @Test
  void aTokenForLaterUseIsAboutToExpireOnlyIfTheExchangeFails() {
    fails = true;
    now = now.plusSeconds(890);
    var lasting = source.lasting();
    assertThat(lasting).isNotDone();
    finishTheExchange();
    assertThat(lasting.join().accessToken()).isEqualTo("t1");
  }
}
