package io.quorate.system.bench;

import io.quorate.cli.bench.load.LoadPlan;
import io.quorate.cli.bench.load.LoadResult;
import io.quorate.system.bench.watch.JvmMemory;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.ServerProcess;
import io.quorate.system.harness.http.HttpConnection;
import io.quorate.system.harness.http.Response;
import io.quorate.system.harness.http.Targets;
import io.quorate.system.workload.LoadPlans;
import io.quorate.system.workload.SlowClients;
import io.quorate.system.workload.TenantLoad;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.HdrHistogram.Histogram;

/**
 * What a quiet tenant notices of one that asks for twenty times its quota and of a thousand slow
 * clients, by turns with and without them. Started by {@code system-test/noisy-tenant}.
 */
public final class NoisyBench {
  private static final int QUOTA = 500;
  private static final int TIMES = 20;
  private static final int SLOW_CLIENTS = 1_000;
  private static final int QUIET_PER_SECOND = 300;
  private static final int QUIET_CONNECTIONS = 8;
  private static final double MOST_RATIO = 2;
  private static final long MOST_HEAP_GROWTH = 192L << 20;
  private static final int TIMEOUT_MS = 10_000;

  /** What is promised to pass until nobody notices a change any more. */
  private static final Duration RECOVERY = Duration.ofSeconds(5);

  /** In which the quiet tenant has its connections before the others come. */
  private static final Duration HEAD_START = Duration.ofSeconds(1);

  private final boolean isQuick;
  private final DocumentTable table;
  private final Histogram alone = new Histogram(3);
  private final Histogram arrival = new Histogram(3);
  private final Histogram beside = new Histogram(3);
  private final Histogram after = new Histogram(3);
  private long served;
  private long refused;
  private double noisySeconds;

  /** Of the quiet tenant, by code. */
  private final SortedMap<String, Long> failures = new TreeMap<>();

  private NoisyBench(boolean isQuick) throws IOException {
    this.isQuick = isQuick;
    this.table =
        new DocumentTable("noisy-tenant", "The others", "The quiet tenant", "The noisy one", "");
  }

  /**
   * Measures.
   *
   * @param arguments {@code --quick} for short windows, {@code --write} to update the document
   */
  public static void main(String[] arguments) throws Exception {
    List<String> list = Arrays.asList(arguments);
    NoisyBench bench = new NoisyBench(list.contains("--quick"));
    try (DevCluster cluster = DevCluster.start("noisy-tenant", DevCluster.Options.DEFAULT)) {
      bench.run(cluster);
    }
    if (list.contains("--write")) {
      bench.table.write();
    }
  }

  private void run(DevCluster cluster) throws IOException, InterruptedException {
    TenantLoad quiet = TenantLoad.ofDefault(cluster);
    TenantLoad noisy =
        TenantLoad.create(cluster, "noisy", "{\"requests_per_second\":" + QUOTA + "}");
    TenantLoad slow = TenantLoad.create(cluster, "slow", "{}");
    storeLarge(cluster, slow);
    Duration slice = Duration.ofSeconds(isQuick ? 4 : 10);
    Duration warmUp = Duration.ofSeconds(isQuick ? 10 : 60);
    var unusedFilling =
        quiet.run(cluster.url(), LoadPlans.filling(TenantLoad.PUTS_AND_GETS, QUIET_CONNECTIONS));
    var unusedWarmUp =
        quiet.run(
            cluster.url(),
            LoadPlans.atRate(2_000, TenantLoad.PUTS_AND_GETS, QUIET_CONNECTIONS, warmUp));
    Tenants tenants = new Tenants(quiet, noisy, slow);
    // What only noise and slow clients run through wants to be compiled too.
    for (int round = 0; round < (isQuick ? 1 : 3); round++) {
      round(cluster, tenants, slice);
    }
    forget();
    JvmMemory before = JvmMemory.of(cluster.gateway().pid());
    JvmMemory during = before;
    for (int round = 0; round < (isQuick ? 2 : 6); round++) {
      during = larger(during, round(cluster, tenants, slice));
    }
    report(cluster, before, during);
  }

  private record Tenants(TenantLoad quiet, TenantLoad noisy, TenantLoad slow) {}

