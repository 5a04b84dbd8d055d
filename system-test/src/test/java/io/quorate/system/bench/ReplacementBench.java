package io.quorate.system.bench;

import io.quorate.cli.bench.workload.Mix;
import io.quorate.cli.bench.workload.Workload;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.workload.LoadPlans;
import io.quorate.system.workload.LoadSpec;
import io.quorate.system.workload.TenantLoad;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.HdrHistogram.Histogram;

/**
 * How long it takes to replace a node with a gigabyte in 16 groups, and what writers notice.
 * Started by {@code system-test/replacement}.
 */
public final class ReplacementBench {
  private static final int GROUPS = 16;
  private static final int LARGE_BYTES = 64 << 10;
  private static final int WRITES_PER_SECOND = 100;
  private static final double MOST_RATIO = 2;

  private final DevCluster cluster;
  private final BackgroundWrites writes;

  private ReplacementBench(DevCluster cluster) {
    this.cluster = cluster;
    this.writes = new BackgroundWrites(cluster, WRITES_PER_SECOND);
  }

  /**
   * Measures.
   *
   * @param arguments {@code --megabytes} (1,000 unless given), {@code --write} to update the
   *     document
   */
  public static void main(String[] arguments) throws Exception {
    List<String> list = Arrays.asList(arguments);
    int given = list.indexOf("--megabytes");
    long megabytes = given < 0 ? 1_000 : Long.parseLong(list.get(given + 1));
    DevCluster.Options options = new DevCluster.Options(3, GROUPS, Map.of(), false);
    try (DataInMemory memory = new DataInMemory();
        DevCluster cluster = DevCluster.start("replacement", options)) {
      DocumentTable table = new ReplacementBench(cluster).run(megabytes);
      table.condition(memory.condition());
      if (list.contains("--write")) {
        table.write();
      }
    }
  }

  private DocumentTable run(long megabytes) throws Exception {
    DocumentTable table = new DocumentTable("replacement", "The cluster", "Writes", "");
    Workload large = LoadSpec.workload(Mix.PUTS, (megabytes << 20) / LARGE_BYTES, LARGE_BYTES);
    var unusedFilling =
        TenantLoad.ofDefault(cluster).run(cluster.url(), LoadPlans.filling(large, 4));
    cluster.grow(4);
    // It has cores of its own elsewhere; here it gets what the others leave. Linux shares the CPU
    // among sessions first, and each server has one.
    String newNode = Long.toString(cluster.node("n4").pid());
    Files.writeString(Path.of("/proc", newNode, "autogroup"), "19");
    writes.warmUp();
    Histogram before = writes.run(Duration.ofSeconds(30));
    table.add("serves", BackgroundWrites.latencies(before), "");

    BackgroundWrites.Run run = writes.during("/admin/v1/nodes/n3:drain", "{\"with\":\"n4\"}");
    table.add(
        "replaces a node",
        BackgroundWrites.latencies(run.nanos()),
        String.format(
            Locale.ROOT,
            "%.0f s for %,d MB in %s groups: %.0f MB/s; failed writes, without retries: %s",
            run.seconds(),
            megabytes,
            GROUPS,
            megabytes / run.seconds(),
            writes.errors()));
    double ratio = BackgroundWrites.p99(run.nanos()) / BackgroundWrites.p99(before);
    table.add(
        "**with by without**",
        String.format(Locale.ROOT, "p99 %.2f ×", ratio),
        "p99 ≤ 2 ×: " + (ratio <= MOST_RATIO ? "met" : "not met"));
    return table;
  }
}
