package io.quorate.system.acceptance.access;

import static io.quorate.system.harness.Await.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.cli.bench.load.LoadResult;
import io.quorate.cli.bench.workload.Mix;
import io.quorate.cli.bench.workload.Workload;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.KvApi;
import io.quorate.system.harness.http.Json;
import io.quorate.system.harness.http.Session;
import io.quorate.system.harness.http.Targets;
import io.quorate.system.workload.LoadPlans;
import io.quorate.system.workload.LoadSpec;
import io.quorate.system.workload.TenantLoad;
import io.quorate.testreport.LongTest;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/**
 * Beside a tenant that writes at full speed in the same group, a quiet tenant reads its past and
 * reverts to it. The defaults reach a small byte limit within a minute. With the default limits of
 * a node, the test takes a quarter of an hour:
 *
 * <pre>
 * -Dhistory.loadSeconds=900 -Dhistory.ageSeconds=540 -Dhistory.valueBytes=256
 * -Dhistory.bytes=2147483648
 * </pre>
 */
@LongTest
@Order(41)
final class QuietTenantHistoryIT {
  private static final Duration LOAD = Duration.ofSeconds(Long.getLong("history.loadSeconds", 60));
  private static final Duration AGE = Duration.ofSeconds(Long.getLong("history.ageSeconds", 50));
  private static final int VALUE_BYTES = Integer.getInteger("history.valueBytes", 16_384);
  private static final long HISTORY_BYTES = Long.getLong("history.bytes", 64L << 20);

  /** The mistake is made this long after the time that the quiet tenant returns to. */
  private static final Duration MARGIN = Duration.ofSeconds(20);

  /** Each part of the load gets a fresh access token. */
  private static final Duration PART = Duration.ofMinutes(1);

  private static final String PASSWORD = "a long enough password";
  private static final Map<String, String> GOOD = Map.of("app/a", "one", "app/b", "two");
  private static final byte[] NONE = {};

  @AutoClose private DevCluster cluster;
  private long busyWrites;

  @Test
  void aQuietTenantRevertsBesideABusyOne() throws Exception {
    Map<String, String> limit = Map.of("QUORATE_RAFT_HISTORY_BYTES", Long.toString(HISTORY_BYTES));
    cluster = DevCluster.start("quiet-history", new DevCluster.Options(1, limit));
    Session quiet = createQuietTenant();
    long busyRevision;
    try (KvApi busy = new KvApi(cluster);
        KvApi http = new KvApi(cluster.url(), quiet)) {
      busyRevision = busy.put("first", "of the busy tenant");
      http.putAll(GOOD);
    }

    load(LOAD.minus(AGE));
    long goodNanos = System.nanoTime();
    load(MARGIN);
    try (KvApi http = new KvApi(cluster.url(), quiet)) {
      http.put("app/a", "changed");
      http.put("app/c", "new");
      http.send("DELETE", Targets.kv("app/b"), NONE).expect(204);
    }
    load(AGE.minus(Duration.ofNanos(System.nanoTime() - goodNanos)));

    CompletableFuture<LoadResult> beside = startLoad(Duration.ofSeconds(10));
    String age = (System.nanoTime() - goodNanos) / 1_000_000 + "ms";
    try (KvApi busy = new KvApi(cluster);
        KvApi http = new KvApi(cluster.url(), quiet)) {
      JsonNode past = http.page("/v1/kv?prefix=app/&before=" + age);
      assertThat(past.required("items").findValuesAsText("value")).containsExactly("one", "two");
      new Cli(cluster, quiet)
          .runInProcess("kv", "revert", "--prefix", "app/", "--before", age, "--yes")
          .orFail();
      assertThat(http.scan("app/")).isEqualTo(GOOD);

      int ownPast = busy.send("GET", "/v1/kv?limit=1&before=" + age, NONE).status();
      System.out.printf(
          "reverted by %s beside %d writes; the busy tenant's scan of that time: HTTP %d%n",
          age, busyWrites, ownPast);
      // Without this, the load was too small to have put the quiet tenant's history at risk.
      busy.send("GET", Targets.kv("first") + "?revision=" + busyRevision, NONE).expect(410);
    }
    assertThat(beside.join().operations()).isPositive();
  }

  private Session createQuietTenant() throws IOException, InterruptedException {
    var body = Json.object().put("name", "quiet");
    body.putObject("owner").put("username", "ann").put("password", PASSWORD);
    cluster.admin().send("POST", "/admin/v1/tenants", body.toString()).expect(201);
    Session owner = new Session(cluster.url(), "quiet", "ann", PASSWORD);
    Await.until(
        "the quiet tenant is served",
        PATIENCE,
        () -> {
          try (KvApi http = new KvApi(cluster.url(), owner)) {
            return http.send("GET", Targets.kv("ready"), NONE);
          }
        },
        response -> response.status() == 404);
    return owner;
  }

  private void load(Duration duration) throws IOException {
    long endNanos = System.nanoTime() + duration.toNanos();
    for (long left = duration.toNanos(); left > 0; left = endNanos - System.nanoTime()) {
      long partMs = Math.max(1_000, Math.min(left, PART.toNanos()) / 1_000_000);
      busyWrites += startLoad(Duration.ofMillis(partMs)).join().operations();
    }
  }

  private CompletableFuture<LoadResult> startLoad(Duration duration) throws IOException {
    Workload puts = LoadSpec.workload(Mix.PUTS, 1_000, VALUE_BYTES);
    return TenantLoad.ofDefault(cluster).start(cluster.url(), LoadPlans.closed(puts, 64, duration));
  }
}
