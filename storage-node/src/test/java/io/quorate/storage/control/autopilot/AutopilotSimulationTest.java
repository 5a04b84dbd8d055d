package io.quorate.storage.control.autopilot;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Skewed groups that were placed without regard to zones go through growth, failures and changes of
 * size.
 */
final class AutopilotSimulationTest {
  @Test
  void tenNodes() {
    IntStream.range(0, 5).forEach(seed -> simulate(10, 40, seed));
  }

  @Test
  @SlowTest
  @Tag(Suite.CONTROL)
  void tenNodesWithMoreSeeds() {
    IntStream.range(5, 30).forEach(seed -> simulate(10, 40, seed));
  }

  @Test
  @SlowTest
  @Tag(Suite.CONTROL)
  void aHundredNodes() {
    simulate(100, 300, 0);
  }

  /**
   * With the highest number of groups, a node has about three replicas, so a group's size limits
   * the balance.
   */
  @Test
  @SlowTest
  @Tag(Suite.CONTROL)
  void aThousandNodes() {
    simulate(1_000, 1_000, 0);
  }

  private static void simulate(int nodes, int groups, long seed) {
    Random random = new Random(seed);
    ModelCluster cluster = new ModelCluster();
    List<String> ids =
        IntStream.range(0, nodes).mapToObj(i -> cluster.addNode("z" + i % 5)).toList();
    for (int i = 0; i < groups; i++) {
      cluster.addGroup(
          (long) (ModelCluster.GIB * Math.exp(random.nextGaussian())),
          random
              .ints(0, nodes / 2)
              .distinct()
              .limit(i % 10 == 0 ? 5 : 3)
              .mapToObj(ids::get)
              .toList());
    }
    int relocations = cluster.settle(20);
    assertSpread(cluster);

    ids.stream()
        .filter(id -> cluster.nodes.get(id).getZone().equals("z1"))
        .forEach(cluster.down::add);
    assertThat(cluster.settle(40)).as("relocations while a zone is down").isZero();
    cluster.down.clear();

    for (int zone = 0; zone < 2; zone++) {
      String dead = ids.get(5 * random.nextInt(nodes / 5) + zone);
      cluster.down.add(dead);
      assertThat(cluster.settle(14)).as("relocations before the node's time is over").isZero();
      cluster.settle(20);
      assertThat(cluster.bytesByNode()).containsEntry(dead, 0L);
      assertSpread(cluster);
    }

    Map<String, Long> usual = Map.copyOf(cluster.sizes);
    int lateRelocations = 0;
    for (int round = 0; round < 10; round++) {
      int phase = round;
      usual.forEach(
          (id, bytes) -> cluster.sizes.put(id, bytes + (id.hashCode() + phase) % 2 * bytes / 50));
      int relocated = cluster.settle(1);
      lateRelocations += round < 6 ? 0 : relocated;
    }
    assertThat(lateRelocations).as("relocations that follow sizes up and down").isZero();
    System.out.println(
        nodes
            + " nodes, seed "
            + seed
            + ": "
            + relocations
            + " relocations to spread "
            + groups
            + " groups");
  }

  /**
   * Each voter has a zone of its own, and no node exceeds its zone's mean by 20% and its smallest
   * group.
   */
  private static void assertSpread(ModelCluster cluster) {
    Map<String, Long> bytes = cluster.bytesByNode();
    bytes.keySet().removeAll(cluster.down);
    Map<String, Double> means =
        bytes.keySet().stream()
            .collect(
                Collectors.groupingBy(
                    id -> cluster.nodes.get(id).getZone(), Collectors.averagingLong(bytes::get)));
    assertThat(bytes.values()).doesNotContain(0L);
    cluster.groups.forEach((id, group) -> {
      assertThat(cluster.survivorsOfAZone(group.getReplicasList()))
          .as(id)
          .isEqualTo(group.getReplicasCount() - 1L);
      for (String node : group.getReplicasList()) {
        assertThat(bytes.get(node) - 1.25 * cluster.sizes.get(id))
            .as(node)
            .isLessThan(1.2 * means.get(cluster.nodes.get(node).getZone()));
      }
    });
  }
}
