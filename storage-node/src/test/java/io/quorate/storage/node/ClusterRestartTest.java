package io.quorate.storage.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.Finding;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.RaftHello;
import io.quorate.internal.v1.ReplicaStatus;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.routing.RoutingTable;
import io.quorate.model.routing.TenantRoute;
import io.quorate.proto.grpc.PublicMethods;
import io.quorate.proto.rpc.Methods;
import io.quorate.storage.control.catalog.StoredCatalog;
import io.quorate.storage.data.apply.DivergenceException;
import io.quorate.storage.data.command.Command.CatalogUpdate;
import io.quorate.storage.data.command.Command.Mutation;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.mvcc.StoreFailedException;
import io.quorate.storage.platform.file.DurableFiles;
import io.quorate.storage.platform.identity.IdentityException;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import io.quorate.v1.GetRequest;
import io.quorate.v1.GetResponse;
import io.quorate.v1.PutRequest;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes that stop and restart, with their data directory or without it. */
@SlowTest
@Tag(Suite.RAFT)
class ClusterRestartTest {
  @TempDir Path directory;

  @Test
  void keepsDataOverARestartOfAllNodesAndSpreadsNewLeaders() {
    try (TestCluster cluster = new TestCluster(directory, "dev", 3, 3)) {
      cluster.startAndAwaitReady();
      TestCluster.eventually(
          20_000,
          "the leader's record of the backup keys",
          () -> assertThat(cluster.catalog("n1").getCluster().getBackupStore().hasKeys()).isTrue());
      CatalogView catalog = cluster.catalog("n1");
      for (GroupRecord group : catalog.getGroupsList()) {
        if (!group.getGroupId().equals("meta")) {
          TestCluster.eventually(
              15_000,
              "the preferred leader",
              () ->
                  assertThat(cluster.leaderOf(group.getGroupId())).isEqualTo(group.getReplicas(0)));
        }
      }
      for (int i = 0; i < 20; i++) {
        put(cluster, catalog, "key-" + i, "value-" + i);
      }

      cluster.stopAll();
      cluster.startAndAwaitReady();

      assertThat(cluster.catalog("n3").getCluster()).isEqualTo(catalog.getCluster());
      for (int i = 0; i < 20; i++) {
        assertThat(get(cluster, catalog, "key-" + i)).isEqualTo("value-" + i);
      }
      assertThat(cluster.status("n1").getFindingsList()).isEmpty();
    }
  }

  @Test
  void continuesWithoutOneNodeAndRejectsItWhenItLostItsDirectory() throws IOException {
    try (TestCluster cluster = new TestCluster(directory, "dev", 3, 1)) {
      cluster.startAndAwaitReady();
      CatalogView catalog = cluster.catalog("n1");
      TestCluster.eventually(
          10_000,
          "incarnations",
          () ->
              assertThat(cluster.catalog("n1").getNodesList())
                  .allMatch(node -> !node.getIncarnation().isEmpty()));
      put(cluster, catalog, "a", "1");
      cluster.stop("n3");
      put(cluster, catalog, "a", "2");
      DurableFiles.deleteTree(cluster.directoryOf("n3"));
      cluster.start("n3");

      TestCluster.eventually(
          10_000,
          "a finding",
          () ->
              assertThat(cluster.status("n3").getFindingsList())
                  .extracting(Finding::getCode)
                  .containsExactly("data_directory_replaced"));
      put(cluster, catalog, "a", "3");
      assertThat(get(cluster, catalog, "a")).isEqualTo("3");
      assertThat(cluster.status("n3").getReplicasList()).isEmpty();
    }
  }

