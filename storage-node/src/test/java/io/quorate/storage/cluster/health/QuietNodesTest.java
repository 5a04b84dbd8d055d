package io.quorate.storage.cluster.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.NodeState;
import java.util.List;
import org.junit.jupiter.api.Test;

final class QuietNodesTest {
  @Test
  void aLateOrChangedReportEndsTheQuiet() {
    NodeStates states = new NodeStates();
    NodeState.Builder state = NodeState.newBuilder();
    state.getNodeBuilder().setNodeId("n1");
    states.report(1, state.build(), 0);
    states.report(1, state.build(), 6_000);

    assertThat(states.isQuiet(List.of("n1"), 8_000)).isTrue();
    assertThat(states.isQuiet(List.of("n1", "n2"), 8_000)).isFalse();
    assertThat(states.isQuiet(List.of("n1"), 9_000)).isFalse();
    states.report(1, state.putDamaged("g1", 0).build(), 9_000);
    assertThat(states.isQuiet(List.of("n1"), 9_000)).isFalse();
  }
}
