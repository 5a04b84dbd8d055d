package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class GatewayFailoverTest {
  @AutoClose private final ScriptedServer first;
  @AutoClose private final ScriptedServer second;
  @AutoClose private final QuorateClient client;

  GatewayFailoverTest() throws IOException {
    first = new ScriptedServer();
    second = new ScriptedServer();
    client =
        ScriptedServer.patientClient(first.url(), second.url())
            .timeout(Duration.ofMinutes(1))
            .build();
  }

  @Test
  void aLostWriteIsRetriedAtTheNextGatewayWithTheSameKey() {
    first.thenDrop();
    second.thenProblem(409, "not_a_counter");
    assertThatThrownBy(() -> client.kv().increment("a", 1)).hasMessageContaining("as scripted");
    assertThat(second.requests().get(0).idempotencyKey())
        .isNotNull()
        .isEqualTo(first.requests().get(0).idempotencyKey());
    assertThat(client.server()).isEqualTo(second.url());
  }

  @Test
  void theFirstGatewayFollowsTheLast() {
    first.thenProblem(503, "unavailable").thenProblem(404, "not_found");
    second.thenProblem(503, "unavailable");
    assertThat(client.kv().get("a")).isEmpty();
    assertThat(second.requests()).hasSize(1);
  }

  @Test
  void anAbandonedCallLeavesAGatewayThatHangs() {
    first.serve("/v1/kv", exchange -> {});
    client.async().kv().get("a").cancel(true);
    assertThat(client.server()).isEqualTo(second.url());
  }

  @Test
  void aGatewayThatHangsLeavesTimeForTheNext() throws Exception {
    first.serve("/v1/kv", exchange -> {});
    second.at("/v1/kv/a", "v");
    GrowingTimeout.run(timeout -> {
      try (QuorateClient hasty =
          ScriptedServer.patientClient(first.url(), second.url()).timeout(timeout).build()) {
        assertThat(hasty.kv().get("a")).isPresent();
        return true;
      } catch (QuorateException tooSlow) {
        assertThat(tooSlow.code()).isIn(ErrorCode.DEADLINE_EXCEEDED, ErrorCode.UNAVAILABLE);
        return false;
      }
    });
  }

  @Test
  void aChangeThatASilentGatewayCanStillApplyIsNotRepeated() {
    first.serve("/admin", exchange -> {});
    Identities identities = client.withTimeout(Duration.ofSeconds(1)).identities();
    assertThatThrownBy(() -> identities.setDisabled("eve", false))
        .hasMessageContaining("no response in time");
    assertThat(second.requests()).isEmpty();
  }

  @Test
  @SlowTest
  @Tag(Suite.CLIENTS)
  void aRefreshIsRetriedWhileItsTokenIsStillAccepted() {
    first.serve("/v1/auth", exchange -> {});
    second.then(200, "{\"access_token\":\"new\"}");
    long beganNanos = System.nanoTime();
    assertThat(client.auth().refresh(new Tokens("old", "refresh", null)).accessToken())
        .isEqualTo("new");
    assertThat(Duration.ofNanos(System.nanoTime() - beganNanos)).isLessThan(Duration.ofSeconds(30));
  }
}
