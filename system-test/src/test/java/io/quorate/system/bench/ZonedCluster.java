package io.quorate.system.bench;

import io.quorate.client.QuorateClient;
import io.quorate.client.admin.ZoneRequests.SetLeaderZones;
import io.quorate.system.bench.etcd.EtcdPeer;
import io.quorate.system.harness.AdminApi;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.net.Link;
import io.quorate.system.harness.net.Network;
import io.quorate.system.harness.net.NetworkedCluster;
import io.quorate.system.harness.net.Shape;
import io.quorate.system.move.Moves;
import io.quorate.system.workload.ServiceTenants;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Three zones with one node each, and the same round trip between any two. The gateway is in the
 * zone of n1. Clients reach every server without delay. For one thread.
 */
final class ZonedCluster implements AutoCloseable {
  static final List<String> GROUPS = List.of("g1", "g2", "g3");
  static final int SHARDS = 16;

  private static final String GATEWAY = "gw1";

  /** A leader's estimate of its links takes up to four seconds to follow a longer delay. */
  private static final long ADAPTATION_MS = 4_500;

  private final NetworkedCluster cluster;
  private final QuorateClient staff;

  ZonedCluster(NetworkedCluster cluster) throws IOException {
    this.cluster = cluster;
    this.staff = newClient();
    String password = Files.readString(cluster.passwordFile()).strip();
    var _ = staff.auth().login("system", "admin", password);
    cluster.admin(GATEWAY).disableAutopilot();
  }

  private QuorateClient newClient() {
    return QuorateClient.builder(url()).timeout(Duration.ofMinutes(1)).build();
  }

  URI url() {
    return cluster.url(GATEWAY);
  }

  Map<String, Long> pids() {
    Map<String, Long> pids = new LinkedHashMap<>();
    pids.put("gateway", cluster.process(GATEWAY).pid());
    cluster.nodeIds().forEach(node -> pids.put(node, cluster.process(node).pid()));
    return pids;
  }

  /** The nodes' hosts, so that etcd's members can use the same links. */
  List<EtcdPeer.Host> hosts() {
    Network network = cluster.network();
    return cluster.nodeIds().stream()
        .map(node -> new EtcdPeer.Host(network.address(node), network.entering(node)))
        .toList();
  }

  /** Creates a tenant in the first groups, and returns its API key. */
  String createTenant(String name, int groups) {
    return ServiceTenants.create(staff.admin(), name, SHARDS, GROUPS.subList(0, groups));
  }

  QuorateClient signIn(String apiKey) {
    QuorateClient client = newClient();
    var _ = client.auth().loginWithApiKey(apiKey);
    return client;
  }

  List<String> groupsOfShards(String tenant) {
    return new Moves(staff).owners(tenant);
  }

  void setRoundTrip(int tripMs) throws IOException, InterruptedException {
    Set<Link> links = new HashSet<>(Network.between(List.of("n1", GATEWAY), List.of("n2", "n3")));
    links.addAll(Network.between(List.of("n2"), List.of("n3")));
    cluster.network().delay(links, new Shape(tripMs / 2, 0, 0));
    Thread.sleep(tripMs == 0 ? 0 : ADAPTATION_MS);
  }

  /**
   * Without this, the cluster spreads the leaders after five minutes, also within a measurement.
   */
  void preferFirstZone() throws InterruptedException {
    AdminApi admin = cluster.admin(GATEWAY);
    Await.untilTrue(
        "all nodes have reported their zones",
        () ->
            admin.get("/admin/v1/leader-zones").path("placement").size()
                == cluster.nodeIds().size());
    staff.admin().call(new SetLeaderZones(List.of("zone-n1")));
  }

  /** Makes n1 lead all groups. */
  void gatherLeaders() throws IOException, InterruptedException {
    cluster.admin(GATEWAY).makeLeaderOfAllGroups("n1");
  }

  /** Makes n1 lead the first of these groups, n2 the second, and n3 the third. */
  void spreadLeaders(List<String> groups) throws InterruptedException {
    cluster.admin(GATEWAY).spreadLeaders(groups, cluster.nodeIds());
  }

  /** Leaves the servers running. */
  @Override
  public void close() {
    staff.close();
  }
}
