package io.quorate.cli.context;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.admin.RevocationRequests.UnconfirmedServers;
import io.quorate.proto.error.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class RevocationWaitTest {
  private final List<String> said = new ArrayList<>();
  private long seconds;

  @Test
  void aConfirmedRevocationPrintsNothing() {
    waitForANodeThatConfirmsAt(0);
    assertThat(said).isEmpty();
  }

  @Test
  void theWaitEndsWithTheConfirmation() {
    waitForANodeThatConfirmsAt(10);
    assertThat(seconds).isEqualTo(10);
    assertThat(said.getFirst()).contains("node n4", "60 s");
  }

  @Test
  void theWaitEndsWithTheLease() {
    waitForANodeThatConfirmsAt(3_600);
    assertThat(seconds).isEqualTo(62);
  }

  @Test
  void aFailedCheckClaimsNothing() {
    new RevocationWait(
            _ -> {
              throw ErrorCode.UNAUTHENTICATED.error("ended");
            },
            said::add,
            () -> 0)
        .run();
    assertThat(said).singleElement().asString().contains("warning", "unknown");
  }

  @Test
  void aKnownLeaseIsAwaitedEvenIfTheGatewayFails() {
    new RevocationWait(
            request -> {
              if (request.revision() == null) {
                return new UnconfirmedServers(7, List.of("node n4"), 60_000);
              }
              seconds += 30;
              throw ErrorCode.UNAVAILABLE.error("stopped");
            },
            said::add,
            () -> TimeUnit.SECONDS.toNanos(seconds))
        .run();
    assertThat(seconds).isEqualTo(60);
  }

  private void waitForANodeThatConfirmsAt(long confirmedAt) {
    new RevocationWait(
            _ -> {
              seconds += 2;
              return new UnconfirmedServers(
                  7, seconds < confirmedAt ? List.of("node n4") : List.of(), 60_000);
            },
            said::add,
            () -> TimeUnit.SECONDS.toNanos(seconds))
        .run();
  }
}
