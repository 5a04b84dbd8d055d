package io.quorate.storage.service.rates;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.GatewayLoad;
import io.quorate.internal.v1.GatewayLoad.Phase;
import io.quorate.internal.v1.KnownGateways.Gateway;
import io.quorate.internal.v1.ShareRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

final class GatewayRegistryTest {
  private long nowMs = -50_000;
  private final GatewayRegistry registry = new GatewayRegistry(() -> nowMs);

  private void report(String id, String name, Phase phase) {
    registry.reported(
        ShareRequest.newBuilder()
            .setGatewayId(id)
            .setGatewayName(name)
            .setLoad(GatewayLoad.newBuilder().setPhase(phase))
            .build());
  }

  /** These gateways report once a second. */
  private void run(int seconds, String... names) {
    for (int i = 0; i < seconds; i++) {
      nowMs += 1_000;
      List.of(names).forEach(name -> report(name, name, Phase.SERVING));
    }
  }

  private List<String> listed() {
    return registry.list().getGatewaysList().stream()
        .map(one -> one.getName() + (one.hasSilentMs() ? " " + one.getSilentMs() : ""))
        .toList();
  }

  @Test
  void aSilentGatewayIsListedForFiveMinutes() {
    run(5, "a", "b");
    run(5, "a");
    assertThat(listed()).containsExactlyInAnyOrder("a", "b");
    run(1, "a");
    assertThat(listed()).containsExactlyInAnyOrder("a", "b 6000");
    run(295, "a");
    assertThat(listed()).containsExactly("a");
  }

  @Test
  void aLastReportEndsAGatewayAtOnce() {
    run(5, "a", "b");
    report("b", "b", Phase.STOPPED);

    assertThat(listed()).containsExactlyInAnyOrder("a", "b 0");
  }

  @Test
  void aRestartedGatewayReplacesItsEarlierProcess() {
    run(5, "a", "b");
    run(6, "a");
    report("b again", "b", Phase.SERVING);

    assertThat(listed()).containsExactlyInAnyOrder("a", "b");
  }

  @Test
  void runningGatewaysMayHaveTheSameName() {
    run(5, "a");
    nowMs++;
    report("other", "a", Phase.SERVING);

    assertThat(listed()).containsExactly("a", "a");
  }

  @Test
  void aNodeThatLeadsAgainCallsNoGatewaySilentBeforeAllCouldReport() {
    run(5, "a", "b");
    run(60);
    run(1, "a");
    assertThat(registry.list().getComplete()).isFalse();
    assertThat(listed()).containsExactly("a");

    run(3, "a", "b");
    assertThat(registry.list().getComplete()).isTrue();
    assertThat(listed()).containsExactly("a", "b");
  }

  @Test
  void aGatewayOfAnEarlierReleaseHasNoLoad() {
    registry.reported(ShareRequest.newBuilder().setGatewayId("id").build());

    assertThat(registry.list().getGatewaysList())
        .containsExactly(Gateway.newBuilder().setName("id").build());
  }

  @Test
  void theOldestReportIsEvictedAtTheLimit() {
    for (int i = 0; i <= GatewayRegistry.MAX_GATEWAYS; i++) {
      report("g" + i, "g" + i, Phase.SERVING);
    }

    assertThat(listed()).hasSize(GatewayRegistry.MAX_GATEWAYS).doesNotContain("g0");
  }
}
