package io.quorate.system.bench;

import static io.quorate.system.harness.ResultTable.cell;

import io.quorate.cli.bench.workload.Mix;
import io.quorate.cli.bench.workload.Workload;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.ResultTable;
import io.quorate.system.workload.LoadPlans;
import io.quorate.system.workload.LoadSpec;
import io.quorate.system.workload.TenantLoad;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.HdrHistogram.Histogram;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Fills three nodes, adds a fourth, and drains one of the three to it beside writes. */
@CommandLine.Command(
    name = "replacement",
    description = "Measure the replacement of a node, and its effect on writes (8 minutes).")
final class ReplacementBench extends Benchmark {
  private static final int GROUPS = 16;
  private static final int LARGE_BYTES = 64 << 10;
  private static final int WRITES_PER_SECOND = 100;

  /** Each of four nodes has the data in its stores and in its snapshots or its log. */
  private static final int COPIES = 8;

  @Mixin final MeasuringLoop loop = new MeasuringLoop();

  @Option(
      names = "--megabytes",
      paramLabel = "N",
      description = "Data to store (${DEFAULT-VALUE}).")
  long megabytes = 1_000;

  @Override
  Requirements requirements() {
    return Requirements.ofClusters(1).plusDisk((megabytes * COPIES) >> 10);
  }

  @Override
  void measure() throws Exception {
    DevCluster.Options options = new DevCluster.Options(3, GROUPS, Map.of(), false);
    try (DevCluster cluster = DevCluster.start("replacement", options)) {
      cluster.admin().disableAutopilot();
      Workload large = LoadSpec.workload(Mix.PUTS, (megabytes << 20) / LARGE_BYTES, LARGE_BYTES);
      var _ = TenantLoad.ofDefault(cluster).run(cluster.url(), LoadPlans.filling(large, 4));
      cluster.grow(4);
      // It has cores of its own elsewhere; here it gets what the others leave. Linux shares the CPU
      // among sessions first, and each server has one.
      String newNode = Long.toString(cluster.node("n4").pid());
      Files.writeString(Path.of("/proc", newNode, "autogroup"), "19");
      BackgroundWrites writes = new BackgroundWrites(cluster, WRITES_PER_SECOND);
      writes.warmUp(loop);
      Histogram before = writes.run(loop.plan().total());
      BackgroundWrites.Run run =
          loop.profile.run(
              "Copy of one megabyte",
              QuorateSide.pids(cluster),
              () -> writes.during("/admin/v1/nodes/n3:drain", "{\"with\":\"n4\"}"),
              ended -> megabytes);

      ResultTable table = writes.table();
      table.add("Writes alone", "", Figures.latency(before));
      table.add(
          "While the node is replaced",
          cell("%.0f s (%.0f MB/s)", run.seconds(), megabytes / run.seconds()),
          Figures.latency(run.nanos()));
      print(table);
    }
  }
}
