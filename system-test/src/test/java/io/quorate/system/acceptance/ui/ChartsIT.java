package io.quorate.system.acceptance.ui;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.options.ColorScheme;
import io.quorate.client.QuorateClient;
import io.quorate.client.TokenStore;
import io.quorate.client.admin.ClusterRequests.GetClusterMetrics;
import io.quorate.client.admin.ClusterRequests.GetNodeMetrics;
import io.quorate.client.admin.MetricsInfo;
import io.quorate.client.admin.TenantRequests.GetTenantMetrics;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import io.quorate.testreport.LongTest;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The time series of a real cluster, in the API and as charts. */
@LongTest
final class ChartsIT {
  private static final int KEYS = 40;

  private static DevCluster cluster;

  /** Writes keys through a second gateway, which is gone before any test looks. */
  @BeforeAll
  static void start() throws Exception {
    cluster = DevCluster.start("charts", new DevCluster.Options(2, Map.of()).forBusyMachine());
    assertThat(
            cluster
                .admin()
                .send("PATCH", "/admin/v1/tenants/default", "{\"quota\":{\"max_keys\":100}}")
                .status())
        .isEqualTo(200);
    DevCluster.AnotherGateway other = cluster.startGateway(Map.of());
    try (QuorateClient writer =
        QuorateClient.builder(other.url()).tokens(TokenStore.inMemory()).build()) {
      var _ = writer.auth().login("default", "admin", cluster.password());
      for (int i = 0; i < KEYS; i++) {
        writer.kv().put("key-" + i, "value".getBytes(UTF_8));
      }
      awaitWrites();
    }
    other.process().kill();
  }

  @AfterAll
  static void stop() {
    if (cluster != null) {
      cluster.close();
    }
  }

  private static List<Double> known(MetricsInfo metrics, String name) {
    return metrics.series().stream()
        .filter(series -> series.name().equals(name))
        .flatMap(series -> series.values().stream())
        .filter(Objects::nonNull)
        .toList();
  }

  private static boolean hasWrites(MetricsInfo metrics) {
    return known(metrics, "requests").stream().anyMatch(rate -> rate > 0)
        && !known(metrics, "write_p99_ms").isEmpty()
        && known(metrics, "keys").contains((double) KEYS);
  }

  private static void awaitWrites() throws InterruptedException {
    try (QuorateClient owner = cluster.client("default");
        QuorateClient staff = cluster.client("system")) {
      for (String range : List.of("15m", "24h")) {
        var _ =
            Await.until(
                "the tenant's writes are in " + range,
                () -> owner.admin().call(new GetTenantMetrics("default", range)),
                ChartsIT::hasWrites);
        var _ =
            Await.until(
                "the cluster's writes are in " + range,
                () -> staff.admin().call(new GetClusterMetrics(range)),
                ChartsIT::hasWrites);
      }
    }
  }

  @Test
  void theHistorySurvivesARestartOfEveryProcessAndShowsADeadNode() throws Exception {
    QuorateClient staff = cluster.client("system");
    cluster.gateway().kill();
    cluster.gateway().restart();
    cluster.awaitServing();
    for (String nodeId : cluster.nodeIds()) {
      cluster.node(nodeId).kill();
      cluster.awaitServingWithout(nodeId);
      MetricsInfo dead =
          Await.until(
              nodeId + " is missed",
              metricsOf(staff, nodeId),
              metrics -> metrics.unanswered().contains(nodeId));
      assertThat(known(dead, "heap_bytes")).isNotEmpty();
      cluster.node(nodeId).restart();
      cluster.awaitServing();
      // A member copies what it lacks at each of its samples.
      long restartedMs = System.currentTimeMillis();
      var _ =
          Await.until(
              nodeId + " is sampled again",
              metricsOf(staff, nodeId),
              metrics -> isKnownAfter(metrics, restartedMs + 2 * metrics.stepMs()));
    }
    staff.close();
    awaitWrites();
    try (Chromium chromium = Chromium.start();
        Screen screen = signIn(chromium, "system", "/ui/metrics")) {
      screen.waitForText("n1 stopped responding");
    }
  }

  private static boolean isKnownAfter(MetricsInfo metrics, long atMs) {
    long first = (atMs - Instant.parse(metrics.from()).toEpochMilli()) / metrics.stepMs();
    return metrics.series().stream()
        .anyMatch(series -> series.values().stream().skip(first).anyMatch(Objects::nonNull));
  }

  private static Callable<MetricsInfo> metricsOf(QuorateClient staff, String nodeId) {
    return () -> staff.admin().call(new GetNodeMetrics(nodeId, "15m"));
  }

  @Test
  void aQuotaIsInTheHistoryFromWhenItWasSet() throws Exception {
    String limit = "{\"quota\":{\"max_keys\":100,\"max_bytes\":5000}}";
    cluster.admin().send("PATCH", "/admin/v1/tenants/default", limit).expect(200);

    try (QuorateClient owner = cluster.client("default")) {
      MetricsInfo metrics =
          Await.until(
              "the quota is sampled",
              () -> owner.admin().call(new GetTenantMetrics("default", "15m")),
              all -> known(all, "max_bytes").contains(5000.0));
      assertThat(known(metrics, "max_bytes").size()).isLessThan(known(metrics, "bytes").size());
    }
  }

  @Test
  void anOwnerSeesTheUsageAgainstTheQuotaForADay() {
    try (Chromium chromium = Chromium.start();
        Screen screen = signIn(chromium, "default", "/ui/")) {
      screen.button("24h").click();
      screen.page.waitForResponse("**/metrics?range=24h", () -> screen.page.reload());

      assertThat(screen.button("24h").getAttribute("aria-pressed")).isEqualTo("true");
      assertThat(chart(screen, "Stored keys").locator("tbody").innerText())
          .containsPattern("Keys\\s+40\\s+40\\s+Quota\\s+100");
      assertThat(chart(screen, "Latency").locator("tbody").innerText())
          .containsPattern("Write p99.*\\d m?s");
      assertThat(chart(screen, "Latency").locator(".u-over").boundingBox().height)
          .isGreaterThan(150);
      assertThat(screen.shoot("charts-home").axe()).isEmpty();
      assertThat(screen.complaints()).isEmpty();
    }
  }

  @Test
  void staffSeeChartsOnThePagesOfTheClusterATenantAndANode() {
    try (Chromium chromium = Chromium.start();
        Screen screen = signIn(chromium, "system", "/ui/")) {
      screen.button("Sign out").waitFor();
      for (String path : List.of("", "tenants/default", "nodes/n1", "metrics")) {
        screen.open("/ui/" + path);
        assertThat(chart(screen, "Latency").locator("tbody").innerText())
            .as(path)
            .containsPattern("\\d m?s");
      }
      assertThat(screen.complaints()).isEmpty();
    }
  }

  private static Locator chart(Screen screen, String heading) {
    return screen.page.locator("q-chart:has(h3:text-matches('^" + heading + "'))").first();
  }

  private static Screen signIn(Chromium chromium, String tenant, String path) {
    String url = cluster.url().toString().replaceFirst("/$", "");
    return new Screen(chromium.browser(), url, ColorScheme.LIGHT, Screen.WIDE)
        .open(path)
        .signIn(tenant, "admin", cluster.password());
  }
}
