package io.quorate.gateway.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.gateway.batch.FakeLoop;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class GradualDrainTest {
  private final FakeLoop loop = new FakeLoop();
  private final List<Integer> connections = IntStream.range(0, 3_000).boxed().toList();
  private final List<Integer> released = new ArrayList<>();
  private int waitingElsewhere;

  private GradualDrain<Integer> drain(int gateways) {
    return new GradualDrain<>(
        loop,
        connections,
        new GradualDrain.Pace(connections.size(), gateways, () -> waitingElsewhere),
        released::addAll);
  }

  private int releasedInASecond() {
    int before = released.size();
    loop.advance(1_000);
    return released.size() - before;
  }

  @Test
  void theRateFollowsTheOtherGatewaysQueues() {
    var _ = drain(2).run();
    assertThat(releasedInASecond()).isBetween(90, 120);
    loop.advance(5_000);
    assertThat(releasedInASecond()).isGreaterThan(200);

    waitingElsewhere = 100;
    loop.advance(2_000);

    assertThat(releasedInASecond()).isLessThan(60);
  }

  @Test
  void allLeaveInTimeEvenIfTheOthersStayOverloaded() {
    waitingElsewhere = 100;
    Future<Void> drained = drain(2).run();

    loop.advance(GradualDrain.MAX_MS - 1_000);
    assertThat(releasedInASecond()).isBetween(30, 60);

    assertThat(drained.succeeded()).isTrue();
    assertThat(released.stream().sorted()).containsExactlyElementsOf(connections);
  }

  @Test
  void aConnectionThatSendsRequestsLeavesLast() {
    GradualDrain<Integer> drain = drain(2);
    drain.used(7);
    var _ = drain.run();

    loop.advance(10_000);

    assertThat(released).hasSizeGreaterThan(2_000).doesNotContain(7);
  }

  @Test
  void theOnlyGatewayReleasesAllAtOnce() {
    assertThat(drain(1).run().succeeded()).isTrue();
    assertThat(released).hasSameSizeAs(connections);
  }
}
