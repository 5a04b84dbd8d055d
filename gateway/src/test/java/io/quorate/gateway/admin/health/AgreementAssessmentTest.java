package io.quorate.gateway.admin.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.gateway.fake.TestCluster;
import io.quorate.internal.v1.DuplicateProcess;
import java.util.List;
import org.junit.jupiter.api.Test;

final class AgreementAssessmentTest {

  @Test
  void theNodeWhoseSettingsDifferIsNamed() {
    TestCluster cluster = withStores("none", "a directory", "a directory");

    assertThat(findings(cluster))
        .containsExactly(
            "settings_differ n1: n1 has other settings than other nodes: backup store is none, but a directory on n2, n3");
  }

  @Test
  void aNodeOfAnEarlierVersionIsNotCompared() {
    assertThat(findings(withStores("a directory", "a directory"))).isEmpty();
  }

  private static TestCluster withStores(String... stores) {
    TestCluster cluster = new TestCluster(3);
    for (int i = 0; i < stores.length; i++) {
      cluster.nodes.get("n" + (i + 1)).putSharedSettings("backup store", stores[i]);
    }
    return cluster;
  }

  @Test
  void theNodeWhoseClockDiffersIsNamed() {
    assertThat(findings(withClocks(0, 0, -2_500, 0)))
        .containsExactly("clock_skew n2: the clock of n2 is at least 2.5 s behind that of n1");
  }

  @Test
  void twoClocksCanDifferAlthoughEachIsNearTheThird() {
    assertThat(findings(withClocks(0, -600, 0, 700)))
        .containsExactly("clock_skew n3: the clock of n3 is at least 1.3 s ahead of that of n1");
  }

  @Test
  void aDifferenceThatTheRoundTripExplainsIsNoSkew() {
    assertThat(findings(withClocks(600, 0, 0, 1_600))).isEmpty();
    assertThat(findings(withClocks(600, 0, 0, 1_601))).hasSize(1);
  }

  @Test
  void aGatewayWhoseClockDiffersFromThatOfAllNodesIsNamed() {
    assertThat(findings(withClocks(0, 60_000, 60_000, 60_000)))
        .containsExactly(
            "clock_skew gateway: the clock of gateway is at least 60.0 s behind that of n1");
  }

  private static TestCluster withClocks(long roundTripMs, long... offsetsMs) {
    TestCluster cluster = new TestCluster(offsetsMs.length);
    cluster.roundTripMs = roundTripMs;
    for (int i = 0; i < offsetsMs.length; i++) {
      cluster.nodes.get("n" + (i + 1)).setTimeMs(TestCluster.NOW_MS + offsetsMs[i]);
    }
    return cluster;
  }

  @Test
  void aSecondProcessIsNamedOnce() {
    DuplicateProcess copy =
        DuplicateProcess.newBuilder().setNodeId("n3").setAddress("copy:7101").build();
    TestCluster cluster =
        new TestCluster(3)
            .node("n1", n1 -> n1.addDuplicates(copy))
            .node("n2", n2 -> n2.addDuplicates(copy));

    assertThat(findings(cluster))
        .containsExactly(
            "duplicate_node n3: a second process claims to be n3, and is rejected; it advertises copy:7101");
  }

  private static List<String> findings(TestCluster cluster) {
    return cluster.view().health().findings().stream()
        .map(finding -> "%s %s: %s".formatted(finding.code(), finding.subject(), finding.message()))
        .toList();
  }
}
