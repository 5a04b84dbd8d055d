package io.quorate.gateway.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.config.HostPort;
import java.util.List;
import org.junit.jupiter.api.Test;

final class NodeRefusalsTest {
  private static final List<HostPort> NODES =
      List.of(new HostPort("n1", 1), new HostPort("n2", 1), new HostPort("n3", 1));

  private final NodeRefusals refusals = new NodeRefusals();

  @Test
  void oneNodeOfTheOwnClusterKeepsAGatewayReady() {
    for (int round = 0; round < 3; round++) {
      for (HostPort foreign : NODES.subList(0, 2)) {
        refusals.connecting(NODES);
        refusals.refused(foreign, "another cluster", true);
      }
      refusals.connecting(NODES);

      assertThat(refusals.isOrphaned()).isFalse();
      refusals.served();
    }
  }

  @Test
  void aRoundWithoutTheOwnClusterOrphansAGateway() {
    refusals.refused(NODES.get(0), "another cluster", true);

    NODES.forEach(node -> refusals.connecting(NODES));

    assertThat(refusals.isOrphaned()).isTrue();
  }

  @Test
  void emptyNodesAreOnlyAnOutage() {
    for (int attempt = 0; attempt < 10; attempt++) {
      refusals.connecting(NODES);
      refusals.refused(NODES.get(attempt % 3), "empty", false);
    }

    assertThat(refusals.isOrphaned()).isFalse();
    assertThat(refusals.reasons()).containsExactly("n1:1: empty", "n2:1: empty", "n3:1: empty");
  }
}
