package io.quorate.storage.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.internal.v1.BackupRequest;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.CreateBackupRequest;
import io.quorate.internal.v1.Finding;
import io.quorate.model.routing.RoutingTable;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.grpc.PublicMethods;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.Txn;
import io.quorate.proto.op.TxnStep;
import io.quorate.proto.rpc.Methods;
import io.quorate.storage.data.raft.RaftReplica;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import io.quorate.v1.GetRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The group meta loses its quorum, while g1 continues on n3 alone. */
@SlowTest
@Tag(Suite.RAFT)
class StaleCatalogTest {
  @Test
  void aNodeWithAnExpiredCatalogRejectsClientsUntilMetaIsBack(@TempDir Path directory) {
    try (TestCluster cluster =
        new TestCluster(directory, "dev", 3, 1)
            .patient()
            .with("QUORATE_CLUSTER_MAX_CATALOG_AGE_MS", 5_000)) {
      ClusterOperator operator = new ClusterOperator(cluster);
      cluster.startAndAwaitReady();
      operator.setVoters("g1", List.of("n3"));
      operator.setVoters("meta", List.of("n1", "n2"));
      operator.put("before");
      requireFollowerIsConfirmed(cluster);

      cluster.stop("n2");

      for (String nodeId : List.of("n1", "n3")) {
        TestCluster.eventually(
            20_000,
            "finding",
            () ->
                assertThat(cluster.status(nodeId).getFindingsList())
                    .extracting(Finding::getCode)
                    .contains("catalog_stale"));
      }
      GetRequest get = GetRequest.newBuilder().setKey(ClusterOperator.KEY).build();
      assertThatThrownBy(() -> operator.callAsWriter(PublicMethods.KV_GET, get))
          .isInstanceOfSatisfying(
              NodeCalls.Refused.class,
              refused -> assertThat(refused.code()).isEqualTo("unavailable"));

      cluster.start("n2");

      assertThat(operator.value()).isEqualTo("before");
    }
  }

  @Test
  void withinTheLeaseOnlyDeletionsOfBackupsNeedMeta(@TempDir Path directory) {
    try (TestCluster cluster = new TestCluster(directory, "dev", 3, 1).patient()) {
      ClusterOperator operator = new ClusterOperator(cluster);
      cluster.startAndAwaitReady();
      operator.setVoters("g1", List.of("n3"));
      String backup =
          operator
              .run(
                  CatalogChange.newBuilder()
                      .setCreateBackup(CreateBackupRequest.newBuilder().setTenant("default")))
              .getBackup()
              .getBackupId();

      cluster.stop("n1");
      cluster.stop("n2");

      TestCluster.eventually(
          30_000,
          "finding",
          () ->
              assertThat(cluster.status("n3").getFindingsList())
                  .extracting(Finding::getCode)
                  .contains("catalog_stale"));
      operator.put("after");
      assertThatThrownBy(() ->
              cluster.call(
                  "n3",
                  Methods.NODE_DELETE_BACKUP,
                  BackupRequest.newBuilder().setBackupId(backup).build()))
          .hasMessageContaining("stale");
    }
  }

  /** After a restart of all nodes, a group may elect its leader before meta does. */
  @Test
  void aLeaderWithoutACatalogServesOrAsksForARetry(@TempDir Path directory) throws IOException {
    try (TestCluster cluster = new TestCluster(directory, "dev", 3, 1).patient()) {
      ClusterOperator operator = new ClusterOperator(cluster);
      cluster.startAndAwaitReady();
      operator.setVoters("g1", List.of("n3"));
      operator.put("before");
      CatalogView view = cluster.catalog("n3");
      int tenantId = view.getRoutes(0).getTenantId();
      byte[] key = {1};
      int shard = RoutingTable.of(view).tenant(tenantId).shardOf(key);
      Operation plain =
          new Operation.Put(tenantId, shard, view.getEpoch(), Condition.ALWAYS, key, key);
      Txn update = new Txn(List.of(), List.of(new TxnStep.Update(key, key, null)), List.of());
      Operation ofEtcd = new Operation.Transact(tenantId, shard, view.getEpoch(), update);

      cluster.stopAll();
      // An earlier release has not saved the format level.
      Files.deleteIfExists(cluster.directoryOf("n3").resolve("limits"));
      cluster.start("n3");

      assertThat(write(cluster, plain)).isNotInstanceOf(Outcome.Refused.class);
      assertThat(write(cluster, ofEtcd)).isEqualTo(new Outcome.Refused(ErrorCode.UNAVAILABLE));

      cluster.start("n1");

      TestCluster.eventually(
          20_000,
          "write with a catalog",
          () -> assertThat(write(cluster, ofEtcd)).isNotInstanceOf(Outcome.Refused.class));
    }
  }

  /** Writes at n3 as a gateway does, as soon as that node leads g1. */
  private static Outcome write(TestCluster cluster, Operation operation) {
    return new GroupCalls(cluster.calls(), cluster.addressOf("n3")).writeOnceLed("g1", operation);
  }

  private static void requireFollowerIsConfirmed(TestCluster cluster) {
    String follower = cluster.leaderOf("meta").equals("n1") ? "n2" : "n1";
    TestCluster.eventually(
        20_000,
        "read at a follower",
        () -> {
          CompletableFuture<String> result = new CompletableFuture<>();
          cluster
              .group(follower, "meta")
              .orElseThrow()
              .replica()
              .readIndexAtAnyMember(
                  new RaftReplica.ReadCallback() {
                    @Override
                    public void ready() {
                      result.complete("ready");
                    }

                    @Override
                    public void failed(RaftReplica.Rejection reason, String detail) {
                      result.complete(detail);
                    }
                  });
          return assertThat(result.get(10, TimeUnit.SECONDS)).isEqualTo("ready");
        });
  }
}
