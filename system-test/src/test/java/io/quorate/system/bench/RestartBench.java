package io.quorate.system.bench;

import static io.quorate.system.harness.ResultTable.cell;

import io.quorate.system.harness.AdminApi;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.ResultTable;
import io.quorate.system.harness.ServerProcess;
import io.quorate.system.harness.http.Response;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;

/**
 * Restarts a node beside writes. The node has a core of its own, as it would have a machine, so
 * that the start of its JVM does not slow the others.
 */
@CommandLine.Command(
    name = "restart",
    description = "Measure the restart of a node, and its effect on writes (5 minutes).")
final class RestartBench extends Benchmark {
  private static final int WRITES_PER_SECOND = 500;

  private static final String ITS_CORE = "1";
  private static final String CORE_OF_OTHERS = "0";

  @Mixin final MeasuringLoop loop = new MeasuringLoop();

  @Override
  void measure() throws Exception {
    DevCluster.Options options = new DevCluster.Options(3, 4, Map.of(), false);
    try (DevCluster cluster = DevCluster.start("restart", options)) {
      cluster.admin().disableAutopilot();
      print(run(cluster));
    }
  }

  private ResultTable run(DevCluster cluster) throws Exception {
    for (ServerProcess other : List.of(cluster.node("n1"), cluster.node("n3"), cluster.gateway())) {
      pin(other.pid(), CORE_OF_OTHERS);
    }
    pin(ProcessHandle.current().pid(), CORE_OF_OTHERS);
    pin(cluster.node("n2").pid(), ITS_CORE);
    followOnly(cluster);
    BackgroundWrites writes = new BackgroundWrites(cluster, WRITES_PER_SECOND);
    writes.warmUp(loop);
    // The compared runs have one length, since each begins with new connections.
    Duration length = loop.plan().length();
    Histogram steady = new Histogram(3);
    for (int i = 0; i < loop.plan().turns(); i++) {
      steady.add(writes.run(length));
    }
    long start = System.nanoTime();
    cluster.node("n2").terminate();
    cluster.node("n2").restart();
    pin(cluster.node("n2").pid(), ITS_CORE);
    Histogram starting = new Histogram(3);
    do {
      starting.add(writes.run(Duration.ofSeconds(2)));
    } while (!isUp(cluster));
    double seconds = (System.nanoTime() - start) / 1e9;
    Histogram first = writes.run(length);

    ResultTable table = writes.table();
    table.add("Writes alone", "", Figures.latency(steady));
    table.add(
        "While the node stops and starts", cell("%.0f s", seconds), Figures.latency(starting));
    table.add(
        "First " + length.toSeconds() + " seconds after its start", "", Figures.latency(first));
    return table;
  }

  /**
   * A restarted node follows for minutes before it leads again, and on two cores the others notice
   * the work that they do for it: so it leads nothing before either.
   */
  private static void followOnly(DevCluster cluster) throws Exception {
    Response maintenance =
        cluster.admin().send("PATCH", "/admin/v1/nodes/n2", "{\"maintenance\":true}");
    if (maintenance.status() != 200) {
      throw new IOException(maintenance.text());
    }
    var _ =
        Await.until(
            "n2 leads nothing",
            Await.PATIENCE,
            () ->
                cluster.admin().groups().stream()
                    .map(AdminApi.Group::leader)
                    .filter("n2"::equals)
                    .findAny());
  }

  private static void pin(long pid, String core) throws IOException, InterruptedException {
    Command.run(
            List.of("taskset", "--all-tasks", "--cpu-list", "--pid", core, Long.toString(pid)),
            Map.of(),
            Duration.ofSeconds(10))
        .orFail();
  }

  private static boolean isUp(DevCluster cluster) throws IOException {
    return cluster.admin().groups().stream()
        .allMatch(group -> group.member("n2").state().equals("up"));
  }
}
