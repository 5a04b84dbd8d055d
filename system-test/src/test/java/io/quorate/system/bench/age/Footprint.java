package io.quorate.system.bench.age;

import io.quorate.system.bench.JvmMemory;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.ServerProcess;
import io.quorate.system.harness.http.HttpConnection;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ObjDoubleConsumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What a system's servers hold.
 *
 * @param metrics the addresses at which they serve their metrics
 * @param jvms those of the processes that have a Java heap, by their names in the results
 */
record Footprint(Collection<Long> pids, Path data, List<URI> metrics, Map<String, Long> jvms) {
  private static final Pattern METRICS = Pattern.compile("metrics_listen: \"?([0-9.:]+)");
  private static final double MIB = 1 << 20;

  static Footprint of(DevCluster cluster) throws IOException {
    List<URI> metrics = new ArrayList<>();
    for (ServerProcess process : cluster.processes()) {
      String config = Files.readString(cluster.data().resolve(process.id()).resolve("config.yaml"));
      metrics.add(
          URI.create(
              "http://" + METRICS.matcher(config).results().findFirst().orElseThrow().group(1)));
    }
    Map<String, Long> jvms =
        new TreeMap<>(Map.of("Node", cluster.node("n1").pid(), "Gateway", cluster.gateway().pid()));
    return new Footprint(jvms.values(), cluster.data().resolve("n1"), metrics, jvms);
  }

  /** The sizes that rise and fall with snapshots, and so are sampled often. */
  void sampleFiles(ObjDoubleConsumer<String> sizes) throws IOException, InterruptedException {
    // Many files are sparse, and Java can't read their allocated size.
    List<String> find = List.of("find", data.toString(), "-type", "f", "-printf", "%k\\n");
    Command.Ended listed =
        Await.until(
            "a listing during which no file is deleted",
            () -> Command.run(find, Map.of(), Await.PATIENCE),
            ended -> ended.exitCode() == 0);
    LongSummaryStatistics files =
        listed.out().lines().mapToLong(Long::parseLong).summaryStatistics();
    sizes.accept("Disk, MiB", files.getSum() / 1024.0);
    sizes.accept("Files", (double) files.getCount());
    sizes.accept("Open files", count("fd"));
    sizes.accept("Mappings", count("maps"));
    sizes.accept("Threads", count("task"));
  }

  /** The sizes whose measurement disturbs the servers. */
  void sampleMemory(ObjDoubleConsumer<String> sizes) throws IOException, InterruptedException {
    double series = 0;
    for (URI url : metrics) {
      try (HttpConnection connection = new HttpConnection(url, 60_000)) {
        series +=
            (double)
                connection
                    .send("GET", "/metrics", new byte[0])
                    .expect(200)
                    .text()
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .count();
      }
    }
    sizes.accept("Metric series", series);
    for (Map.Entry<String, Long> jvm : jvms.entrySet()) {
      sizes.accept(jvm.getKey() + "'s heap, MiB", JvmMemory.of(jvm.getValue()).heapBytes() / MIB);
    }
  }

  /** Counts the entries of a directory, or the lines of a file, of each process in /proc. */
  private double count(String name) throws IOException {
    long count = 0;
    for (long pid : pids) {
      Path path = Path.of("/proc/" + pid, name);
      try (Stream<?> entries = Files.isDirectory(path) ? Files.list(path) : Files.lines(path)) {
        count += entries.count();
      }
    }
    return (double) count;
  }
}
