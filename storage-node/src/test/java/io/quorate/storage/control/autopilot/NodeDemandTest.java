package io.quorate.storage.control.autopilot;

import static io.quorate.storage.control.autopilot.ModelCluster.GIB;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Three nodes have four groups of 1 GiB. */
final class NodeDemandTest {
  private static final List<String> THREE = List.of("n1", "n2", "n3");

  private final ModelCluster cluster = new ModelCluster();

  @BeforeEach
  void place() {
    THREE.forEach(node -> cluster.addNode(""));
    for (int i = 0; i < 4; i++) {
      cluster.addGroup(GIB, THREE);
    }
  }

  private int missing() {
    return NodeDemand.missing(cluster.view(), cluster.observeWithOutages());
  }

  @Test
  void aLostNodeIsMissingOnlyOnceItWouldBeReplaced() {
    cluster.down.add("n3");
    assertThat(cluster.settle(5)).isZero();
    assertThat(missing()).isZero();

    assertThat(cluster.settle(15)).isZero();
    assertThat(missing()).isOne();

    cluster.addNode("");
    assertThat(missing()).isZero();
  }

  @Test
  void fullDisksNeedMoreNodes() {
    THREE.forEach(node -> cluster.disks.put(node, 16 * GIB));
    assertThat(missing()).isZero();

    THREE.forEach(node -> cluster.disks.put(node, 13 * GIB));
    assertThat(missing()).isOne();
  }

  @Test
  void noMoreNodesAreNeededThanThereAreReplicas() {
    THREE.forEach(node -> cluster.disks.put(node, GIB));

    assertThat(missing()).isEqualTo(12 - THREE.size());
  }
}
