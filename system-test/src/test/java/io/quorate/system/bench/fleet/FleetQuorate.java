package io.quorate.system.bench.fleet;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.cli.certs.CertificateAuthority;
import io.quorate.cli.dev.DevCommand;
import io.quorate.model.certs.CertificateKind;
import io.quorate.system.bench.etcd.EtcdPeer;
import io.quorate.system.harness.AdminApi;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.ServerProcess;
import io.quorate.system.harness.http.Json;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Three nodes and their gateways with the default settings. Each plane is a tenant with its own
 * authority.
 */
final class FleetQuorate implements FleetStore {
  /** Below the ephemeral ports, so that no client takes one while its gateway is down. */
  private static final int FIRST_PORT = EtcdPeer.FIRST_PORT + 20;

  private final DevCluster cluster;
  private final List<ServerProcess> expected = new ArrayList<>();
  private String leader = "";

  /** The gateway that shares the planes with the first one. */
  private Optional<ServerProcess> partner = Optional.empty();

  /** A gateway that has at least as many connections as the other. */
  private ServerProcess fullest;

  FleetQuorate() throws IOException, InterruptedException {
    int groups = DevCommand.defaultGroups(Runtime.getRuntime().availableProcessors());
    cluster =
        DevCluster.start(
            "fleet-quorate",
            new DevCluster.Options(groups, Map.of(), true),
            data -> {},
            List.of("--etcd", Integer.toString(FIRST_PORT)));
    // With an anonymous tenant, which a fleet does not have, handshakes use a slower TLS library.
    Path config = cluster.data().resolve("gateway/config.yaml");
    Files.write(
        config,
        Files.readAllLines(config).stream()
            .filter(line -> !line.contains("anonymous_tenant"))
            .toList());
    cluster.gateway().kill();
    cluster.gateway().restart();
    cluster.awaitServing();
    expected.addAll(cluster.processes());
    fullest = cluster.gateway();
  }

  /** Starts a second gateway for the planes. */
  void addGateway() throws IOException, InterruptedException {
    partner = Optional.of(startSecondGateway());
  }

  @Override
  public List<Backend> backends() {
    return IntStream.of(FIRST_PORT, FIRST_PORT + 1)
        .mapToObj(port -> URI.create("https://127.0.0.1:" + port))
        .map(url -> new Backend(url, url.resolve("/readyz")))
        .toList();
  }

  @Override
  public Path authority() {
    return cluster.authority().orElseThrow();
  }

  @Override
  public Path credentials() {
    return cluster.data().resolve("planes");
  }

  @Override
  public void admit(int planes) throws IOException, InterruptedException {
    AdminApi admin = cluster.admin();
    // Otherwise the cluster would move leaders during a measurement.
    admin.spreadLeaders(
        admin.groups().stream().map(AdminApi.Group::groupId).sorted().toList(), cluster.nodeIds());
    for (int plane = 1; plane <= planes; plane++) {
      JsonNode tenant = Json.object().put("name", "plane-" + plane).put("shards", 1);
      admin.send("POST", "/admin/v1/tenants", tenant.toString()).expect(201);
    }
    for (int plane = 1; plane <= planes; plane++) {
      CertificateAuthority own =
          new CertificateAuthority(credentials().resolve(Integer.toString(plane)));
      own.create();
      own.issue(CertificateKind.CLIENT, CLIENT, List.of(), List.of(), Duration.ofDays(2));
      var user = Json.object().put("username", CLIENT).put("service_account", true);
      user.putArray("roles").add("writer");
      JsonNode trust = Json.object().put("pem", Files.readString(own.certificateFile()));
      String tenant = "?tenant=plane-" + plane;
      admin.send("POST", "/admin/v1/users" + tenant, user.toString()).expect(201);
      admin.send("PUT", "/admin/v1/etcd/client-cas" + tenant, trust.toString()).expect(200);
    }
  }

  @Override
  public Map<String, Long> pids() {
    Map<String, Long> pids = new TreeMap<>();
    expected.forEach(process -> pids.put(process.id(), process.pid()));
    return pids;
  }

  /** Starts the gateway of the second backend, and returns when it serves. */
  ServerProcess startSecondGateway() throws IOException, InterruptedException {
    String address = backends().get(1).url().getAuthority();
    ServerProcess second = cluster.startGateway(Map.of("QUORATE_ETCD_LISTEN", address)).process();
    expected.add(second);
    return second;
  }

  void kill(ServerProcess process) throws InterruptedException {
    expected.remove(process);
    process.kill();
  }

  private void restart(ServerProcess process) throws IOException {
    process.restart();
    expected.add(process);
  }

  @Override
  public void killLeader() throws IOException, InterruptedException {
    leader = cluster.admin().dataGroups().get(0).leader();
    kill(cluster.node(leader));
  }

  @Override
  public void restartLeader() throws IOException, InterruptedException {
    restart(cluster.node(leader));
    cluster.awaitServing();
  }

  @Override
  public void crash() throws IOException, InterruptedException {
    kill(cluster.gateway());
    restart(cluster.gateway());
    fullest = partner.orElse(fullest);
  }

  /** As in the last step of a rolling restart, the other gateway must take all connections. */
  @Override
  public long prepareStop() throws IOException, InterruptedException {
    if (partner.isEmpty()) {
      addGateway();
    }
    expected.remove(fullest);
    return fullest.pid();
  }

  @Override
  public void startStopped() throws IOException {
    restart(fullest);
  }

  @Override
  public void close() throws IOException {
    try {
      cluster.discard();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      cluster.close();
    }
  }
}
