package io.quorate.storage.control.autopilot;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A cluster that has begun on n1, with two groups. */
final class InitialGrowthTest {
  private final ModelCluster cluster = new ModelCluster();

  @BeforeEach
  void beginOnOneNode() {
    List.of("", "").forEach(cluster::addNode);
    cluster.addGroup(1, List.of("n1"));
    cluster.addGroup(1, List.of("n1"));
    cluster.record.setGrowing(true);
  }

  @Test
  void twoAvailableNodesChangeNothing() {
    cluster.down.add(cluster.addNode(""));

    assertThat(cluster.settle(10)).isZero();
    assertThat(cluster.reason).contains("when three nodes are available");
  }

  @Test
  void aThirdNodeGivesEachGroupThreeVoters() {
    cluster.addNode("");

    assertThat(cluster.decide().orElseThrow().getChangeMembers().getStepsList())
        .hasSize(2)
        .allSatisfy(
            step -> assertThat(step.getVotersList()).containsExactlyInAnyOrder("n1", "n2", "n3"));
    assertThat(Forecast.of(cluster.view(), cluster.observe(), 5).toString())
        .contains("each group would get three voters");
  }

  @Test
  void theGrowthEndsAndLeavesLaterChoicesAlone() {
    cluster.addNode("");
    cluster.groups.values().forEach(group -> group.addAllReplicas(List.of("n2", "n3")));
    assertThat(cluster.decide().orElseThrow().getMachine().getEndGrowth()).isTrue();

    cluster.record.setGrowing(false).setBalancingDisabled(true);
    cluster.addGroup(1, List.of("n1"));

    assertThat(cluster.decide()).isEmpty();
  }
}
