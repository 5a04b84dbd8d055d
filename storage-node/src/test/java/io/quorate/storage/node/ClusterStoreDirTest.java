package io.quorate.storage.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.CatalogView;
import io.quorate.proto.grpc.PublicMethods;
import io.quorate.storage.platform.file.DurableFiles;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import io.quorate.v1.GetRequest;
import io.quorate.v1.GetResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes whose stores are outside their data directories. */
@SlowTest
@Tag(Suite.RAFT)
class ClusterStoreDirTest {
  private static final List<String> NODES = List.of("n1", "n2", "n3");
  private static final long PATIENCE_MS = 30_000;

  @TempDir Path directory;

  @Test
  void keysAndHistorySurviveChangesOfTheSettingAndTheLossOfAllStores() throws IOException {
    try (TestCluster cluster = new TestCluster(directory, "dev", 3, 1).patient()) {
      cluster.startAndAwaitReady();
      CatalogView catalog = cluster.catalog("n1");
      Map<Long, String> versions = new TreeMap<>();
      write(cluster, catalog, versions);
      cluster.stopAll();

      startWithStoreDirs(cluster);
      write(cluster, catalog, versions);
      for (String nodeId : NODES) {
        TestCluster.eventually(
            PATIENCE_MS,
            "snapshot",
            () ->
                cluster
                    .group(nodeId, "g1")
                    .orElseThrow()
                    .replica()
                    .snapshot()
                    .toCompletableFuture()
                    .get());
        assertThat(cluster.directoryOf(nodeId).resolve("groups/g1/state")).doesNotExist();
      }
      write(cluster, catalog, versions);
      cluster.stopAll();
      assertThat(trees()).isNotEmpty();
      DurableFiles.deleteTree(directory.resolve("stores"));

      startWithStoreDirs(cluster);
      assertReadable(cluster, catalog, versions);
      write(cluster, catalog, versions);
      cluster.stopAll();

      cluster.with("QUORATE_NODE_STORE_DIR", "").startAndAwaitReady();
      assertReadable(cluster, catalog, versions);
      assertThat(trees()).isEmpty();
    }
  }

  @Test
  void aQuorumIsRecoveredFromASurvivorThatLostItsStores() throws IOException {
    try (TestCluster cluster = new TestCluster(directory, "dev", 3, 1).patient()) {
      startWithStoreDirs(cluster);
      ClusterOperator operator = new ClusterOperator(cluster);
      long revision = operator.put("kept");
      String survivor = cluster.leaderOf("g1");
      operator.awaitCaughtUp("meta", survivor);
      cluster.stopAll();

      DurableFiles.deleteTree(directory.resolve("stores"));
      useStoreDirOf(cluster, survivor);
      operator.recoverMeta(survivor);
      var _ = operator.recover("g1", survivor);

      assertThat(operator.value()).isEqualTo("kept");
      assertThat(operator.put("new")).isGreaterThan(revision + (1L << 32));
      assertThat(trees()).isNotEmpty();
      assertThat(cluster.directoryOf(survivor).resolve("groups/g1/state")).doesNotExist();
    }
  }

  private void useStoreDirOf(TestCluster cluster, String nodeId) throws IOException {
    Path stores = Files.createDirectories(directory.resolve("stores").resolve(nodeId));
    var _ = cluster.with("QUORATE_NODE_STORE_DIR", stores.toString());
  }

  private void startWithStoreDirs(TestCluster cluster) throws IOException {
    for (String nodeId : NODES) {
      useStoreDirOf(cluster, nodeId);
      cluster.start(nodeId);
    }
    cluster.awaitReady();
  }

  private List<Path> trees() throws IOException {
    try (Stream<Path> files = Files.walk(directory.resolve("stores"))) {
      return files.filter(file -> file.toString().endsWith(".mapdb")).toList();
    }
  }

  private static void write(TestCluster cluster, CatalogView catalog, Map<Long, String> versions) {
    String value = "value-" + versions.size();
    ClusterRestartTest.put(cluster, catalog, "key", value);
    versions.put(read(cluster, catalog, 0).getKv().getModRevision(), value);
  }

  private static void assertReadable(
      TestCluster cluster, CatalogView catalog, Map<Long, String> versions) {
    versions.forEach((revision, value) ->
        assertThat(read(cluster, catalog, revision).getKv().getValue().toStringUtf8())
            .isEqualTo(value));
  }

  private static GetResponse read(TestCluster cluster, CatalogView catalog, long revision) {
    GetRequest get =
        GetRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("key"))
            .setRevision(revision)
            .build();
    return TestCluster.eventually(
        PATIENCE_MS,
        "get",
        () ->
            cluster.call(
                cluster.leaderOf("g1"),
                PublicMethods.KV_GET,
                get,
                Tokens.bearer(catalog, "reader")));
  }
}
