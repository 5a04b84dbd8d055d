package io.quorate.gateway.admin.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.admin.Finding;
import io.quorate.gateway.fake.TestCluster;
import io.quorate.internal.v1.CatalogView;
import io.quorate.model.catalog.FormatLevel;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** A remedy fits the state of the cluster. */
final class RemediesTest {

  @Test
  void ofThreeNodesOneIsDrainedOnlyAfterANodeWasAdded() {
    assertThat(remedies(new TestCluster(3).silence("n3").view()))
        .hasSize(1)
        .allSatisfy(
            remedy -> assertThat(remedy).containsSubsequence("Start n3", "add a node", "drain n3"));
  }

  @Test
  void ofThreeNodesOneCanGetANewDiskWhileTheOthersHaveAQuorum() {
    Consumer<CatalogView.Builder> upgraded =
        catalog -> catalog.getClusterBuilder().setFormatLevel(FormatLevel.OPERATIONS.number());
    assertThat(remedies(new TestCluster(3).silence("n3").view(upgraded)))
        .anyMatch(remedy -> remedy.contains("machine token --replace n3"));
    assertThat(remedies(new TestCluster(3).silence("n2", "n3").view(upgraded)))
        .isNotEmpty()
        .noneMatch(remedy -> remedy.contains("--replace"));
  }

  @Test
  void withASpareNodeOneIsDrainedAtOnce() {
    assertThat(remedies(withSpare().silence("n3").view()))
        .hasSize(1)
        .allSatisfy(remedy -> assertThat(remedy).endsWith("drain n3").doesNotContain("add a node"));
  }

  @Test
  void aNodeInMaintenanceIsNoSpare() {
    ClusterView view =
        withSpare().silence("n3").view(catalog -> catalog.getNodesBuilder(3).setMaintenance(true));

    assertThat(remedies(view))
        .hasSize(1)
        .allSatisfy(remedy -> assertThat(remedy).contains("add a node"));
  }

  @Test
  void theAutopilotIsNamedOnlyIfItCanReplaceTheNode() {
    assertThat(namesAutopilot(withSpare(), catalog -> {})).isTrue();
    assertThat(
            namesAutopilot(withSpare(), catalog -> catalog.getClusterBuilder().setAutopilot(false)))
        .as("it is off")
        .isFalse();
    assertThat(namesAutopilot(new TestCluster(3), catalog -> {})).as("no spare node").isFalse();
    assertThat(namesAutopilot(withSpare().node("n4", n4 -> n4.setDiskFreeBytes(1)), catalog -> {}))
        .as("the spare's disk is full")
        .isFalse();
    assertThat(namesAutopilot(withSpare(), catalog -> catalog.getNodesBuilder(3).setDrained(true)))
        .as("the spare was drained")
        .isFalse();
    assertThat(
            namesAutopilot(withSpare(), catalog -> catalog.getNodesBuilder(2).setMaintenance(true)))
        .as("the node is in maintenance")
        .isFalse();
    assertThat(namesAutopilot(withSpare().silence("n2"), catalog -> {})).as("no quorum").isFalse();
  }

  @Test
  void aNodeWhoseDrainWasCancelledIsASpare() {
    assertThat(
            namesAutopilot(
                withSpare(),
                catalog -> {
                  catalog.getNodesBuilder(3).setDrained(true);
                  catalog.getGroupsBuilder(0).addReplicas("n4").addLearners("n4");
                }))
        .isTrue();
  }

  @Test
  void aGroupWithoutAQuorumStillHasStaleReads() {
    assertThat(new TestCluster(3).silence("n2", "n3").view().group("g1").orElseThrow().findings())
        .anyMatch(finding -> finding.message().contains("no writes, and only stale reads"));
  }

  @Test
  void theReplicasOfAnotherClusterDoNotCount() {
    ClusterView view = new TestCluster(3).node("n3", node -> node.setClusterId("other")).view();

    assertThat(view.health().findings()).extracting(Finding::code).containsExactly("wrong_cluster");
    assertThat(view.cluster().failuresTolerated()).isZero();
  }