  /** Alone, beside the others, and after them; returns the gateway's memory beside them. */
  private JvmMemory round(DevCluster cluster, Tenants tenants, Duration slice)
      throws IOException, InterruptedException {
    quiet(cluster, tenants.quiet(), slice, alone);
    JvmMemory during;
    CompletableFuture<LoadResult> meanwhile =
        tenants.quiet().start(cluster.url(), quietly(HEAD_START.plus(RECOVERY)));
    Thread.sleep(HEAD_START.toMillis());
    try (SlowClients clients = new SlowClients(cluster.url(), tenants.slow(), SLOW_CLIENTS)) {
      LoadPlan much = LoadPlans.atRate(QUOTA * TIMES, TenantLoad.PUTS, 64, RECOVERY.plus(slice));
      CompletableFuture<LoadResult> noise = tenants.noisy().start(cluster.url(), much);
      clients.awaitAll();
      count(meanwhile.join(), arrival);
      quiet(cluster, tenants.quiet(), slice, beside);
      count(noise.join());
      during = JvmMemory.of(cluster.gateway().pid());
    }
    Thread.sleep(RECOVERY.toMillis());
    quiet(cluster, tenants.quiet(), slice, after);
    return during;
  }

  private void forget() {
    alone.reset();
    arrival.reset();
    beside.reset();
    after.reset();
    served = 0;
    refused = 0;
    noisySeconds = 0;
  }

  private static LoadPlan quietly(Duration length) {
    return LoadPlans.atRate(QUIET_PER_SECOND, TenantLoad.PUTS_AND_GETS, QUIET_CONNECTIONS, length);
  }

  private static void storeLarge(DevCluster cluster, TenantLoad slow) throws IOException {
    try (HttpConnection connection = new HttpConnection(cluster.url(), TIMEOUT_MS)) {
      Response stored =
          connection.send(
              "PUT",
              Targets.kv(SlowClients.LARGE_KEY),
              new byte[SlowClients.LARGE_BYTES],
              "Authorization",
              slow.authorization());
      if (stored.status() != 201) {
        throw new IOException("the large value was not stored: " + stored);
      }
    }
  }

  private static JvmMemory larger(JvmMemory one, JvmMemory other) {
    return one.heapBytes() > other.heapBytes() ? one : other;
  }

  private void quiet(DevCluster cluster, TenantLoad quiet, Duration length, Histogram latencies)
      throws IOException, InterruptedException {
    count(quiet.run(cluster.url(), quietly(length)), latencies);
  }

  private void count(LoadResult result, Histogram latencies) {
    latencies.add(result.latency());
    result.errors().forEach((code, count) -> failures.merge(code, count, Long::sum));
  }

  private void count(LoadResult noise) {
    served += noise.operations();
    refused += noise.failed();
    noisySeconds += noise.nanos() / 1e9;
  }

  private void report(DevCluster cluster, JvmMemory before, JvmMemory during) {
    table.add("none", latencies(alone), "", "gateway: " + before.text());
    table.add("come, all at once: the first 5 seconds", latencies(arrival), "", "");
    table.add(
        "a tenant at 20 × its quota of %s requests/s, and 1,000 slow clients".formatted(QUOTA),
        latencies(beside),
        String.format(
            Locale.ROOT,
            "%,.0f/s served, %,.0f/s refused",
            served / noisySeconds,
            refused / noisySeconds),
        "gateway: " + during.text());
    table.add("gone for 5 seconds", latencies(after), "", "");
    double ratio = p99(beside) / p99(alone);
    double afterwards = p99(after) / p99(alone);
    long growth = during.heapBytes() - before.heapBytes();
    boolean isWhole = cluster.processes().stream().allMatch(ServerProcess::isAlive);
    boolean isMet =
        ratio <= MOST_RATIO
            && afterwards <= MOST_RATIO
            && growth <= MOST_HEAP_GROWTH
            && failures.isEmpty()
            && isWhole;
    table.add(
        "**with by without**",
        String.format(
            Locale.ROOT,
            "p99 %.2f ×, then %.2f ×; %s requests failed",
            ratio,
            afterwards,
            failures.isEmpty() ? "no" : failures),
        "",
        "%s MB of heap more; p99 ≤ 2 ×, ≤ 192 MB, none failed: %s"
            .formatted(growth >> 20, isMet ? "met" : "not met"));
  }

  private static double p99(Histogram nanos) {
    return nanos.getValueAtPercentile(99) / 1e6;
  }

  private static String latencies(Histogram nanos) {
    return String.format(
        Locale.ROOT, "p50 %.1f ms, p99 %.1f ms", nanos.getValueAtPercentile(50) / 1e6, p99(nanos));
  }
}
