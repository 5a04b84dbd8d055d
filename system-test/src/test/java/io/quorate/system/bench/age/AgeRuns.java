package io.quorate.system.bench.age;

import static io.quorate.system.bench.age.AgeLoad.expect;
import static io.quorate.system.harness.ResultTable.cell;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.client.QuorateClient;
import io.quorate.client.RetryPolicy;
import io.quorate.client.admin.TenantRequests.GetTenantUsage;
import io.quorate.proto.key.Shards;
import io.quorate.system.bench.CpuMeter;
import io.quorate.system.bench.QuorateSide;
import io.quorate.system.bench.etcd.EtcdConnection;
import io.quorate.system.bench.etcd.EtcdPeer;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.Distribution;
import io.quorate.system.move.Moves;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** The parts of the benchmark, each on a new cluster of one node with two groups. */
public record AgeRuns(Scale scale) {
  private static final Map<String, String> SETTINGS =
      Map.of(
          "QUORATE_RAFT_HISTORY_MS", "10s",
          "QUORATE_RAFT_SNAPSHOT_LOG_BYTES", "16MiB",
          "QUORATE_AUTH_ACCESS_TOKEN_MS", "2m",
          // The autopilot must not move the aged shards, and a stalled disk must not end the run.
          "QUORATE_AUTOPILOT_BALANCE_AFTER_MS", "1d",
          "QUORATE_LIMITS_REQUEST_TIMEOUT_MS", "1m");

  /** In each slice. With the other loads, a round makes more than 100,000 changes. */
  private static final int JOBS = 44_000;

  private static final int ETCD_JOBS = 4_000;
  private static final int LARGE_STORE_JOBS = 40_000;

  /** All loads, beside one member of etcd. */
  public AgeResults mixed() throws Exception {
    Path etcdData = Distribution.find().workDirectory("age-etcd");
    Distribution.deleteTree(etcdData);
    try (DevCluster cluster = start("age");
        Moves moves = new Moves(signIn(cluster, "system"));
        QuorateClient owner = signIn(cluster, "default");
        EtcdConnection etcdPort = new EtcdConnection(cluster.etcdUrl().orElseThrow());
        EtcdPeer peer = new EtcdPeer(etcdData, 1);
        EtcdConnection toPeer = new EtcdConnection(peer.awaitLeader())) {
      Footprint ofPeer = new Footprint(peer.pids().values(), etcdData, peer.clientUrls(), Map.of());
      return run(
          scale.warmUpRounds(),
          List.of(
              quorate(cluster, moves, new AgedQuorate(owner), new AgedEtcd(etcdPort)),
              etcd(ofPeer, new AgedEtcd(toPeer))));
    }
  }

  private AgeingSystem quorate(
      DevCluster cluster, Moves moves, AgedQuorate store, AgedEtcd etcdPort)
      throws IOException, InterruptedException {
    ApplicationLoads application = new ApplicationLoads(store, scale);
    TenantLoads tenants = new TenantLoads(cluster.url(), moves);
    List<String> owners = moves.owners("default");
    List<String> accounts = List.of(keyIn("g1", owners), keyIn("g2", owners));
    int liveKeys = ApplicationLoads.WAITING_JOBS + TenantLoads.VERSIONED_KEYS + accounts.size();
    List<AgeLoad> loads =
        List.of(
            application.queue(JOBS),
            application.firstJob(),
            application.sessions(),
            application.locks(),
            application.transactions(accounts),
            PodChurn.load(etcdPort, scale),
            TenantLoads.keptVersions(store, scale),
            tenants.tenants(),
            tenants.backups(liveKeys),
            tenants.moves());
    return new AgeingSystem(
        "Quorate",
        Footprint.of(cluster),
        loads,
        () -> expect("live keys", store.count(""), (long) liveKeys));
  }

  private AgeingSystem etcd(Footprint footprint, AgedEtcd store) throws IOException {
    ApplicationLoads application = new ApplicationLoads(store, scale);
    List<AgeLoad> loads =
        List.of(
            application.queue(ETCD_JOBS),
            application.firstJob(),
            application.sessions(),
            application.locks(),
            application.transactions(AgeLoad.keys("accounts/", 0, 2)),
            PodChurn.load(store, scale));
    return new AgeingSystem("etcd", footprint, loads, application::checkLiveData);
  }

  /** The queue alone, with half of the other keys before it and half after it. */
  public AgeResults queueBeside(int otherKeys) throws Exception {
    try (DevCluster cluster = start("age-large");
        QuorateClient owner = signIn(cluster, "default")) {
      AgedQuorate store = new AgedQuorate(owner);
      System.out.println(cell("loading %,d keys", otherKeys));
      store.fill("articles/", otherKeys / 2);
      store.fill("users/", otherKeys - otherKeys / 2);
      CpuMeter.awaitCheckpoints(QuorateSide.pids(cluster));
      ApplicationLoads application = new ApplicationLoads(store, scale);
      List<AgeLoad> loads = List.of(application.queue(LARGE_STORE_JOBS), application.firstJob());
      AgeResults results =
          run(
              scale.warmUpRounds(),
              List.of(
                  new AgeingSystem(
                      "Quorate", Footprint.of(cluster), loads, application::checkLiveData)));
      Await.until(
          "all keys are counted",
          () -> owner.admin().call(new GetTenantUsage("default")).keys(),
          keys -> keys == (long) otherKeys + ApplicationLoads.WAITING_JOBS);
      return results;
    }
  }

  private AgeResults run(int warmUpRounds, List<AgeingSystem> systems) throws Exception {
    for (int tenth = 0; tenth <= Trend.TENTHS; tenth++) {
      long start = System.nanoTime();
      for (int round = 0; round < (tenth == 0 ? warmUpRounds : scale.rounds()); round++) {
        for (AgeingSystem system : systems) {
          system.runRound(tenth);
        }
      }
      System.out.println(
          cell(
              "%s took %.0f s",
              tenth == 0 ? "the warm-up" : "tenth " + tenth, (System.nanoTime() - start) / 1e9));
      for (AgeingSystem system : systems) {
        system.endTenth(tenth);
      }
    }
    return new AgeResults(systems);
  }

  private static String keyIn(String group, List<String> owners) {
    return AgeLoad.keys("accounts/", 0, 1_000).stream()
        .filter(key -> owners.get(Shards.shardOf(key.getBytes(UTF_8), owners.size())).equals(group))
        .findFirst()
        .orElseThrow();
  }

  private static DevCluster start(String name) throws IOException, InterruptedException {
    return DevCluster.start(
        name, new DevCluster.Options(1, 2, SETTINGS, false), data -> {}, List.of("--etcd", "0"));
  }

  private static QuorateClient signIn(DevCluster cluster, String tenant) {
    QuorateClient client = client(cluster.url());
    var _ = client.auth().login(tenant, "admin", cluster.password());
    return client;
  }

  /** A client that retries for as long as its timeout allows. */
  static QuorateClient client(URI gateway) {
    return QuorateClient.builder(gateway)
        .timeout(Duration.ofMinutes(2))
        .retries(new RetryPolicy(200, Duration.ofMillis(20), Duration.ofSeconds(1)))
        .build();
  }
}