  @Test
  void emptyNodesAreBlamedAndTheNodeWithDataIsNotDrained() {
    TestCluster cluster = new TestCluster(3);
    for (String nodeId : List.of("n1", "n2")) {
      cluster.node(nodeId, node -> node.clearClusterId().clearReplicas());
    }

    assertThat(cluster.view().health().findings())
        .filteredOn(finding -> finding.subject().matches("n[0-9]"))
        .extracting(finding -> finding.code() + " " + finding.subject())
        .containsExactlyInAnyOrder("data_directory_empty n1", "data_directory_empty n2");
    assertThat(remedies(cluster.silence("n3").view())).noneMatch(text -> text.contains("drain"));
  }

  /** With the autopilot on, and n3 down. */
  private static boolean namesAutopilot(TestCluster cluster, Consumer<CatalogView.Builder> change) {
    ClusterView view =
        cluster
            .silence("n3")
            .view(catalog -> {
              catalog.getClusterBuilder().setAutopilot(true);
              change.accept(catalog);
            });
    return remedies(view).stream().anyMatch(remedy -> remedy.contains("autopilot"));
  }

  @Test
  void withoutTheQuorumOfMetaNoNodeOfAnotherGroupIsToBeDrained() {
    ClusterView view = new TestCluster(6, 3, 3).silence("n2", "n3", "n6").view();

    assertThat(view.node("n6").orElseThrow().findings().get(0).remedy())
        .contains("first restore the quorum of meta");
  }

  @Test
  void withoutAQuorumNoNodeIsToBeDrained() {
    assertThat(remedies(withSpare().silence("n2", "n3").view()))
        .isNotEmpty()
        .noneMatch(remedy -> remedy.contains("drain"));
  }

  @Test
  void theRecoveryOfMetaComesFirst() {
    assertThat(remedies(new TestCluster(3).silence("n2", "n3").view()).get(0))
        .contains("--recover-meta");
  }

  @Test
  void nodesThatARecoveryGaveUpAreNotToBeStarted() {
    TestCluster cluster =
        new TestCluster(3)
            .replica("meta", "n1", n1 -> n1.removeMembers(2).removeMembers(1))
            .silence("n2", "n3");

    List<String> remedies = remedies(cluster.view(RemediesTest::giveUpTwo));

    assertThat(remedies)
        .noneMatch(remedy -> remedy.contains("Start"))
        .anyMatch(remedy -> remedy.startsWith("Do not start n2 with its old data"))
        .anyMatch(remedy -> remedy.endsWith("quorate cluster recover g1"));
  }

  private static CatalogView.Builder giveUpTwo(CatalogView.Builder catalog) {
    catalog.getNodesBuilder(1).setLost(true);
    catalog.getNodesBuilder(2).setLost(true);
    return catalog;
  }

  @Test
  void whileAGroupIsRecoveredItsJobIsToBeFollowed() {
    ClusterView view =
        new TestCluster(3)
            .replica("meta", "n1", n1 -> n1.removeMembers(2).removeMembers(1))
            .silence("n2", "n3")
            .view(catalog ->
                giveUpTwo(catalog)
                    .getGroupsBuilder(1)
                    .getChangeBuilder()
                    .setJobId(4)
                    .getWantedBuilder()
                    .addVoters("n1")
                    .setSurvivor("n1"));

    assertThat(remedies(view))
        .hasSize(3)
        .allMatch(remedy -> remedy.endsWith("quorate job follow 4"))
        .noneMatch(remedy -> remedy.matches("Start (n\\d|any).*"));
  }

  /** Groups on n1 to n3, and nothing on n4. */
  private static TestCluster withSpare() {
    return new TestCluster(4)
        .replica("meta", "n1", leader -> leader.removeMembers(3))
        .replica("g1", "n2", leader -> leader.removeMembers(3))
        .node("n4", n4 -> n4.clearReplicas());
  }

  private static List<String> remedies(ClusterView view) {
    return view.health().findings().stream().map(Finding::remedy).toList();
  }
}
