package io.quorate.system.bench;

import io.quorate.system.harness.AdminApi;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.ServerProcess;
import io.quorate.system.harness.http.Response;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.HdrHistogram.Histogram;

/**
 * What writers notice while a node restarts, and in its first seconds. Started by {@code
 * system-test/restart}. The node has a core of its own, as it would have a machine, so that what is
 * measured is not the start of a JVM beside the others.
 */
public final class RestartBench {
  private static final int WRITES_PER_SECOND = 500;

  /** Alike, since each run begins with new connections. */
  private static final Duration RUN = Duration.ofSeconds(10);

  private static final int STEADY_RUNS = 3;
  private static final double MOST_RATIO = 3;

  private static final String ITS_CORE = "1";
  private static final String CORE_OF_OTHERS = "0";

  private RestartBench() {}

  /**
   * Measures.
   *
   * @param arguments {@code --write} to update the document
   */
  public static void main(String[] arguments) throws Exception {
    DevCluster.Options options = new DevCluster.Options(3, 4, Map.of(), false);
    try (DevCluster cluster = DevCluster.start("restart", options)) {
      DocumentTable table = run(cluster);
      if (Arrays.asList(arguments).contains("--write")) {
        table.write();
      }
    }
  }

  private static DocumentTable run(DevCluster cluster) throws Exception {
    DocumentTable table = new DocumentTable("restart", "The node", "Writes", "");
    for (ServerProcess other : List.of(cluster.node("n1"), cluster.node("n3"), cluster.gateway())) {
      pin(other.pid(), CORE_OF_OTHERS);
    }
    pin(ProcessHandle.current().pid(), CORE_OF_OTHERS);
    pin(cluster.node("n2").pid(), ITS_CORE);
    followOnly(cluster);
    BackgroundWrites writes = new BackgroundWrites(cluster, WRITES_PER_SECOND);
    writes.warmUp();
    Histogram steady = new Histogram(3);
    for (int i = 0; i < STEADY_RUNS; i++) {
      steady.add(writes.run(RUN));
    }
    table.add("serves", BackgroundWrites.latencies(steady), "");
    long start = System.nanoTime();
    cluster.node("n2").terminate();
    cluster.node("n2").restart();
    pin(cluster.node("n2").pid(), ITS_CORE);
    Histogram starting = new Histogram(3);
    do {
      starting.add(writes.run(Duration.ofSeconds(2)));
    } while (!isUp(cluster));
    table.add(
        "stops and starts",
        BackgroundWrites.latencies(starting),
        String.format(Locale.ROOT, "%.0f s", (System.nanoTime() - start) / 1e9));
    Histogram first = writes.run(RUN);
    double ratio = BackgroundWrites.p99(first) / BackgroundWrites.p99(steady);
    table.add(
        "serves again: the first 10 seconds",
        BackgroundWrites.latencies(first),
        String.format(
            Locale.ROOT,
            "p99 %.2f ×, at most %.0f ×: %s; failed writes, without retries: %s",
            ratio,
            MOST_RATIO,
            ratio <= MOST_RATIO ? "met" : "not met",
            writes.errors()));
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
    var unused =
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
