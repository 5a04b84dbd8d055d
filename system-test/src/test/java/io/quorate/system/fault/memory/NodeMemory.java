package io.quorate.system.fault.memory;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.ServerProcess;
import io.quorate.system.harness.http.HttpConnection;
import io.quorate.system.harness.http.Json;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Observes the memory of a node that runs with {@code -Xlog:gc}, through its log and metrics. */
final class NodeMemory {
  private static final Pattern FULL_COLLECTION = Pattern.compile("Pause Full .*->(\\d+)M");
  private static final int TIMEOUT_MS = 60_000;

  final ServerProcess process;
  private final URI metrics;
  private final Map<String, Long> peakBytes = new TreeMap<>();
  private long peakDirectBytes;
  private String scrape = "";

  NodeMemory(DevCluster cluster, String nodeId) throws IOException {
    this.process = cluster.node(nodeId);
    String address = "";
    JsonNode layout = Json.parse(Files.readString(cluster.data().resolve("cluster.json")));
    for (JsonNode node : layout.required("nodes")) {
      if (node.required("id").asText().equals(nodeId)) {
        address = node.required("metrics").asText();
      }
    }
    this.metrics = URI.create(address.startsWith("http") ? address : "http://" + address);
  }

  /** Fetches the node's metrics, for {@link #values}. */
  void sample() throws IOException {
    try (HttpConnection connection = new HttpConnection(metrics, TIMEOUT_MS)) {
      scrape = connection.send("GET", "/metrics", new byte[0]).expect(200).text();
    }
    values("quorate_memory_used_bytes")
        .forEach((use, bytes) -> peakBytes.merge(use, bytes, Math::max));
    long direct = values("jvm_buffer_memory_used_bytes").getOrDefault("direct", 0L);
    peakDirectBytes = Math.max(peakDirectBytes, direct);
  }

  /** The last sample of a metric, by the value of its one label. */
  Map<String, Long> values(String metric) {
    Map<String, Long> values = new TreeMap<>();
    Pattern.compile("(?m)^" + metric + "\\{\\w+=\"([^\"]*)\",?} (\\S+)$")
        .matcher(scrape)
        .results()
        .forEach(line -> values.put(line.group(1), (long) Double.parseDouble(line.group(2))));
    return values;
  }

  /** Forces a full collection, which shows how much of the heap is live. */
  void collect() throws IOException, InterruptedException {
    String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    Command.run(List.of(jcmd, Long.toString(process.pid()), "GC.run"), Map.of(), Await.PATIENCE)
        .orFail();
  }

  String log() throws IOException {
    return Files.readString(process.log());
  }

  /** The most heap that any full collection has left, in MiB. */
  int peakHeapMib() throws IOException {
    return FULL_COLLECTION
        .matcher(log())
        .results()
        .mapToInt(line -> Integer.parseInt(line.group(1)))
        .max()
        .orElseThrow();
  }

  String summary() throws IOException {
    Map<String, Long> peakMib = new TreeMap<>(peakBytes);
    peakMib.replaceAll((use, bytes) -> bytes >> 20);
    return ("%s: peak heap after %s full collections %s MiB, peak direct memory %s MiB%n"
            + "  sampled peak of the budget in MiB %s%n  rejections %s")
        .formatted(
            process.id(),
            FULL_COLLECTION.matcher(log()).results().count(),
            peakHeapMib(),
            peakDirectBytes >> 20,
            peakMib,
            values("quorate_memory_rejections_total"));
  }
}
