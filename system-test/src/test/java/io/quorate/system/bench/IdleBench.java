package io.quorate.system.bench;

import static io.quorate.system.harness.ResultTable.cell;

import io.quorate.cli.dev.DevCommand;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.OlderBuild;
import io.quorate.system.harness.ResultTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * What the servers of this build, of another commit and of etcd use while they get no requests. The
 * three clusters run side by side, and each is measured in the fourth minute after its own start.
 * Each build is started by its own launcher, with that launcher's JVM options.
 */
@CommandLine.Command(
    name = "idle",
    description =
        "Compare the CPU time and memory of an idle cluster with a commit's and etcd's (6 minutes).")
final class IdleBench extends Benchmark {
  /** A minute after their start, more than half of what idle servers do is compiling. */
  private static final Duration SETTLING = Duration.ofMinutes(3);

  private static final Duration WINDOW = Duration.ofMinutes(1);

  @Option(names = "--groups", paramLabel = "N", description = "Groups (${DEFAULT-VALUE}).")
  int groups = DevCommand.defaultGroups(Runtime.getRuntime().availableProcessors());

  @Parameters(
      arity = "0..1",
      paramLabel = "COMMIT",
      description = "The commit to compare with (${DEFAULT-VALUE}, the last release).")
  String commit = OlderBuild.LAST_RELEASE;

  /** The sums over a cluster's processes. */
  private record IdleUsage(double cpuMsPerSecond, double residentMib) {
    void addTo(ResultTable table, String name) {
      table.add(name, cell("%.1f", cpuMsPerSecond), cell("%.0f", residentMib));
    }

    void addRatios(ResultTable table, String otherName, IdleUsage other) {
      table.add(
          "This build / " + otherName,
          cell("%.2f ×", cpuMsPerSecond / other.cpuMsPerSecond),
          cell("%.2f ×", residentMib / other.residentMib));
    }
  }

  @Override
  Requirements requirements() {
    return Requirements.ofClusters(2);
  }

  @Override
  void measure() throws IOException, InterruptedException, ExecutionException {
    String etcdName = EtcdSide.version();
    String olderJars = OlderBuild.jars(commit);
    Path archives = Path.of(olderJars).resolveSibling("classes");
    if (Files.exists(archives)) {
      throw new IllegalArgumentException(
          "both builds must run without class archives; delete " + archives);
    }
    ExecutorService meters = Executors.newCachedThreadPool();
    try (Side then = start("idle-then", Map.of("QUORATE_LIB", olderJars))) {
      Future<IdleUsage> ofThen = meters.submit(() -> fourthMinute(then));
      try (Side now = start("idle-now", Map.of())) {
        Future<IdleUsage> ofNow = meters.submit(() -> fourthMinute(now));
        try (Side etcd = new EtcdSide("idle-etcd")) {
          IdleUsage ofEtcd = fourthMinute(etcd);
          report(ofNow.get(), ofThen.get(), etcdName, ofEtcd);
        }
      }
    } finally {
      meters.shutdownNow();
    }
  }

  private Side start(String name, Map<String, String> environment)
      throws IOException, InterruptedException {
    DevCluster cluster = DevCluster.start(name, new DevCluster.Options(groups, environment));
    // A gateway opens its data streams at the first request, and keeps them.
    try (var client = cluster.client("default")) {
      var _ = client.kv().put("key", new byte[1]);
    }
    return new QuorateSide(cluster);
  }

  private static IdleUsage fourthMinute(Side side) throws IOException, InterruptedException {
    Thread.sleep(SETTLING.toMillis());
    CpuMeter meter = new CpuMeter(side.pids());
    Thread.sleep(WINDOW.toMillis());
    double micros = meter.usedMicros().values().stream().mapToLong(Long::longValue).sum();
    return new IdleUsage(micros / WINDOW.toMillis(), side.residentMib());
  }

  private void report(IdleUsage now, IdleUsage then, String etcdName, IdleUsage etcd) {
    ResultTable table = new ResultTable("Cluster", "CPU, ms a second", "Resident memory, MiB");
    now.addTo(table, "This build");
    then.addTo(table, commit);
    etcd.addTo(table, etcdName);
    now.addRatios(table, commit, then);
    now.addRatios(table, etcdName, etcd);
    print(table);
  }
}
