package io.quorate.system.fault.retries;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.system.bench.JvmMemory;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.http.HttpConnection;
import io.quorate.system.harness.http.Json;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;

/**
 * The most that any node of a cluster holds.
 *
 * @param heapBytes after a full collection
 */
record NodeMemory(long requestIds, long indexBytes, long heapBytes, long residentBytes) {
  static NodeMemory of(DevCluster cluster) throws IOException, InterruptedException {
    NodeMemory most = new NodeMemory(0, 0, 0, 0);
    JsonNode running = Json.parse(Files.readString(cluster.data().resolve("cluster.json")));
    for (JsonNode node : running.required("nodes")) {
      String metrics = scrape(URI.create("http://" + node.required("metrics").asText()));
      JvmMemory jvm = JvmMemory.of(cluster.node(node.required("id").asText()).pid());
      most =
          new NodeMemory(
              Math.max(most.requestIds, sum(metrics, "quorate_group_request_ids")),
              Math.max(most.indexBytes, sum(metrics, "quorate_group_request_index_bytes")),
              Math.max(most.heapBytes, jvm.heapBytes()),
              Math.max(most.residentBytes, jvm.residentBytes()));
    }
    return most;
  }

  private static String scrape(URI address) throws IOException {
    try (HttpConnection connection = new HttpConnection(address, DroppingProxy.TIMEOUT_MS)) {
      return connection.send("GET", "/metrics", new byte[0]).expect(200).text();
    }
  }

  private static long sum(String metrics, String name) {
    return metrics
        .lines()
        .filter(line -> line.startsWith(name + "{"))
        .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
        .sum();
  }
}
