package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testreport.SlowTest;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class FailoverTest {
  @AutoClose private final ScriptedServer first = new ScriptedServer();
  @AutoClose private final ScriptedServer second = new ScriptedServer();

  FailoverTest() throws IOException {}

  private Kv kv(URI preferred, Duration timeout) {
    return QuorateClient.builder(List.of(preferred, second.url()))
        .tokens(TokenStore.of(Tokens.of("token")))
        .timeout(timeout)
        .build()
        .kv();
  }

  @Test
  void aWriteKeepsItsIdempotencyKeyAndLaterCallsStayAtTheNextGateway() {
    first.thenDrop();
    second.then(200, "1").then(200, "2");
    Kv kv = kv(first.url(), Duration.ofMinutes(1));
    kv.increment("n", 1);
    kv.increment("n", 1);
    assertThat(first.requests())
        .extracting("idempotencyKey")
        .containsExactly(second.requests().get(0).idempotencyKey());
  }

  @Test
  void theFirstGatewayFollowsTheLast() {
    first.thenProblem(503, "unavailable").then(200, "v");
    second.then(502, "");
    assertThat(kv(first.url(), Duration.ofMinutes(1)).get("k")).isPresent();
    assertThat(second.requests()).hasSize(1);
  }

  @Test
  @SlowTest(seconds = 6)
  void aSilentGatewayLeavesTimeForTheNext() throws IOException {
    second.then(200, "v");
    try (SilentServer silent = new SilentServer("")) {
      assertThat(kv(silent.client().build().server(), Duration.ofSeconds(10)).get("k")).isPresent();
    }
  }
}
