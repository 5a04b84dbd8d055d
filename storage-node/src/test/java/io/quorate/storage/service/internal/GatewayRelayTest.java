package io.quorate.storage.service.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.internal.v1.GatewayReports;
import io.quorate.internal.v1.SettingsReport;
import io.quorate.internal.v1.SettingsRequest;
import io.quorate.internal.v1.ShareRequest;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class GatewayRelayTest {
  private long nowMs;
  private final GatewayRelay relay = new GatewayRelay(() -> nowMs);

  private CompletableFuture<GatewayReports> forward() {
    return relay
        .forward(SettingsRequest.newBuilder().setCallerId("caller").build())
        .toCompletableFuture();
  }

  private static ShareRequest.Builder of(String id) {
    return ShareRequest.newBuilder().setGatewayId(id).setGatewayName(id);
  }

  /** The caller and these gateways report once a second, and serve no request. */
  private void pass(long ms, ShareRequest.Builder... others) {
    for (long endMs = nowMs + ms; nowMs <= endMs; nowMs += 1_000) {
      assertThat(relay.exchange(of("caller").build())).isEmpty();
      Stream.of(others).forEach(other -> relay.exchange(other.build()));
    }
  }

  @Test
  void anOnlyGatewayDoesNotWait() {
    pass(GatewayRelay.SETTLE_MS);

    assertThat(forward()).isCompletedWithValue(GatewayReports.getDefaultInstance());
  }

  @Test
  void aNewLeaderWaitsForGatewaysThatItHasNotSeen() {
    var result = forward();
    pass(1_000);
    SettingsReport report = SettingsReport.newBuilder().setGatewayName("late").build();

    String id = relay.exchange(of("late").build()).keySet().iterator().next();
    assertThat(relay.exchange(of("late").putSettingsReports(id, report).build())).isEmpty();
    pass(1_000);

    assertThat(result).isCompletedWithValue(GatewayReports.newBuilder().addReports(report).build());
  }

  @Test
  void gatewaysThatStopHangOrAreOldAreListedWithTheReason() {
    pass(GatewayRelay.SETTLE_MS, of("stops"), of("restarts"));
    var result = forward();

    pass(
        GatewayRelay.DEADLINE_MS,
        of("hangs").setGatewayName("restarts"),
        of("old").clearGatewayName());

    assertThat(result).isDone();
    assertThat(result.join().getReportsList())
        .extracting(report -> report.getGatewayName() + ": " + report.getUnreachable())
        .containsExactlyInAnyOrder(
            "stops: it did not respond",
            "restarts: it did not respond",
            "old: it runs an earlier release");
  }

  @Test
  void aRequestIsNotDeliveredInALaterLeadership() {
    var result = forward();
    nowMs += GatewayRelay.DEADLINE_MS;

    assertThat(relay.exchange(of("other").build())).isEmpty();
    assertThat(result).isCompletedExceptionally();
  }

  @Test
  void pendingRequestsAreBounded() {
    for (int i = 0; i < GatewayRelay.MAX_PENDING; i++) {
      assertThat(forward()).isNotDone();
    }

    assertThatThrownBy(() -> assertThat(forward()).isNotNull()).hasMessageContaining("too many");
  }
}