  @Test
  void aNodeThatHasNotReplayedItsLogIsNotReady() throws IOException {
    try (TestCluster cluster = new TestCluster(directory, "dev", 3, 1)) {
      cluster.startAndAwaitReady();
      cluster.stopAll();
      DurableFiles.deleteTree(cluster.directoryOf("n1").resolve("groups/meta/state"));

      // Without a quorum it does not learn which entries are committed, so the replay stands still.
      cluster.start("n1");

      URI readiness =
          URI.create("http://127.0.0.1:" + cluster.metricsPortOf("n1") + "/readyz?verbose");
      HttpRequest request = HttpRequest.newBuilder(readiness).build();
      HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
      String checks =
          TestCluster.eventually(
              20_000,
              "an open log",
              () -> {
                String body = http.send(request, BodyHandlers.ofString()).body();
                assertThat(body).containsPattern("applied \\d+ of [1-9]");
                return body;
              });
      assertThat(checks).contains("[-] replay: applied ");
    }
  }

  @Test
  void catalogKeysInOtherDigitsAreMigratedAfterAStart() {
    try (TestCluster cluster = new TestCluster(directory, "dev", 1, 1)) {
      cluster.startAndAwaitReady();
      byte[] arabicNine = CatalogKeys.bytes(CatalogKeys.AUDIT_LINES + "\u0669/x");
      CatalogUpdate old =
          new CatalogUpdate(List.of(), List.of(new Mutation(arabicNine, false, new byte[1])));
      cluster.group("n1", "meta").orElseThrow().propose(old).toCompletableFuture().join();
      cluster.stopAll();

      cluster.startAndAwaitReady();

      Group meta = cluster.group("n1", "meta").orElseThrow();
      String migrated = CatalogKeys.AUDIT_LINES + "9/x";
      TestCluster.eventually(
          20_000,
          "the key in ASCII digits",
          () -> meta.readOwnLocally(keys -> new StoredCatalog(keys).get(migrated)).orElseThrow());
    }
  }

  @Test
  void aNodesNewAddressIsFollowed() {
    try (TestCluster cluster = new TestCluster(directory, "dev", 3, 1)) {
      cluster.startAndAwaitReady();
      CatalogView catalog = cluster.catalog("n1");
      put(cluster, catalog, "a", "1");
      cluster.stop("n2");
      cluster.move("n2");
      cluster.start("n2");
      awaitAddresses(cluster);

      cluster.stopAll();
      cluster.move("n1");
      cluster.move("n3");
      cluster.startAndAwaitReady();
      awaitAddresses(cluster);
      assertThat(get(cluster, cluster.catalog("n2"), "a")).isEqualTo("1");
    }
  }

  private static void awaitAddresses(TestCluster cluster) {
    for (String nodeId : cluster.runningNodes()) {
      TestCluster.eventually(
          20_000,
          "present addresses at " + nodeId,
          () ->
              assertThat(cluster.catalog(nodeId).getNodesList())
                  .allMatch(node -> node.getAddress().equals(cluster.addressOf(node.getNodeId()))));
    }
  }

  @Test
  void rebuildsAReplicaWhoseStoreFailed() {
    try (TestCluster cluster = new TestCluster(directory, "dev", 3, 1)) {
      cluster.startAndAwaitReady();
      CatalogView catalog = cluster.catalog("n1");
      put(cluster, catalog, "a", "1");
      for (String nodeId : cluster.runningNodes()) {
        Group before = cluster.group(nodeId, "g1").orElseThrow();
        before.machine().fail(new StoreFailedException("full disk", new InternalError("injected")));

        TestCluster.eventually(
            20_000,
            "a finding, or the replica back already",
            () -> assertThat(cluster.group(nodeId, "g1")).isNotEqualTo(Optional.of(before)));
        Group after =
            TestCluster.eventually(
                20_000, "a replica", () -> cluster.group(nodeId, "g1").orElseThrow());
        assertThat(after).isNotSameAs(before);
        put(cluster, catalog, "a", "after " + nodeId);
      }
      TestCluster.eventually(
          20_000,
          "agreement",
          () ->
              assertThat(cluster.runningNodes())
                  .extracting(nodeId -> cluster.replica(nodeId, "g1").getChecksum())
                  .containsOnly(cluster.replica("n1", "g1").getChecksum()));
      assertThat(get(cluster, catalog, "a")).isEqualTo("after n3");
      assertThat(cluster.status("n1").getFindingsList()).isEmpty();
    }
  }

