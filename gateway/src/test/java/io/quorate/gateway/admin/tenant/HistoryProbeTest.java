package io.quorate.gateway.admin.tenant;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.admin.RetainedHistory;
import io.quorate.gateway.fake.FakeNodes;
import io.quorate.gateway.fake.TestCluster;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.model.catalog.TenantDirectory;
import io.quorate.proto.time.Timestamps;
import io.vertx.core.Future;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A tenant in two groups, which n1 and n2 lead. */
final class HistoryProbeTest {
  private final TestCluster cluster = new TestCluster(3);

  private final FakeNodes nodes = new FakeNodes(cluster);

  private Future<Optional<RetainedHistory>> measure() {
    CatalogView catalog =
        cluster.catalog().toBuilder()
            .addRoutes(ShardRangeRecord.newBuilder().setTenantId(2).setGroupId("meta"))
            .build();
    return new HistoryProbe(nodes)
        .measure(TenantDirectory.of(catalog), 2)
        .map(HistoryProbe.Measured::history);
  }

  @Test
  void bytesAddUpAndTheShortestHistoryCounts() {
    cluster.silence("n3");
    assertThat(measure().await()).contains(new RetainedHistory(1_400, Timestamps.of(2_000)));
  }

  @Test
  void aFollowerThatHangsIsNotWaitedFor() {
    nodes.stalled.add("n3");
    // The other nodes reply before the call returns.
    assertThat(measure().result()).contains(new RetainedHistory(1_400, Timestamps.of(2_000)));
  }

  @Test
  void theHistoryIsUnknownWithoutOneOfTheLeaders() {
    cluster.silence("n2");
    assertThat(measure().await()).isEmpty();
  }
}
