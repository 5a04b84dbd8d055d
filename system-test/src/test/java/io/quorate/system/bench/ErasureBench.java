package io.quorate.system.bench;

import static io.quorate.system.harness.ResultTable.cell;

import io.quorate.cli.bench.load.LoadResult;
import io.quorate.cli.bench.workload.Distribution;
import io.quorate.cli.bench.workload.KeySpace;
import io.quorate.cli.bench.workload.Mix;
import io.quorate.cli.bench.workload.Workload;
import io.quorate.system.bench.large.Dataset;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.ResultTable;
import io.quorate.system.workload.LoadPlans;
import io.quorate.system.workload.LoadSpec;
import io.quorate.system.workload.TenantLoad;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.UUID;
import org.HdrHistogram.Histogram;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/**
 * Fills one group, purges a value, and writes new keys as fast as the cluster accepts them until
 * all replicas have erased it. Fails if a file still has the value, or the deadline passes.
 */
@CommandLine.Command(
    name = "erasure",
    description = "Measure the erasure of a large group beside writes at full rate (25 minutes).")
final class ErasureBench extends Benchmark {
  private static final int VALUE_BYTES = 1 << 10;
  private static final int CONNECTIONS = 64;
  private static final Duration SLICE = Duration.ofSeconds(5);

  /** Each node has the data twice in its store, and up to four times in snapshots and the log. */
  private static final int COPIES = 6;

  @Option(
      names = "--megabytes",
      paramLabel = "N",
      description = "Data to store (${DEFAULT-VALUE}).")
  int megabytes = 2_048;

  @Option(
      names = "--deadline-minutes",
      paramLabel = "N",
      description =
          "The nodes' erasure.deadline_ms, in whose first quarter the data must be loaded"
              + " (${DEFAULT-VALUE}).")
  int deadlineMinutes = 32;

  @Option(names = "--nodes", paramLabel = "N", description = "Storage nodes (${DEFAULT-VALUE}).")
  int nodes = 3;

  /** The writes, by the middle of their slice. */
  private final NavigableMap<Instant, LoadResult> slices = new TreeMap<>();

  @Override
  Requirements requirements() {
    return Requirements.ofClusters(1).plusDisk((megabytes * COPIES * nodes) >> 10);
  }

  @Override
  void measure() throws Exception {
    Duration deadline = Duration.ofMinutes(deadlineMinutes);
    Map<String, String> settings =
        Map.of(
            "QUORATE_ERASURE_DEADLINE_MS",
            Long.toString(deadline.toMillis()),
            // The autopilot would move half of the data to a new group.
            "QUORATE_AUTOPILOT_BALANCE_AFTER_MS",
            "1d");
    try (DevCluster cluster =
        DevCluster.start("erasure", new DevCluster.Options(nodes, 1, settings, false))) {
      try {
        measure(cluster, deadline);
      } finally {
        cluster.discard();
      }
    }
  }

  private void measure(DevCluster cluster, Duration deadline) throws Exception {
    // The group collects purges for a quarter of the deadline, which the load can use.
    String secret = UUID.randomUUID().toString();
    cli(cluster, "kv", "put", "secret", secret);
    cli(cluster, "kv", "put", "secret", "harmless");
    if (filesWith(cluster, secret).isEmpty()) {
      throw new AssertionError("the search does not find the value before its purge");
    }
    cli(cluster, "kv", "purge", "secret", "--yes");
    Instant purged = Instant.now();
    load(cluster);
    if (ErasurePasses.haveBegun(cluster)) {
      throw new IOException("the erasure began during the load; raise --deadline-minutes");
    }
    Instant writesBegin = purged.plus(deadline.dividedBy(4)).minusSeconds(90);
    Thread.sleep(Math.max(0, Duration.between(Instant.now(), writesBegin).toMillis()));
    while (ErasurePasses.ended(cluster).size() < cluster.nodeIds().size()) {
      if (Instant.now().isAfter(purged.plus(deadline))) {
        throw new AssertionError("by the deadline, only these: " + ErasurePasses.ended(cluster));
      }
      write(cluster);
    }
    print(table(ErasurePasses.ended(cluster), cluster.admin().group("g1").leader()));
    if (cluster.admin().dataGroups().size() != 1) {
      throw new AssertionError("a part of the data was moved to another group");
    }
    var _ = cluster.awaitAgreement();
    var _ = cluster.stop().orFail();
    List<String> left = filesWith(cluster, secret);
    if (!left.isEmpty()) {
      throw new AssertionError("the purged value is still in " + left);
    }
    System.out.println("The replicas agree, and no file has the purged value.");
  }