  @Test
  void aDivergedReplicaStaysStopped() {
    try (TestCluster cluster = new TestCluster(directory, "dev", 3, 1)) {
      cluster.startAndAwaitReady();
      Group before = cluster.group("n2", "g1").orElseThrow();
      before.machine().fail(new DivergenceException(7, 1, 2));

      TestCluster.eventually(
          20_000,
          "a finding",
          () ->
              assertThat(cluster.replica("n2", "g1").getFindingsList())
                  .extracting(Finding::getCode)
                  .containsExactly("replica_diverged"));
      assertThat(cluster.group("n2", "g1")).isEmpty();
      assertThat(cluster.replica("n2", "g1").getFindings(0).getRemedy())
          .endsWith("quorate cluster repair n2 g1");
    }
  }

  @Test
  void rejectsUnknownPeersOnTheRaftStream() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, "dev", 1, 1)) {
      cluster.startAndAwaitReady();
      String clusterId = cluster.catalog("n1").getCluster().getClusterId();
      RaftHello hello =
          RaftHello.newBuilder()
              .setClusterName("dev")
              .setClusterId(clusterId)
              .setNodeId("n1")
              .setNodeIncarnation("another")
              .setFrameFormat(1)
              .build();

      assertThat(rejection(cluster, hello)).contains("another data directory");
      assertThat(rejection(cluster, hello.toBuilder().setNodeId("n9").build())).contains("n9");
      assertThat(rejection(cluster, hello.toBuilder().setClusterId("c-2").build())).contains("c-2");
      assertThat(rejection(cluster, hello.toBuilder().setClusterName("prod").build()))
          .contains("prod");
      assertThat(rejection(cluster, hello.toBuilder().setFrameFormat(2).build()))
          .contains("format 2");
    }
  }

  @Test
  void refusesADirectoryThatIsInUse() {
    try (TestCluster cluster = new TestCluster(directory, "dev", 1, 1)) {
      cluster.start("n1");

      assertThatThrownBy(() -> cluster.start("n1"))
          .isInstanceOf(IdentityException.class)
          .hasMessageContaining("in use");
    }
  }

  @Test
  void servesOnANodeWithoutAReplicaOfMeta() {
    try (TestCluster cluster = new TestCluster(directory, "dev", 4, 4)) {
      cluster.startAndAwaitReady();

      assertThat(cluster.status("n4").getReplicasList())
          .extracting(ReplicaStatus::getGroupId)
          .containsExactly("g2", "g3", "g4");
      assertThat(cluster.catalog("n4").getCluster()).isEqualTo(cluster.catalog("n1").getCluster());
    }
  }

  private static String rejection(TestCluster cluster, RaftHello hello) throws Exception {
    Buffer reply =
        cluster
            .calls()
            .first(
                cluster.addressOf("n1"),
                Methods.RAFT_EXCHANGE,
                Buffer.buffer(hello.toByteArray()),
                Map.of());
    return RaftHello.parseFrom(reply.getBytes()).getRefused();
  }

  static void put(TestCluster cluster, CatalogView catalog, String key, String value) {
    PutRequest put =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(key))
            .setValue(ByteString.copyFromUtf8(value))
            .build();
    TestCluster.eventually(
        15_000,
        "put",
        () ->
            cluster.call(
                leader(cluster, catalog, put.getKey()),
                PublicMethods.KV_PUT,
                put,
                Tokens.bearer(catalog, "writer")));
  }

  static String get(TestCluster cluster, CatalogView catalog, String key) {
    GetRequest get = GetRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
    GetResponse answer =
        TestCluster.eventually(
            15_000,
            "get",
            () ->
                cluster.call(
                    leader(cluster, catalog, get.getKey()),
                    PublicMethods.KV_GET,
                    get,
                    Tokens.bearer(catalog, "reader")));
    return answer.getKv().getValue().toStringUtf8();
  }

  private static String leader(TestCluster cluster, CatalogView catalog, ByteString key) {
    TenantRoute tenant = RoutingTable.of(catalog).tenant(2);
    String group = tenant.groupOf(tenant.shardOf(key.toByteArray())).groupId();
    return cluster.leaderOf(group);
  }
}
