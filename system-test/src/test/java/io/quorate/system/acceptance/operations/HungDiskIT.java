package io.quorate.system.acceptance.operations;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.system.fault.inject.Tracer;
import io.quorate.system.harness.AdminApi;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.KvApi;
import io.quorate.system.harness.http.HttpConnection;
import io.quorate.system.harness.http.Json;
import io.quorate.system.harness.net.FaultTools;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What an operator sees while no sync of a leader's node returns. */
@SlowTest
@Tag(Suite.RAFT)
final class HungDiskIT {
  /** More than a node has worker threads. */
  private static final int BLOCKED_REQUESTS = 24;

  @Test
  void healthMetricsAndEventsNameTheNodeAndItsDisk() throws Exception {
    FaultTools.require();
    DevCluster.Options options = new DevCluster.Options(1, Map.of()).forBusyMachine();
    try (DevCluster cluster = DevCluster.start("hung-disk", options)) {
      AdminApi admin = cluster.admin();
      admin.makeLeader("meta", "n2");
      admin.makeLeader("g1", "n1");
      admin.snapshot("g1", "n1");
      Tracer disk =
          new Tracer(cluster.node("n1").pid(), "fdatasync,fsync,msync", "delay_enter=3600s");
      try {
        try (KvApi kv = new KvApi(cluster)) {
          kv.put("key", "value");
        }
        blockWorkers(admin);

        Await.until(
            "health blames the disk alone",
            () ->
                admin.findings().stream()
                    .map(found -> found.code() + " " + found.subject() + " " + found.severity())
                    .toList(),
            List.of("slow_disk n1 error")::equals);
        assertThat(metricsOfN1(cluster))
            .containsPattern("quorate_impaired_seconds\\{resource=\"disk\"} [1-9]");
        JsonNode group = admin.get("/admin/v1/groups/g1");
        assertThat(group.required("failures_tolerated").asInt()).isZero();
        assertThat(group.required("leader_changes").findValuesAsText("reason"))
            .contains("the disk of n1 was slow");
      } finally {
        disk.detach();
      }
      Await.until("health has no finding", admin::findings, List::isEmpty);
    }
  }

  /** Each deletion of snapshots waits for a sync on a worker thread, also after its deadline. */
  private static void blockWorkers(AdminApi admin) throws InterruptedException {
    ExecutorService clients = Executors.newFixedThreadPool(BLOCKED_REQUESTS);
    Callable<?> deletion = () -> admin.send("DELETE", "/admin/v1/groups/g1/snapshots?keep=1", "");
    try {
      var _ = clients.invokeAll(Collections.nCopies(BLOCKED_REQUESTS, deletion));
    } finally {
      clients.shutdown();
    }
  }

  private static String metricsOfN1(DevCluster cluster) throws IOException {
    JsonNode processes = Json.parse(Files.readString(cluster.data().resolve("cluster.json")));
    URI metrics = URI.create("http://" + processes.at("/nodes/0/metrics").asText());
    try (HttpConnection connection = new HttpConnection(metrics, 10_000)) {
      return new String(
          connection.send("GET", "/metrics", new byte[0]).body(), StandardCharsets.UTF_8);
    }
  }
}