  private void load(DevCluster cluster) throws IOException, InterruptedException {
    Path file = cluster.data().resolve("records.ndjson");
    new Dataset(megabytes * ((1 << 20) / VALUE_BYTES), VALUE_BYTES, true).write(file);
    long millis = cli(cluster, "kv", "import", file.toString()).millis();
    Files.delete(file);
    System.out.println(cell("loaded %,d MiB in %.0f s", megabytes, millis / 1e3));
  }

  private static Command.Ended cli(DevCluster cluster, String... arguments)
      throws IOException, InterruptedException {
    Cli cli = new Cli(cluster, cluster.signIn("default"));
    return cli.run(Duration.ofHours(1), arguments).orFail();
  }

  /** Random keys of so many that nearly all are new. They precede the loaded keys in each shard. */
  private void write(DevCluster cluster) throws IOException, InterruptedException {
    Workload puts =
        new Workload(
            Mix.PUTS,
            Distribution.UNIFORM,
            KeySpace.MAX_KEYS,
            new KeySpace("bench/", 0),
            LoadSpec.VALUE_BYTES,
            slices.size());
    Instant middle = Instant.now().plus(SLICE.dividedBy(2));
    slices.put(
        middle,
        TenantLoad.ofDefault(cluster)
            .run(cluster.url(), LoadPlans.closed(puts, CONNECTIONS, SLICE)));
  }

  private ResultTable table(List<ErasurePasses.Pass> passes, String leader) {
    ResultTable table =
        new ResultTable(
            "Phase", "From, s", "To, s", "Puts", "Puts/s", "Put p50 / p99, ms", "Failed");
    Instant first = passes.get(0).begin();
    addRow(table, "Before the erasure", first, first.minusSeconds(30), first);
    for (ErasurePasses.Pass pass : passes) {
      String role = pass.nodeId().equals(leader) ? "leader" : "follower";
      addRow(table, "Erasure on " + pass.nodeId() + ", " + role, first, pass.begin(), pass.end());
    }
    return table;
  }

  private void addRow(ResultTable table, String phase, Instant zero, Instant from, Instant to) {
    Collection<LoadResult> writes = slices.subMap(from, to).values();
    Histogram nanos = new Histogram(3);
    writes.forEach(slice -> nanos.add(slice.latency()));
    long puts = writes.stream().mapToLong(LoadResult::operations).sum();
    table.add(
        phase,
        cell("%.0f", Duration.between(zero, from).toMillis() / 1e3),
        cell("%.0f", Duration.between(zero, to).toMillis() / 1e3),
        cell("%,d", puts),
        cell("%,.0f", puts * 1e9 / writes.stream().mapToLong(LoadResult::nanos).sum()),
        Figures.latency(nanos),
        cell("%,d", writes.stream().mapToLong(LoadResult::failed).sum()));
  }

  private static List<String> filesWith(DevCluster cluster, String text)
      throws IOException, InterruptedException {
    List<String> grep = List.of("grep", "-rlF", text, cluster.data().toString());
    Command.Ended search = Command.run(grep, Map.of("LC_ALL", "C"), Duration.ofHours(1));
    return search.exitCode() == 1 ? List.of() : search.orFail().out().lines().toList();
  }
}
