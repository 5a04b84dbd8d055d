package io.quorate.system.bench;

import static io.quorate.system.harness.ResultTable.cell;

import io.quorate.cli.bench.load.LoadPlan;
import io.quorate.cli.bench.load.LoadResult;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.ResultTable;
import io.quorate.system.harness.ServerProcess;
import io.quorate.system.harness.http.HttpConnection;
import io.quorate.system.harness.http.Response;
import io.quorate.system.harness.http.Targets;
import io.quorate.system.workload.LoadPlans;
import io.quorate.system.workload.SlowClients;
import io.quorate.system.workload.TenantLoad;
import java.io.IOException;
import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.HdrHistogram.Histogram;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;

/**
 * Measures a quiet tenant's latency alone, and beside a tenant that sends twenty times its rate
 * limit and a thousand slow clients. The phases alternate on one cluster.
 */
@CommandLine.Command(
    name = "noisy",
    description = "Measure the effect of a noisy tenant and of slow clients on others (8 minutes).")
final class NoisyBench extends Benchmark {
  private static final int QUOTA = 500;
  private static final int TIMES = 20;
  private static final int SLOW_CLIENTS = 1_000;
  private static final int QUIET_PER_SECOND = 300;
  private static final int QUIET_CONNECTIONS = 8;
  private static final int TIMEOUT_MS = 10_000;

  /** What is promised to pass until nobody notices a change any more. */
  private static final Duration RECOVERY = Duration.ofSeconds(5);

  /** In which the quiet tenant has its connections before the others come. */
  private static final Duration HEAD_START = Duration.ofSeconds(1);

  @Mixin final MeasuringLoop loop = new MeasuringLoop();

  private final Histogram alone = new Histogram(3);
  private final Histogram arrival = new Histogram(3);
  private final Histogram beside = new Histogram(3);
  private final Histogram after = new Histogram(3);
  private long served;
  private long refused;
  private double noisySeconds;

  /** Of the quiet tenant, by code. */
  private final SortedMap<String, Long> failures = new TreeMap<>();

  @Override
  void measure() throws IOException, InterruptedException {
    try (DevCluster cluster = DevCluster.start("noisy-tenant", DevCluster.Options.DEFAULT)) {
      cluster.admin().disableAutopilot();
      run(cluster);
    }
  }

  private void run(DevCluster cluster) throws IOException, InterruptedException {
    TenantLoad quiet = TenantLoad.ofDefault(cluster);
    TenantLoad noisy =
        TenantLoad.create(cluster, "noisy", "{\"requests_per_second\":" + QUOTA + "}");
    TenantLoad slow = TenantLoad.create(cluster, "slow", "{}");
    storeLarge(cluster, slow);
    Duration slice = loop.plan().length();
    var _ =
        quiet.run(cluster.url(), LoadPlans.filling(TenantLoad.PUTS_AND_GETS, QUIET_CONNECTIONS));
    boolean isWarm =
        loop.warmUp(
            "The quiet tenant",
            Subject.of(
                cluster,
                length ->
                    quiet.run(
                        cluster.url(),
                        LoadPlans.atRate(
                            2_000, TenantLoad.PUTS_AND_GETS, QUIET_CONNECTIONS, length))));
    Tenants tenants = new Tenants(quiet, noisy, slow);
    // What only noise and slow clients run through wants to be compiled too.
    for (int round = 0; round < loop.plan().turns(); round++) {
      round(cluster, tenants, slice);
    }
    forget();
    long heapBefore = JvmMemory.of(cluster.gateway().pid()).heapBytes();
    long mostHeap = heapBefore;
    for (int round = 0; round < 2 * loop.plan().turns(); round++) {
      mostHeap = Math.max(mostHeap, round(cluster, tenants, slice).heapBytes());
    }
    if (!cluster.processes().stream().allMatch(ServerProcess::isAlive)) {
      throw new AssertionError("a server has exited");
    }
    ResultTable table = table(mostHeap - heapBefore);
    if (!isWarm) {
      table.note(WarmUp.UNFINISHED);
    }
    print(table);
  }

  private record Tenants(TenantLoad quiet, TenantLoad noisy, TenantLoad slow) {}

  /** Alone, beside the others, and after them; returns the gateway's memory beside them. */
  private JvmMemory round(DevCluster cluster, Tenants tenants, Duration slice)
      throws IOException, InterruptedException {
    System.out.println("a round: the quiet tenant alone, beside the others, and after them");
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

  private ResultTable table(long heapGrowth) {
    ResultTable table = new ResultTable("Phase", "Quiet tenant's p50 / p99, ms");
    table.note(
        cell(
            "The gateway served %,.0f requests a second of the noisy tenant and rejected %,.0f.",
            served / noisySeconds, refused / noisySeconds));
    table.note("Its heap grew by " + (heapGrowth >> 20) + " MB.");
    table.note(
        failures.isEmpty()
            ? "No request of the quiet tenant failed."
            : "Failed requests of the quiet tenant: " + failures + ".");
    table.add("Alone", Figures.latency(alone));
    table.add("First 5 seconds after the others arrive", Figures.latency(arrival));
    table.add("Beside the noisy tenant and the slow clients", Figures.latency(beside));
    table.add("5 seconds after the others have left", Figures.latency(after));
    return table;
  }
}
