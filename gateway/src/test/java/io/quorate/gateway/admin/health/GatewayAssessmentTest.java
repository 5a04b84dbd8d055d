package io.quorate.gateway.admin.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.admin.Finding;
import io.quorate.client.admin.GatewayInfo;
import io.quorate.client.admin.GatewayUsage;
import io.quorate.gateway.fake.TestCluster;
import io.quorate.internal.v1.GatewayLoad;
import io.quorate.internal.v1.GatewayLoad.Phase;
import io.quorate.internal.v1.KnownGateways;
import org.junit.jupiter.api.Test;

final class GatewayAssessmentTest {
  private final TestCluster cluster = new TestCluster(3);
  private final KnownGateways.Builder known = KnownGateways.newBuilder().setComplete(true);

  private GatewayLoad.Builder add(String name, long connections, long limit) {
    return known
        .addGatewaysBuilder()
        .setName(name)
        .getLoadBuilder()
        .setVersion("1.0.0")
        .setConnections(connections)
        .setMaxConnections(limit)
        .setMaxWatches(100);
  }

  private ClusterView view() {
    return cluster.node(cluster.leaderOf("meta"), node -> node.setGateways(known)).view();
  }

  @Test
  void listsEachStateByName() {
    known.addGatewaysBuilder().setName("e");
    add("d", 5, 10);
    known.getGatewaysBuilder(1).setSilentMs(7_000);
    add("c", 0, 10).setPhase(Phase.STOPPED);
    known.getGatewaysBuilder(2).setSilentMs(0);
    add("b", 10, 10).setPhase(Phase.DRAINING);
    add("a", 3, 10).setWatches(40);

    assertThat(view().gateways().items())
        .containsExactly(
            new GatewayInfo(
                "a",
                "up",
                "1.0.0",
                new GatewayUsage(3, 10, 7),
                new GatewayUsage(40, 100, 60),
                null),
            new GatewayInfo(
                "b",
                "draining",
                "1.0.0",
                new GatewayUsage(10, 10, 0),
                new GatewayUsage(0, 100, 0),
                null),
            new GatewayInfo("c", "stopped", "1.0.0", null, null, 0L),
            new GatewayInfo("d", "silent", "1.0.0", null, null, 7_000L),
            new GatewayInfo("e", "up", null, null, null, null));
    assertThat(view().health().findings()).isEmpty();
  }

  @Test
  void relaxedAdmissionIsReportedWhileItsGatewayRuns() {
    add("a", 0, 10);
    add("b", 0, 10).setAdmitsUnknownMachines(true);
    add("c", 0, 10).setAdmitsUnknownMachines(true);
    known.getGatewaysBuilder(2).setSilentMs(7_000);

    assertThat(view().health().findings())
        .filteredOn(finding -> finding.code().equals("admission_relaxed"))
        .extracting(Finding::message)
        .containsExactly("the gateway b admits nodes whose machine keys it does not know");
  }

  @Test
  void nineTenthsOfALimitDegradeTheHealth() {
    add("a", 8_999, 10_000).setWatches(90);
    add("b", 9_000, 10_000);

    assertThat(view().health().state()).isEqualTo("degraded");
    assertThat(view().health().findings())
        .extracting(Finding::message)
        .containsExactly(
            "the gateway a has 90 of at most 100 watches",
            "the gateway b has 9,000 of at most 10,000 connections");
  }

  @Test
  void warnsWhenTheOthersCannotTakeTheFullestGatewaysConnections() {
    add("a", 4_000, 10_000);
    GatewayLoad.Builder fullest = add("b", 6_000, 10_000);
    assertThat(view().gateways().warnings()).isEmpty();

    fullest.setConnections(6_001);
    assertThat(view().gateways().warnings())
        .containsExactly(
            "If b fails, the other gateways have room for 6,000 of 6,001 connections. Add a gateway.");
  }

  @Test
  void theWorstFailureMayBeThatOfALargeGatewayWithFewerConnections() {
    add("small", 80, 100);
    add("large", 50, 1_000);

    assertThat(view().gateways().warnings())
        .singleElement()
        .asString()
        .startsWith("If large fails");
  }

  @Test
  void theClientsOfADrainingGatewayNeedRoomToo() {
    add("a", 40, 100);
    add("b", 30, 100);
    add("c", 40, 100).setPhase(Phase.DRAINING);

    assertThat(view().gateways().warnings()).singleElement().asString().contains("70 of 80");
  }

  @Test
  void oneGatewayOrOneWithoutFiguresGivesNoWarning() {
    add("a", 80, 100);
    assertThat(view().gateways().warnings()).isEmpty();

    known.addGatewaysBuilder().setName("old");
    assertThat(view().gateways().warnings()).isEmpty();
  }

  @Test
  void anIncompleteListSaysWhy() {
    assertThat(cluster.view().gateways().warnings())
        .singleElement()
        .asString()
        .contains("earlier release");

    known.setComplete(false);
    assertThat(view().gateways().warnings()).singleElement().asString().contains("may be missing");

    cluster.silence(cluster.leaderOf("meta"));
    assertThat(cluster.view().gateways().complete()).isFalse();
    assertThat(cluster.view().gateways().warnings())
        .singleElement()
        .asString()
        .contains("no leader");
  }
}
