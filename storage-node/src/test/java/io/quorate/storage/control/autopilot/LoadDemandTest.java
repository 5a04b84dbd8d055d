package io.quorate.storage.control.autopilot;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.catalog.FormatLevel;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Three nodes have four groups, each of which can do 10,000 operations a second. */
final class LoadDemandTest {
  private static final List<String> THREE = List.of("n1", "n2", "n3");

  private final ModelCluster cluster = new ModelCluster();

  @BeforeEach
  void place() {
    cluster.record.setAutopilot(true).setFormatLevel(FormatLevel.FLEET.number());
    THREE.forEach(node -> cluster.addNode(""));
    for (int i = 1; i <= 4; i++) {
      cluster.addGroup(0, THREE);
      cluster.tenantLoads.put("g" + i, List.of(0L));
    }
  }

  private void load(String groupId, Long... tenants) {
    cluster.tenantLoads.put(groupId, List.of(tenants));
  }

  private int missing() {
    return NodeDemand.missing(cluster.view(), cluster.observeWithOutages());
  }

  /** The metric after each half minute. The autopilot's relocations are made if it is on. */
  private List<Integer> run(int minutes) {
    List<Integer> values = new ArrayList<>();
    for (int i = 0; i < 2 * minutes; i++) {
      if (cluster.record.getAutopilot()) {
        cluster.step();
      } else {
        var _ = cluster.decide();
      }
      values.add(missing());
    }
    return values;
  }

  private String advice() {
    return LoadDemand.advice(cluster.view(), cluster.observeWithOutages());
  }

  private void overloadBesideABusyGroup() {
    load("g1", 20_000L);
    load("g2", 6_000L);
    assertThat(run(5)).containsOnly(0);
    assertThat(run(2)).endsWith(1);
  }

  @Test
  void aHotShardAloneNeedsNoNode() {
    load("g1", 20_000L);

    assertThat(run(30)).containsOnly(0);
    assertThat(advice()).startsWith("; g1 stays overloaded, and another node would not help");
  }

  @Test
  void aHotShardNeedsANodeForTheOtherLoadOfItsNodes() {
    overloadBesideABusyGroup();

    assertThat(advice())
        .endsWith("shares n1 with the load of g2, which no other node can take: add a node");
  }

  @Test
  void aHotShardThatSharesItsGroupNeedsANodeOnlyAtTheLimitOfGroups() {
    load("g1", 20_000L, 100L);
    assertThat(run(30)).containsOnly(0);
    assertThat(advice()).endsWith("some of its shards will move");

    for (int i = 5; i <= 7; i++) {
      cluster.addGroup(0, THREE);
      load("g" + i, 0L);
    }
    assertThat(run(2)).endsWith(1);
    assertThat(advice()).endsWith("no room for another group: add a node");

    cluster.addNode("");
    assertThat(run(30)).containsOnly(0);
  }

  @Test
  void aLoadAroundTheCapacityRaisesItOnce() {
    load("g2", 6_000L);
    List<Integer> values = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      load("g1", i % 2 == 0 ? 10_500L : 9_500L);
      values.addAll(run(2));
    }

    assertThat(values).isSorted().endsWith(1);
  }

  @Test
  void itOutlastsAShortDipAndFallsWhenTheLoadIsGone() {
    overloadBesideABusyGroup();
    load("g1", 0L);
    assertThat(run(1)).containsOnly(1);
    load("g1", 20_000L);
    assertThat(run(10)).containsOnly(1);

    load("g1", 7_000L);
    assertThat(run(2)).endsWith(0);
    assertThat(run(10)).containsOnly(0);
  }

  @Test
  void itFallsWhenTheOtherLoadIsGone() {
    overloadBesideABusyGroup();
    load("g2", 0L);

    assertThat(run(2)).endsWith(0);
  }

  @Test
  void itOutlastsTheRestartOfANode() {
    overloadBesideABusyGroup();
    cluster.down.add("n2");
    assertThat(run(3)).containsOnly(1);
    cluster.down.clear();

    assertThat(run(10)).containsOnly(1);
  }

  @Test
  void itOutlastsAChangeOfLeader() {
    overloadBesideABusyGroup();
    cluster.elect();

    assertThat(NodeDemand.missing(cluster.view())).isOne();
    assertThat(run(10)).containsOnly(1);
  }

  @Test
  void itIsNotSavedBeforeAllNodesAreUpgraded() {
    cluster.record.setFormatLevel(FormatLevel.FLEET.number() - 1);
    overloadBesideABusyGroup();

    assertThat(cluster.record.getOverloadedNodes()).isZero();
  }

  @Test
  void anAddedNodeThatStaysEmptyEndsIt() {
    cluster.record.setAutopilot(false).setBalancingDisabled(true);
    overloadBesideABusyGroup();
    cluster.addNode("");

    assertThat(run(60)).containsOnly(0);
    assertThat(advice())
        .endsWith("n4 has little load: run quorate cluster replace n1 n4 --group g2");
  }

  @Test
  void anAddedNodeThatIsTooSmallAsksForNoOther() {
    cluster.sizes.put("g2", 100L << 20);
    overloadBesideABusyGroup();
    cluster.record.setBalancingDisabled(true);
    cluster.disks.put(cluster.addNode(""), 1L << 20);

    assertThat(run(30)).containsOnly(0);
    assertThat(advice())
        .endsWith("move replicas to n4, which has none, or check the size of its disk");
  }

  @Test
  void anAutoscalerStopsWhenNoFurtherNodeHelps() {
    overloadBesideABusyGroup();
    for (int i = 0; i < 20; i++) {
      if (run(15).contains(1)) {
        cluster.addNode("");
        assertThat(run(5)).containsOnly(0);
      }
    }

    // Each replica of the two busy groups can then have a node to itself.
    assertThat(cluster.nodes.size()).isBetween(4, 6);
  }

  @Test
  void aMoveThatOnlyNeedsTheAutopilotAsksForNoNode() {
    cluster.record.setAutopilot(false);
    load("g1", 8_000L, 8_000L);

    assertThat(run(30)).containsOnly(0);
    assertThat(advice()).contains("turn the autopilot and its balancing on");
  }
}
