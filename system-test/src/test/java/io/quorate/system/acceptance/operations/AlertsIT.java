package io.quorate.system.acceptance.operations;

import static io.quorate.system.harness.Await.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.cli.certs.CertificateAuthority;
import io.quorate.model.certs.CertificateKind;
import io.quorate.system.acceptance.tls.RequestLoad;
import io.quorate.system.fault.inject.Tracer;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.http.Json;
import io.quorate.system.harness.net.FaultTools;
import io.quorate.testreport.LongTest;
import io.quorate.testreport.ReservedPort;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/**
 * Breaks a cluster in eleven ways, and requires Prometheus to raise the matching alert each time.
 * To save time, the rules fire without delay and look back for seconds instead of minutes.
 */
@LongTest
@Order(83)
final class AlertsIT {
  private static final String SLOW_SYNC = "delay_enter=600000";

  private final HttpClient http = HttpClient.newHttpClient();
  private URI prometheus;

  @Test
  void eachFailureRaisesItsAlert() throws Exception {
    FaultTools.require();
    DevCluster.Options options = new DevCluster.Options(1, Map.of(), true).forBusyMachine();
    try (DevCluster cluster = DevCluster.start("alerts", options)) {
      Process server = startPrometheus(cluster);
      try {
        breakRaft(cluster);
        breakAll(cluster);
      } finally {
        server.destroy();
        server.waitFor();
      }
    }
  }

  private void breakRaft(DevCluster cluster) throws Exception {
    for (String node : cluster.nodeIds()) {
      cluster.node(node).terminate();
      cluster.node(node).restart();
      cluster.awaitServing();
      assertThat(firing()).doesNotContain("QuorateFrequentElections", "QuorateLogLarge");
    }
    raises(
        "QuorateFrequentElections",
        () -> {
          for (int i = 0; i < 5; i++) {
            String leader = cluster.admin().group("g1").leader();
            cluster.node(leader).suspend();
            cluster.awaitServingWithout(leader);
            cluster.node(leader).resume();
            cluster.awaitServing();
          }
          return cluster;
        });
    raises(
        "QuorateLogLarge",
        () -> {
          for (int i = 0; i < 3; i++) {
            String ca = cluster.data().resolve("certs/ca.pem").toString();
            Cli.runInProcess(
                    new Cli(cluster, cluster.session()).environment(),
                    new byte[1 << 20],
                    List.of("kv", "put", "large", "-", "--ca", ca))
                .orFail();
          }
          return cluster;
        });
  }

  private void breakAll(DevCluster cluster) throws Exception {
    CertificateAuthority authority = new CertificateAuthority(cluster.data().resolve("certs"));
    raises(
        "QuorateCertificateExpires",
        () ->
            authority.issue(
                CertificateKind.GATEWAY,
                "gateway",
                List.of("localhost"),
                List.of("127.0.0.1"),
                Duration.ofDays(9)));
    Path certificate = authority.certificate("gateway");
    byte[] good = Files.readAllBytes(certificate);
    raises("QuorateCertificateRejected", () -> Files.writeString(certificate, "none"));
    Files.write(certificate, good);

    raises(
        "QuorateBackupFailed",
        () -> {
          Path store = cluster.data().resolve("backups");
          Files.move(store, store.resolveSibling("gone"));
          Command.Ended ended =
              Cli.runInProcess(
                  new Cli(cluster, cluster.signIn("system")).environment(),
                  new byte[0],
                  List.of(
                      "backup",
                      "schedule",
                      "default",
                      "--cron",
                      "* * * * *",
                      "--keep",
                      "2",
                      "--ca",
                      authority.certificateFile().toString()));
          return ended.orFail();
        });

    try (RequestLoad load = new RequestLoad(cluster).withConnections()) {
      List<Tracer> disks = new ArrayList<>();
      raises(
          "QuorateSlowDisk",
          () -> {
            for (String node : cluster.nodeIds()) {
              disks.add(new Tracer(cluster.node(node).pid(), "fdatasync,fsync", SLOW_SYNC));
            }
            return disks;
          });
      raises("QuorateSlowWrites", () -> disks);
      for (Tracer disk : disks) {
        disk.detach();
      }
      raises("QuorateProcessDown", () -> killed(cluster, "n3"));
      raises("QuorateGroupWithoutLeader", () -> killed(cluster, "n2"));
      raises("QuorateErrors", () -> load);
    }
    raises("QuorateClusterDown", () -> killed(cluster, "n1"));
  }

  private static String killed(DevCluster cluster, String node) throws InterruptedException {
    cluster.node(node).kill();
    return node;
  }

  private interface Failure {
    Object happen() throws Exception;
  }

  private void raises(String alert, Failure failure) throws Exception {
    Set<String> before = firing();
    var _ = failure.happen();
    Await.until(
        alert,
        PATIENCE,
        () -> firing().contains(alert) ? Optional.empty() : Optional.of("only " + firing()));
    System.out.println(alert + " fires; before: " + before);
  }

  private Set<String> firing() throws IOException, InterruptedException {
    Set<String> names = new TreeSet<>();
    for (JsonNode alert : get("/api/v1/alerts").at("/data/alerts")) {
      if (alert.required("state").asText().equals("firing")) {
        names.add(alert.at("/labels/alertname").asText());
      }
    }
    return names;
  }

  private JsonNode get(String path) throws IOException, InterruptedException {
    HttpRequest request = HttpRequest.newBuilder(prometheus.resolve(path)).build();
    return Json.parse(http.send(request, HttpResponse.BodyHandlers.ofString()).body());
  }

  private Process startPrometheus(DevCluster cluster) throws IOException, InterruptedException {
    Path directory = Files.createDirectories(cluster.data().resolve("prometheus"));
    Path rules = cluster.distribution().root().resolve("deploy/prometheus/alerts.yaml");
    Files.writeString(
        directory.resolve("alerts.yaml"),
        Files.readString(rules)
            .replaceAll("for: \\w+", "for: 0s")
            .replace("[5m]", "[15s]")
            .replace("32 * quorate_snapshot_log_bytes", "quorate_snapshot_log_bytes / 32"));
    JsonNode processes = Json.parse(Files.readString(cluster.data().resolve("cluster.json")));
    List<String> nodes = new ArrayList<>();
    processes.required("nodes").forEach(node -> nodes.add(node.required("metrics").asText()));
    Files.writeString(
        directory.resolve("prometheus.yaml"),
        """
        global: {scrape_interval: 1s, evaluation_interval: 1s}
        rule_files: [alerts.yaml]
        scrape_configs:
          - {job_name: quorate-nodes, static_configs: [{targets: %s}]}
          - {job_name: quorate-gateways, static_configs: [{targets: [%s]}]}
        """
            .formatted(nodes, processes.at("/gateway/metrics").asText()));
    int port = ReservedPort.next();
    prometheus = URI.create("http://127.0.0.1:" + port);
    Process server =
        new ProcessBuilder(
                "prometheus",
                "--config.file=" + directory.resolve("prometheus.yaml"),
                "--storage.tsdb.path=" + directory.resolve("data"),
                "--web.listen-address=127.0.0.1:" + port)
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("log").toFile())
            .start();
    Await.until(
        "Prometheus reads all processes",
        () -> get("/api/v1/query?query=sum(up)").at("/data/result/0/value/1"),
        up -> up.asText().equals("4"));
    return server;
  }
}
