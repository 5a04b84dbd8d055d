package io.quorate.storage.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogView;
import io.quorate.model.routing.RoutingTable;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Outcome;
import io.quorate.storage.Await;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The only voter of g1 restarts while meta has no quorum, so it leads without a catalog. */
@SlowTest
@Tag(Suite.RAFT)
class RestartedLeaderTest {
  @Test
  void itEnforcesTheLimitsOfItsPreviousRun(@TempDir Path directory) {
    try (TestCluster cluster = new TestCluster(directory, "dev", 3, 1).patient()) {
      ClusterOperator operator = new ClusterOperator(cluster);
      cluster.startAndAwaitReady();
      operator.setVoters("g1", List.of("n3"));
      operator.put("before");
      CatalogChange.Builder change = CatalogChange.newBuilder();
      change.getUpdateTenantBuilder().setName("default").getStorageQuotaBuilder().setMaxKeys(2);
      change.getUpdateTenantBuilder().getRatesBuilder().setLeases(1);
      var _ = operator.change(change);
      Await.until(() ->
          cluster.catalog("n3").getTenantsList().stream()
              .anyMatch(tenant -> tenant.hasStorageQuota()));
      CatalogView view = cluster.catalog("n3");
      int tenantId = view.getRoutes(0).getTenantId();

      cluster.stopAll();
      cluster.start("n3");

      assertThat(write(cluster, new Operation.GrantLease(tenantId, 0, view.getEpoch(), 1, 60_000)))
          .isNotInstanceOf(Outcome.Refused.class);
      assertThat(write(cluster, new Operation.GrantLease(tenantId, 0, view.getEpoch(), 2, 60_000)))
          .hasFieldOrPropertyWithValue("code", ErrorCode.TOO_MANY_LEASES);
      assertThat(write(cluster, put(view, 1))).isNotInstanceOf(Outcome.Refused.class);
      assertThat(write(cluster, put(view, 2)))
          .hasFieldOrPropertyWithValue("code", ErrorCode.KEY_QUOTA_EXCEEDED);
    }
  }

  private static Operation put(CatalogView view, int number) {
    int tenantId = view.getRoutes(0).getTenantId();
    byte[] key = {(byte) number};
    int shard = RoutingTable.of(view).tenant(tenantId).shardOf(key);
    return new Operation.Put(tenantId, shard, view.getEpoch(), Condition.ALWAYS, key, key);
  }

  private static Outcome write(TestCluster cluster, Operation operation) {
    return new GroupCalls(cluster.calls(), cluster.addressOf("n3")).writeOnceLed("g1", operation);
  }
}
