package io.quorate.system.acceptance.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.cli.bench.load.LoadPlan;
import io.quorate.cli.bench.load.LoadResult;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.workload.LoadPlans;
import io.quorate.system.workload.TenantLoad;
import io.quorate.testreport.LongTest;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/**
 * A tenant that asks two gateways for as much as it can gets its quota once; another one notices
 * nothing but that the machine is busy. How busy is measured by {@code system-test/bench noisy}.
 */
@LongTest
@Order(41)
final class NoisyTenantIT {
  private static final int QUOTA = 20;

  /** Gateways are heard for three seconds before they get their parts. */
  private static final Duration SETTLES = Duration.ofSeconds(8);

  private static final Duration COUNTED = Duration.ofSeconds(8);

  @AutoClose private DevCluster cluster;
  private URI other;

  @BeforeEach
  void start() throws IOException, InterruptedException {
    cluster = DevCluster.start("noisy", DevCluster.Options.DEFAULT.forBusyMachine());
    other = cluster.startGateway(Map.of()).url();
  }

  private static LoadPlan asMuchAsItCan(Duration duration) {
    return LoadPlans.closed(TenantLoad.PUTS, 8, duration);
  }

  @Test
  void itsQuotaHoldsAcrossGatewaysAndOthersAreServed() throws Exception {
    TenantLoad noisy =
        TenantLoad.create(cluster, "noisy", "{\"requests_per_second\":" + QUOTA + "}");
    TenantLoad quiet = TenantLoad.ofDefault(cluster);
    LoadPlan settling = asMuchAsItCan(SETTLES);
    CompletableFuture.allOf(noisy.start(cluster.url(), settling), noisy.start(other, settling))
        .join();

    CompletableFuture<LoadResult> here = noisy.start(cluster.url(), asMuchAsItCan(COUNTED));
    CompletableFuture<LoadResult> there = noisy.start(other, asMuchAsItCan(COUNTED));
    LoadResult others = quiet.run(cluster.url(), LoadPlans.atRate(20, TenantLoad.PUTS, 8, COUNTED));
    long served = here.join().operations() + there.join().operations();
    long most = QUOTA * (COUNTED.toSeconds() + 1);
    assertThat(served).isBetween(most / 3, most * 5 / 4);
    assertThat(here.join().errors()).containsOnlyKeys("rate_limited");
    assertThat(there.join().errors()).containsOnlyKeys("rate_limited");
    assertThat(others.errors()).isEmpty();
    assertThat(others.operations()).isPositive();

    JsonNode traffic = cluster.admin().get("/admin/v1/tenants/noisy/traffic");
    assertThat(traffic.required("gateways").asInt()).isEqualTo(2);
    assertThat(traffic.required("totals").required("rejected").asLong()).isPositive();
    JsonNode quietly = cluster.admin().get("/admin/v1/tenants/default/traffic");
    assertThat(quietly.required("totals").required("rejected").asLong()).isZero();
    assertThat(quietly.required("totals").required("writes").asLong()).isPositive();

    LoadPlan little = LoadPlans.atRate(1, TenantLoad.PUTS, 1, Duration.ofSeconds(10));
    LoadResult after = noisy.run(cluster.url(), little);
    assertThat(after.operations()).as("it recovers: %s", after.errors()).isGreaterThan(4);
  }
}
