package io.quorate.gateway.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.gateway.batch.FakeLoop;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class GradualDrainTest {
  private final FakeLoop loop = new FakeLoop();
  private final List<Integer> connections = IntStream.range(0, 1_000).boxed().toList();
  private final List<Integer> released = new ArrayList<>();

  @Test
  void connectionsLeaveAtASteadyRate() {
    Future<Void> drained = GradualDrain.run(loop, connections, 9_900, released::addAll);

    loop.advance(4_950);
    assertThat(released).hasSize(500);
    assertThat(drained.isComplete()).isFalse();

    loop.advance(4_950);
    assertThat(released).containsExactlyInAnyOrderElementsOf(connections);
    assertThat(drained.succeeded()).isTrue();
  }

  @Test
  void withoutTimeAllLeaveAtOnce() {
    assertThat(GradualDrain.run(loop, connections, 0, released::addAll).succeeded()).isTrue();
    assertThat(released).hasSameSizeAs(connections);
  }

  @ParameterizedTest
  @CsvSource({"10, 2, 25", "4000, 2, 10000", "100000, 3, 15000", "4000, 1, 0"})
  void theTimeFollowsTheConnections(int open, int gateways, int durationMs) {
    assertThat(GradualDrain.durationMs(open, gateways)).isEqualTo(durationMs);
  }
}
