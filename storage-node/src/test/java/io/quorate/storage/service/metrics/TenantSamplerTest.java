package io.quorate.storage.service.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.internal.v1.ShareRequest;
import io.quorate.internal.v1.TenantDemand;
import io.quorate.internal.v1.TenantUsage;
import io.quorate.internal.v1.TrafficDelta;
import io.quorate.internal.v1.UsageTotals;
import io.quorate.model.catalog.TenantDirectory;
import io.quorate.runtime.metrics.LatencyCounts;
import io.quorate.runtime.metrics.Metric;
import io.quorate.runtime.metrics.MetricSource;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TenantSamplerTest {
  private static final UsageTotals UNSETTLED =
      UsageTotals.newBuilder()
          .addTenants(TenantUsage.newBuilder().setTenantId(2).setKeys(3).setBytes(30))
          .build();
  private static final UsageTotals SETTLED = UNSETTLED.toBuilder().setSettled(true).build();
  private static final Map<Metric, Double> IDLE =
      Map.of(
          Metric.REQUESTS,
          0.0,
          Metric.ERRORS,
          0.0,
          Metric.REJECTED,
          0.0,
          Metric.BYTES_PER_SECOND,
          0.0);

  private static final TenantDirectory TENANTS =
      TenantDirectory.of(
          CatalogView.newBuilder()
              .addRoutes(ShardRangeRecord.newBuilder().setTenantId(1).setGroupId("g1"))
              .addRoutes(ShardRangeRecord.newBuilder().setTenantId(2).setGroupId("g2"))
              .build());

  private final TenantSampler sampler = new TenantSampler();

  private void report(String gateway, int tenantId, int reads, long eachMs) {
    LatencyCounts latency = new LatencyCounts();
    IntStream.range(0, reads).forEach(i -> latency.record(TimeUnit.MILLISECONDS.toNanos(eachMs)));
    TrafficDelta.Builder delta =
        TrafficDelta.newBuilder().setRequests(reads).addAllReadLatency(latency.drain());
    sampler.reported(
        ShareRequest.newBuilder()
            .setGatewayId(gateway)
            .setIntervalMs(1_000)
            .addTenants(TenantDemand.newBuilder().setTenantId(tenantId).setDelta(delta))
            .build());
  }

  private static float[] idleWith(Map<Metric, Double> values) {
    Map<Metric, Double> all = new EnumMap<>(IDLE);
    all.putAll(values);
    return MetricSource.TENANT.row(all);
  }

  @Test
  void ratesAreAddedOverGatewaysHoweverOftenEachHasReported() {
    IntStream.range(0, 4).forEach(i -> report("a", 1, 200, 1));
    IntStream.range(0, 5).forEach(i -> report("b", 1, 40, 100));

    // Of 1,000 reads, 800 are in the bucket from 0.5 to 1 ms, and 200 in that from 50 to 100 ms.
    float[] expected =
        idleWith(
            Map.of(Metric.REQUESTS, 240.0, Metric.READ_P50_MS, 0.8125, Metric.READ_P99_MS, 97.5));
    assertThat(sampler.sample(UNSETTLED, TENANTS))
        .containsOnlyKeys("tenant/1", "cluster/")
        .allSatisfy((key, row) -> assertThat(row).isEqualTo(expected));
  }

  @Test
  void aReportCountsInOneSample() {
    report("a", 1, 10, 1);
    assertThat(sampler.sample(UNSETTLED, TENANTS)).isNotEmpty();

    assertThat(sampler.sample(UNSETTLED, TENANTS)).isEmpty();
  }

  @Test
  void anIdleTenantHasItsUsageAndNoTraffic() {
    report("a", 1, 0, 0);

    assertThat(sampler.sample(SETTLED, TENANTS).get("tenant/2"))
        .isEqualTo(idleWith(Map.of(Metric.KEYS, 3.0, Metric.BYTES, 30.0)));
  }

  @Test
  void usageIsUnknownWhereItDependsOnAGroupThatHasNotReported() {
    sampler.reported(
        ShareRequest.newBuilder()
            .setIntervalMs(1_000)
            .addTenants(
                TenantDemand.newBuilder()
                    .setTenantId(1)
                    .setDelta(TrafficDelta.newBuilder().setErrors(4)))
            .build());

    assertThat(sampler.sample(SETTLED.toBuilder().addUnknownGroups("g1").build(), TENANTS))
        .containsEntry("tenant/1", idleWith(Map.of(Metric.ERRORS, 4.0)))
        .containsEntry("cluster/", idleWith(Map.of(Metric.ERRORS, 4.0)))
        .containsEntry("tenant/2", idleWith(Map.of(Metric.KEYS, 3.0, Metric.BYTES, 30.0)));
  }

  @Test
  void trafficIsUnknownIfOnlyGatewaysOfAnEarlierReleaseReport() {
    sampler.reported(ShareRequest.newBuilder().setGatewayId("old").build());

    assertThat(sampler.sample(SETTLED, TENANTS).get("cluster/"))
        .isEqualTo(MetricSource.TENANT.row(Map.of(Metric.KEYS, 3.0, Metric.BYTES, 30.0)));
  }
}
