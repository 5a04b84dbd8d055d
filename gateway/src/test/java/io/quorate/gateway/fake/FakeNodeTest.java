package io.quorate.gateway.fake;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testreport.ReservedPort;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class FakeNodeTest {
  @AutoClose private final EdgeFixture edge = EdgeFixture.start();

  @Test
  void aKilledNodeCanRestartAtOnce() {
    FakeNode node = edge.cluster().nodes().get(0);
    for (int i = 0; i < 300; i++) {
      node.kill();
      node.restart();
    }

    assertThat(ReservedPort.isInUse(node.port())).isTrue();
  }
}
