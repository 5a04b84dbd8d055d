package io.quorate.storage.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.internal.v1.NodeStatus;
import io.quorate.proto.config.HostPort;
import io.quorate.runtime.discovery.ProbedAddress;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class AdminResetTargetsTest {
  private static ProbedAddress node(String host, String clusterId) {
    return new ProbedAddress(
        new HostPort(host, 1),
        Optional.of(NodeStatus.newBuilder().setClusterName("dev").setClusterId(clusterId).build()),
        "");
  }

  @Test
  void nodesOfTwoClustersStopTheResetButAnEmptyNodeDoesNot() {
    assertThat(AdminResetMain.ofOneCluster("dev", List.of(node("a", "c-1"), node("b", ""))))
        .hasSize(2);
    assertThatThrownBy(
            () -> AdminResetMain.ofOneCluster("dev", List.of(node("a", "c-1"), node("b", "c-2"))))
        .hasMessageContaining("several clusters");
  }
}
