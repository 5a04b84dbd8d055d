package io.quorate.storage.node;

import static io.quorate.storage.node.ClusterRestartTest.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.MeasureHistoryRequest;
import io.quorate.internal.v1.MeasureHistoryResponse;
import io.quorate.internal.v1.ReportWaitsRequest;
import io.quorate.proto.rpc.Methods;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MeasureHistoryTest {
  @Test
  void aNodeMeasuresOneTenantInTheGroupsThatItLeads(@TempDir Path directory) {
    try (TestCluster cluster = new TestCluster(directory, "dev", 1, 1)) {
      cluster.startAndAwaitReady();
      CatalogView catalog = cluster.catalog("n1");
      put(cluster, catalog, "key", "x".repeat(10_000));
      put(cluster, catalog, "key", "new");

      assertThat(measure(cluster, 2).getGroupsMap()).containsOnlyKeys("g1");
      assertThat(measure(cluster, 2).getGroupsOrThrow("g1").getBytes()).isGreaterThan(10_000);
      assertThat(measure(cluster, 3).getGroupsOrThrow("g1").getBytes()).isZero();
    }
  }

  @Test
  void theWaitInAGatewayCountsTowardsTheMean(@TempDir Path directory) {
    try (TestCluster cluster = new TestCluster(directory, "dev", 1, 1)) {
      cluster.startAndAwaitReady();
      put(cluster, cluster.catalog("n1"), "key", "value");
      ReportWaitsRequest.Builder report = ReportWaitsRequest.newBuilder();
      report.addWaitsBuilder().setGroupId("g9").setTenantId(2).setNanos(1);
      report
          .addWaitsBuilder()
          .setGroupId("g1")
          .setTenantId(2)
          .setNanos(Duration.ofHours(1).toNanos());

      var _ = cluster.call("n1", Methods.NODE_REPORT_WAITS, report.build());

      assertThat(measure(cluster, 2).getWorkOrThrow("g1").getMeanWaitSeconds()).isGreaterThan(60);
      assertThat(measure(cluster, 3).getWorkOrThrow("g1").getMeanWaitSeconds()).isZero();
    }
  }

  private static MeasureHistoryResponse measure(TestCluster cluster, int tenantId) {
    MeasureHistoryRequest.Builder request =
        MeasureHistoryRequest.newBuilder().setTenantId(tenantId);
    return cluster.call(
        "n1", Methods.NODE_MEASURE_HISTORY, request.addGroupIds("g1").addGroupIds("g9").build());
  }
}
