package io.quorate.system.bench;

import io.quorate.cli.bench.Preload;
import io.quorate.cli.bench.grpc.GrpcProtocol;
import io.quorate.cli.bench.http1.Http1Protocol;
import io.quorate.cli.bench.load.Protocol;
import io.quorate.cli.bench.target.QuorateGrpc;
import io.quorate.cli.bench.target.QuorateHttp;
import io.quorate.cli.bench.target.RenewedToken;
import io.quorate.cli.bench.workload.ValuePool;
import io.quorate.cli.bench.workload.Workload;
import io.quorate.cli.dev.DevCommand;
import io.quorate.client.QuorateClient;
import io.quorate.system.bench.etcd.EtcdApi;
import io.quorate.system.harness.AdminApi;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.move.Moves;
import io.quorate.system.workload.LoadSpec;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Three storage nodes and a gateway, as {@code quorate dev} starts them; signed in. */
public final class QuorateSide implements Side {
  private static final Duration BATCH_TIMEOUT = Duration.ofSeconds(30);

  private final DevCluster cluster;
  private final URI url;
  private final Optional<URI> etcdUrl;
  private final QuorateClient client;
  private final RenewedToken credentials;
  private List<String> groupsOfShards = List.of();

  public QuorateSide(DevCluster cluster) throws IOException {
    this.cluster = cluster;
    this.url = cluster.url();
    this.etcdUrl = cluster.etcdUrl();
    this.client = cluster.clientBuilder().timeout(BATCH_TIMEOUT).build();
    var _ = client.auth().login("default", "admin", cluster.password());
    this.credentials = new RenewedToken(client.auth()::accessToken, System.err::println);
  }

  /** Starts a cluster with the default number of groups of {@code quorate dev}. */
  public static QuorateSide start(String name, Map<String, String> environment, boolean hasEtcdPort)
      throws IOException, InterruptedException {
    return start(name, environment, hasEtcdPort, false);
  }

  /** The same, optionally with TLS for clients and between the servers. */
  public static QuorateSide start(
      String name, Map<String, String> environment, boolean hasEtcdPort, boolean hasTls)
      throws IOException, InterruptedException {
    int groups = DevCommand.defaultGroups(Runtime.getRuntime().availableProcessors());
    DevCluster.Options options = new DevCluster.Options(groups, environment, hasTls);
    return balanced(
        DevCluster.start(
            name, options, data -> {}, hasEtcdPort ? List.of("--etcd", "0") : List.of()));
  }

  public static QuorateSide start(String name, int groups)
      throws IOException, InterruptedException {
    return balanced(DevCluster.start(name, new DevCluster.Options(groups, Map.of())));
  }

  /**
   * Fixes the groups and their leaders. After five minutes, the cluster would otherwise move a warm
   * load to a cold leader, or add groups, which one of two compared clusters may not get.
   */
  private static QuorateSide balanced(DevCluster cluster) throws IOException, InterruptedException {
    try {
      AdminApi admin = cluster.admin();
      admin.disableAutopilot();
      admin.spreadLeaders(
          admin.groups().stream().map(AdminApi.Group::groupId).sorted().toList(),
          cluster.nodeIds());
      return new QuorateSide(cluster);
    } catch (Throwable failure) {
      cluster.close();
      throw failure;
    }
  }

  public DevCluster cluster() {
    return cluster;
  }

  /** The value of the Authorization header. */
  public String authorization() {
    return credentials.get();
  }

  @Override
  public String name() {
    return "Quorate";
  }

  @Override
  public Map<String, Long> pids() {
    return pids(cluster);
  }

  @Override
  public URI etcdUrl() {
    return etcdUrl.orElseThrow(() -> new IllegalStateException("the cluster has no etcd port"));
  }

  @Override
  public Optional<Path> authority() {
    return cluster.authority();
  }

  public static Map<String, Long> pids(DevCluster cluster) {
    Map<String, Long> pids = new LinkedHashMap<>();
    pids.put("gateway", cluster.gateway().pid());
    for (String node : cluster.nodeIds()) {
      pids.put(node, cluster.node(node).pid());
    }
    return pids;
  }

  @Override
  public Protocol protocol(LoadSpec load) {
    Workload workload = load.workload();
    ValuePool values = workload.values();
    return switch (load.wire()) {
      case HTTP ->
          new Http1Protocol(
              http1(url), () -> new QuorateHttp(workload, values, url.getAuthority(), credentials));
      case ETCD, ETCD_TXN -> EtcdApi.protocol(http2(etcdUrl()), load);
      case PAIR_IN_ONE_GROUP, PAIR_IN_TWO_GROUPS ->
          PairTransactions.ofQuorate(http2(url), load, groupsOfShards(), credentials);
      case GRPC ->
          new GrpcProtocol(
              http2(url), load.streams(), () -> new QuorateGrpc(workload, values, credentials));
    };
  }

  /** Reads them once, because the password hash of a sign-in would count as a cost of the load. */
  private List<String> groupsOfShards() {
    if (groupsOfShards.isEmpty()) {
      try (Moves staff = new Moves(cluster.client("system"))) {
        groupsOfShards = staff.owners("default");
      }
    }
    return groupsOfShards;
  }

  @Override
  public void fill(Workload workload) throws InterruptedException {
    new Preload(workload, client.kv(), stored -> {}).run();
  }

  /** Stops renewing the token, and leaves the cluster running. */
  public void signOut() {
    credentials.close();
  }

  @Override
  public void close() throws IOException {
    signOut();
    try {
      cluster.discard();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      cluster.close();
    }
  }
}
