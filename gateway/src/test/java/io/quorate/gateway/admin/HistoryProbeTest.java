package io.quorate.gateway.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.admin.RetainedHistory;
import io.quorate.gateway.json.Timestamps;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.ShardRangeRecord;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A tenant in two groups, which n1 and n2 lead. */
final class HistoryProbeTest {
  private final TestCluster cluster = new TestCluster(3);

  private Optional<RetainedHistory> measure() {
    CatalogView catalog =
        cluster.catalog().toBuilder()
            .addRoutes(ShardRangeRecord.newBuilder().setTenantId(2).setGroupId("meta"))
            .build();
    return new HistoryProbe(new FakeNodes(cluster))
        .measure(catalog, 2)
        .toCompletionStage()
        .toCompletableFuture()
        .join();
  }

  @Test
  void bytesAddUpAndTheShortestHistoryCounts() {
    cluster.silence("n3");
    assertThat(measure()).contains(new RetainedHistory(1_400, Timestamps.of(2_000)));
  }

  @Test
  void theHistoryIsUnknownWithoutOneOfTheLeaders() {
    cluster.silence("n2");
    assertThat(measure()).isEmpty();
  }
}
