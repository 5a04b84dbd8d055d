package io.quorate.system.acceptance.start;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.KvApi;
import io.quorate.system.harness.http.HttpConnection;
import io.quorate.system.harness.http.Json;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A copy of a cluster's directory is a cluster of its own, on other ports than the original's. */
@SlowTest
@Tag(Suite.START)
final class CopiedClusterIT {
  private static final DevCluster.Options ONE_NODE =
      new DevCluster.Options(1, 1, Map.of(), false).forBusyMachine();

  @Test
  void aCopyServesBesideItsOriginalAndDoesNotWriteToIt() throws Exception {
    try (DevCluster original = DevCluster.start("original", ONE_NODE)) {
      put(original, "both");
      original.killAll();
      DevCluster.Preparation copying =
          data -> {
            List<String> command = List.of("cp", "-a", original.data().toString(), data.toString());
            var _ = Command.run(command, Map.of(), Await.PATIENCE).orFail();
            original.startAgain();
          };
      try (DevCluster copy = DevCluster.start("copy", ONE_NODE, copying)) {
        // The node was killed, so it has replayed its log.
        assertThat(onMetricsPort(copy, "/nodes/0", "/readyz?verbose"))
            .containsPattern("applied ([1-9]\\d*) of \\1 log entries");
        assertThat(Json.parse(onMetricsPort(copy, "/gateway", "/health")).has("state")).isTrue();
        assertThat(copy.address("n1")).isNotEqualTo(original.address("n1"));
        put(copy, "copy");
        put(original, "original");

        assertThat(keys(copy)).containsOnlyKeys("k/both", "k/copy");
        assertThat(keys(original)).containsOnlyKeys("k/both", "k/original");
      }
    }
  }

  /** Sends a GET without a token; {@code process} is a JSON pointer into {@code cluster.json}. */
  private static String onMetricsPort(DevCluster cluster, String process, String target)
      throws IOException {
    JsonNode running = Json.parse(Files.readString(cluster.data().resolve("cluster.json")));
    URI metrics = URI.create("http://" + running.at(process + "/metrics").asText());
    try (HttpConnection connection = new HttpConnection(metrics, 60_000)) {
      return connection.send("GET", target, new byte[0]).text();
    }
  }

  private static void put(DevCluster cluster, String key) throws IOException {
    try (KvApi kv = new KvApi(cluster)) {
      kv.put("k/" + key, "");
    }
  }

  private static Map<String, String> keys(DevCluster cluster) throws IOException {
    try (KvApi kv = new KvApi(cluster)) {
      return kv.scan("k/");
    }
  }
}
