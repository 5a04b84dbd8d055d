package io.quorate.storage.node;

import static io.quorate.storage.node.ClusterRestartTest.get;
import static io.quorate.storage.node.ClusterRestartTest.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.internal.v1.CatalogView;
import io.quorate.storage.platform.file.DurableFiles;
import io.quorate.storage.platform.identity.DataDirectory;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When empty nodes found a cluster, and when they don't. */
@SlowTest
@Tag(Suite.START)
final class FoundingTest {
  @TempDir Path directory;
  private TestCluster cluster;

  @BeforeEach
  void create() {
    cluster = new TestCluster(directory, "dev", 3, 1).patient();
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void twoEmptyDisksFoundNothingAndTheDataSurvives() throws IOException {
    cluster.startAndAwaitReady();
    CatalogView catalog = cluster.catalog("n1");
    put(cluster, catalog, "a", "1");
    cluster.stopAll();
    Files.move(cluster.directoryOf("n1"), directory.resolve("unmounted"));
    DurableFiles.deleteTree(cluster.directoryOf("n2"));

    cluster.start("n1");
    cluster.start("n2");
    awaitReason("waits for n3", "n1", "n2");
    assertThatThrownBy(() -> cluster.catalog("n1")).hasMessageContaining("UNAVAILABLE");
    cluster.start("n3");
    awaitReason("n3 belongs to cluster " + catalog.getCluster().getClusterId(), "n1", "n2");
    assertThat(cluster.replicas("n1").all()).isEmpty();

    cluster.stop("n1");
    DurableFiles.deleteTree(cluster.directoryOf("n1"));
    Files.move(directory.resolve("unmounted"), cluster.directoryOf("n1"));
    cluster.start("n1");
    assertThat(get(cluster, catalog, "a")).isEqualTo("1");
    awaitReason("with another data directory", "n2");
    assertThat(cluster.replicas("n2").all()).isEmpty();
  }

  @Test
  void aJoinedMemberThatCallsOneEmptyNodeStopsAll() throws IOException {
    cluster.startAndAwaitReady();
    ClusterOperator operator = new ClusterOperator(cluster);
    String clusterId = cluster.catalog("n1").getCluster().getClusterId();
    cluster.join("n4", operator.joinToken());
    cluster.awaitReady();
    var _ = operator.setVoters("g1", List.of("n1", "n4"));
    List<String> initial = List.of("n1", "n2", "n3");
    initial.forEach(cluster::stop);
    for (String nodeId : initial) {
      DurableFiles.deleteTree(cluster.directoryOf(nodeId));
    }

    initial.forEach(cluster::startAgain);

    awaitReason("n4 belongs to cluster " + clusterId + " and calls n1", "n1", "n2", "n3");
    initial.forEach(nodeId -> assertThat(cluster.replicas(nodeId).all()).isEmpty());
  }

  @Test
  void nodesThatHaveAllLostTheirDisksFoundNothingUntilAnOperatorDoes() throws IOException {
    cluster.startAndAwaitReady();
    String clusterId = cluster.catalog("n1").getCluster().getClusterId();
    cluster.stopAll();
    // The machine of n1 is lost as a whole.
    for (String lost : List.of("n1", "n2", "n3", "founded/n1")) {
      DurableFiles.deleteTree(directory.resolve(lost));
    }

    cluster.startAll();

    awaitReason("has had a cluster", "n1", "n2", "n3");
    assertThat(cluster.replicas("n1").all()).isEmpty();
    assertThat(run("--found")).isZero();
    cluster.awaitReady();
    assertThat(cluster.catalog("n1").getCluster().getClusterId()).isNotEqualTo(clusterId);
  }

  @Test
  void nodesThatCanNotWriteTheirMarkersFoundOnlyOnRequest() {
    cluster.with("QUORATE_BOOTSTRAP_MARKER_DIR", "secret/below-a-file").startAll();
    awaitReason("can't tell a first start from a lost disk", "n1", "n2", "n3");

    assertThat(run("--found")).isZero();

    cluster.awaitReady();
  }

  @Test
  void nodesThatLostTheirDisksOneByOneSayWhatToDo() throws IOException {
    cluster.startAndAwaitReady();
    cluster.stop("n1");
    DurableFiles.deleteTree(cluster.directoryOf("n1"));
    cluster.start("n1");
    TestCluster.eventually(
        30_000, "id at n1", () -> assertThat(cluster.status("n1").getClusterId()).isNotEmpty());
    cluster.stopAll();
    DurableFiles.deleteTree(cluster.directoryOf("n2"));
    DurableFiles.deleteTree(cluster.directoryOf("n3"));

    cluster.startAll();

    awaitReason("empty all their data directories", "n1", "n2", "n3");
    awaitReason("n1 has lost its data", "n2", "n3");
  }

  @Test
  void nodesMayStartAndStopInAnyOrder() {
    cluster.start("n3");
    cluster.start("n2");
    awaitReason("waits for n1", "n2", "n3");
    cluster.stop("n3");
    cluster.start("n1");
    awaitReason("waits for n3", "n1");

    cluster.start("n3");

    cluster.awaitReady();
    assertThat(cluster.catalog("n1").getNodesList())
        .noneMatch(node -> node.getIncarnation().isEmpty());
  }

  @Test
  void aFoundingContinuesAfterACrashEvenWithoutOneFounder() {
    TreeMap<String, String> founders = new TreeMap<>();
    for (String nodeId : List.of("n1", "n2", "n3")) {
      try (DataDirectory data = DataDirectory.open(cluster.directoryOf(nodeId), nodeId, "dev")) {
        founders.put(nodeId, data.identity().incarnation());
      }
    }
    try (DataDirectory data = DataDirectory.open(cluster.directoryOf("n1"), "n1", "dev")) {
      assertThat(data.recordFounders(founders)).isTrue();
    }

    cluster.start("n1");
    cluster.start("n2");

    cluster.awaitReady();
    assertThat(cluster.status("n2").getRecordedIncarnationsMap()).isEqualTo(founders);
    cluster.start("n3");
    cluster.awaitReady();
  }

  @Test
  void anOperatorFoundsWithoutANodeWhichJoinsLater() {
    cluster.start("n1");
    cluster.start("n2");
    awaitReason("waits for n3", "n1", "n2");
    assertThat(foundWithout("n9")).isEqualTo(2);

    assertThat(foundWithout("n3")).isZero();

    cluster.awaitReady();
    assertThat(cluster.directoryOf("n1").resolve("found-without")).doesNotExist();
    assertThat(foundWithout("n3")).as("a second time").isEqualTo(2);
    cluster.start("n3");
    cluster.awaitReady();
    assertThat(cluster.replicas("n3").all()).hasSize(2);
  }

  private int foundWithout(String nodeId) {
    return run("--found-without=" + nodeId);
  }

  private int run(String option) {
    String config = directory.resolve("n1.yaml").toString();
    return FoundWithoutMain.run(List.of("--config", config, option), Map.of(), System.err);
  }

  private void awaitReason(String reason, String... nodeIds) {
    for (String nodeId : nodeIds) {
      TestCluster.eventually(
          30_000,
          reason + " at " + nodeId,
          () -> assertThat(cluster.whyNotReady(nodeId)).contains(reason));
    }
  }
}
