package io.quorate.gateway.admin.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.admin.Finding;
import io.quorate.client.admin.GroupInfo;
import io.quorate.gateway.fake.TestCluster;
import io.quorate.internal.v1.ReplicaStatus;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** One cause gives one finding. */
final class RootCausesTest {
  private final TestCluster cluster = new TestCluster(3);

  private Finding only() {
    List<Finding> findings = cluster.view().health().findings();
    assertThat(findings).hasSize(1);
    return findings.get(0);
  }

  private void onN3(Consumer<ReplicaStatus.Builder> change) {
    cluster.replica("meta", "n3", change).replica("g1", "n3", change);
  }

  private static io.quorate.internal.v1.Finding error(String code) {
    return io.quorate.internal.v1.Finding.newBuilder()
        .setCode(code)
        .setSeverity("error")
        .setMessage("It happened.")
        .build();
  }

  @Test
  void aDeadNodeNamesTheGroupsAtRiskWhichKeepTheirOwnFindings() {
    cluster.silence("n3");

    assertThat(only().code()).isEqualTo("node_unreachable");
    assertThat(only().message()).endsWith("One more loss stops meta, g1, so stop no other node");
    assertThat(only().consequences()).containsExactly("quorum_at_risk");
    assertThat(cluster.view().groups())
        .flatExtracting(group -> group.findings())
        .extracting(Finding::code)
        .containsExactly("quorum_at_risk", "quorum_at_risk");
  }

  @Test
  void twoDeadNodesOfFiveAreTwoFindings() {
    assertThat(new TestCluster(5).silence("n4", "n5").view().health().findings())
        .extracting(finding -> finding.subject() + " " + finding.consequences())
        .containsExactly("n4 [quorum_at_risk]", "n5 [quorum_at_risk]");
  }

  @Test
  void aNodeThatCatchesUpIsAnErrorWhileNoOtherMayStop() {
    onN3(replica -> replica.setCatchingUp(true));
    cluster.member("g1", "n2", 2, member -> member.setLagEntries(50_000));

    assertThat(only().code()).isEqualTo("replica_catching_up");
    assertThat(only().severity()).isEqualTo("error");
    assertThat(only().consequences()).containsExactly("quorum_at_risk", "replica_lagging");
  }

  @Test
  void aSlowNodeIsOneFindingForAllItsGroups() {
    cluster
        .member("meta", "n1", 2, member -> member.setLagEntries(20_000))
        .member("g1", "n2", 2, member -> member.setLagEntries(30_000));

    assertThat(only().message())
        .isEqualTo("n3 is 20,000 entries behind in meta, and also lags in g1");
  }

  @Test
  void slowNodesWhoseIdsContainThoseOfGroupsStayApart() {
    assertThat(
            RootCauses.of(
                List.of(),
                List.of(lagging("g1", "pg1"), lagging("g2", "pg2")),
                Map.of(),
                List.of()))
        .extracting(Finding::subject)
        .containsExactly("g1@pg1", "g2@pg2");
  }

  private static GroupInfo lagging(String groupId, String nodeId) {
    Finding lag = new Finding("warning", "replica_lagging", groupId + "@" + nodeId, "It lags", "");
    return new GroupInfo(
        groupId,
        "degraded",
        null,
        1,
        0,
        0,
        0,
        0,
        0,
        0,
        0,
        0,
        0,
        0,
        0,
        0,
        List.of(),
        List.of(lag),
        List.of(),
        null);
  }

  @Test
  void aFullDiskExplainsTheStoresThatFailedOnIt() {
    cluster.node("n3", node -> node.addFindings(error("disk_full")));
    onN3(replica -> replica.setRole("failed").addFindings(error("store_failed")));

    assertThat(only().code()).isEqualTo("disk_full");
    assertThat(only().consequences()).containsExactly("quorum_at_risk", "store_failed");
  }

  @Test
  void aFullDiskDoesNotHideADivergedReplica() {
    cluster.node("n3", node -> node.addFindings(error("disk_full")));
    cluster.replica(
        "g1", "n3", replica -> replica.setRole("failed").addFindings(error("replica_diverged")));

    assertThat(cluster.view().health().findings())
        .extracting(Finding::code)
        .containsExactly("replica_diverged", "disk_full");
  }

  @Test
  void aRejectedNodeIsNotReportedAgainForEachReplica() {
    cluster.node("n3", node -> node.addFindings(error("data_directory_replaced")));
    onN3(replica -> replica.setRole("failed").addFindings(error("data_directory_replaced")));

    assertThat(only().subject()).isEqualTo("n3");
    assertThat(only().message()).startsWith("It happened. One more loss");
  }

  @Test
  void aBrokenLinkIsOneFindingThatExplainsTheReplicasBehindIt() {
    cluster
        .node("n1", node -> node.putBrokenLinks("n2", "n3"))
        .node("n2", node -> node.putBrokenLinks("n1", "n3"))
        .member("g1", "n2", 0, member -> member.setAlive(false));

    assertThat(only().code()).isEqualTo("link_broken");
    assertThat(only().message())
        .contains("between n1 and n2", "through n3", "One more loss stops g1");
    assertThat(only().consequences()).containsExactly("peer_unreachable", "quorum_at_risk");
  }

  @Test
  void aGatewayNamesItsOwnBrokenLink() {
    assertThat(
            ClusterView.assess(cluster.observe(), LinkAssessment.ofGateway(Map.of("n2", "n3")))
                .health()
                .findings())
        .singleElement()
        .extracting(Finding::message)
        .asString()
        .contains("this gateway and n2", "through n3");
  }

  @Test
  void aDeadNodeNamesTheNodesThatMissItToo() {
    cluster.node("n1", node -> node.addUnreachableNodes("n3")).silence("n3");

    assertThat(only().message()).contains("n1 can't reach it either");
  }

  @Test
  void aLeaderThatOnlyTheGatewayMissesIsNamed() {
    assertThat(cluster.silence("n2").view().health().findings())
        .extracting(Finding::message)
        .contains("The followers in g1 name n2 as their leader, but this gateway can't reach it");
  }

  @Test
  void aLostMetaExplainsStaleCatalogs() {
    cluster.node(
        "n1", node -> node.addFindings(error("catalog_stale").toBuilder().setSeverity("warning")));
    assertThat(only().code()).isEqualTo("catalog_stale");

    List<Finding> findings = cluster.silence("n2", "n3").view().health().findings();

    assertThat(findings).extracting(Finding::code).doesNotContain("catalog_stale");
    assertThat(findings.get(0).subject()).isEqualTo("meta");
    assertThat(findings.get(0).consequences()).containsExactly("catalog_stale");
  }
}
