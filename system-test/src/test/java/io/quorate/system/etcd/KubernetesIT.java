package io.quorate.system.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.Programs;
import io.quorate.system.harness.ServerProcess;
import io.quorate.system.harness.http.Json;
import io.quorate.system.workload.ClientThreads;
import io.quorate.testreport.LongTest;
import io.quorate.testreport.ReservedPort;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Real Kubernetes API servers on tenants of a cluster with TLS. It needs {@code kube-apiserver} on
 * the PATH. {@code -Detcd.replayed=N} sets the number of further control planes whose load is
 * replayed.
 */
@LongTest
final class KubernetesIT {
  private static final int REPLAYED = Integer.getInteger("etcd.replayed", 10);
  private static final int FLOODERS = 32;
  private static final int TIMEOUT_MS = 30_000;

  @BeforeAll
  static void findPrograms() {
    Programs.assume("kube-apiserver", "curl");
  }

  @Test
  void anApiServerServesWhileLeadersAndAGatewayAreKilledAndANodeIsReplaced() throws Exception {
    try (EtcdCluster etcd =
        EtcdCluster.start(
            "kube-faults", new DevCluster.Options(4, 1, Map.of(), true).forBusyMachine())) {
      DevCluster cluster = etcd.cluster();
      String listen = "127.0.0.1:" + ReservedPort.next();
      ServerProcess second = cluster.startGateway(Map.of("QUORATE_ETCD_LISTEN", listen)).process();
      try (ApiServer server =
          new ApiServer(etcd, "k8s", List.of(etcd.url(), URI.create("https://" + listen)))) {
        server.awaitReady();
        ConfigMapWriter writer = new ConfigMapWriter(server);
        try (ClientThreads threads = new ClientThreads("kubectl")) {
          threads.start(TIMEOUT_MS, () -> writer, ConfigMapWriter::next, ended -> {});
          for (int round = 0; round < 2; round++) {
            writer.awaitMore();
            ServerProcess leader = cluster.node(cluster.admin().dataGroups().get(0).leader());
            leader.kill();
            writer.awaitMore();
            leader.restart();
            cluster.awaitServing();
          }
          second.kill();
          writer.awaitMore();
          String dead = cluster.admin().dataGroups().get(0).leader();
          cluster.node(dead).kill();
          writer.awaitMore();
          etcd.staff("cluster drain " + dead + " --yes").orFail();
          assertThat(cluster.admin().dataGroups().get(0).members())
              .hasSize(3)
              .noneMatch(member -> member.nodeId().equals(dead));
          writer.awaitMore();
        }
        writer.awaitAllCached();
        System.out.println(writer);
      }
    }
  }

  @Test
  void anApiServerServesWhileItsTenantMoves() throws Exception {
    try (EtcdCluster etcd =
            EtcdCluster.start(
                "kube-moves", new DevCluster.Options(3, 3, Map.of(), true).forBusyMachine());
        ApiServer server = new ApiServer(etcd, "k8s", List.of(etcd.url()))) {
      server.awaitReady();
      ConfigMapWriter writer = new ConfigMapWriter(server);
      List<String> loads = server.cacheLoads();
      try (ClientThreads threads = new ClientThreads("kubectl")) {
        threads.start(TIMEOUT_MS, () -> writer, ConfigMapWriter::next, ended -> {});
        for (int i = 0; i < 9; i++) {
          writer.awaitMore();
          System.out.print(etcd.staff("tenant move k8s --yes --to g" + (1 + i % 3)).orFail().out());
        }
        writer.awaitMore();
      }
      writer.awaitAllCached();
      System.out.println(writer);
      assertThat(writer.errors()).isZero();
      assertThat(server.cacheLoads())
          .as("no watch had to start again")
          .isNotEmpty()
          .containsAll(loads);
    }
  }

  @Test
  void controlPlanesShareAClusterWithAFloodAFullQuotaAndARestore() throws Exception {
    try (EtcdCluster etcd =
            EtcdCluster.start(
                "kube-shared",
                new DevCluster.Options(3, 2, Map.of("QUORATE_GATEWAY_OPTS", "-Xmx1g"), true)
                    .forBusyMachine());
        EtcdClient root = etcd.client();
        ApiServer first = new ApiServer(etcd, "first", List.of(etcd.url()));
        ApiServer second = new ApiServer(etcd, "second", List.of(etcd.url()));
        ApiServer restored = new ApiServer(etcd, "restored", List.of(etcd.url()))) {
      for (ApiServer server : List.of(first, second, restored)) {
        server.awaitReady();
      }
      List<ConfigMapWriter> writers =
          List.of(new ConfigMapWriter(first), new ConfigMapWriter(second));
      List<ReplayedControlPlane> replayed = new ArrayList<>();
      for (int i = 0; i < REPLAYED; i++) {
        replayed.add(new ReplayedControlPlane(tenant(etcd, root, "replayed-" + i)));
      }
      AtomicLong steps = new AtomicLong();
      AtomicLong flooded = new AtomicLong();
      long begun = System.nanoTime();

      try (ClientThreads threads = new ClientThreads("tenants")) {
        writers.forEach(
            writer -> threads.start(TIMEOUT_MS, () -> writer, ConfigMapWriter::next, ended -> {}));
        replayed.forEach(plane ->
            threads.start(
                TIMEOUT_MS, () -> plane, same -> everySecond(plane::step, steps), ended -> {}));
        EtcdClient flooder = tenant(etcd, root, "flood");
        for (int i = 0; i < FLOODERS; i++) {
          threads.start(
              TIMEOUT_MS,
              () -> flooder,
              client -> client.put("k" + flooded.incrementAndGet() % 10_000, "v".repeat(4_000)) > 0,
              ended -> {});
        }
        fillQuota(etcd, tenant(etcd, root, "full"));
        restore(etcd, restored);
        for (ConfigMapWriter writer : writers) {
          writer.awaitMore();
        }
      }

      for (ConfigMapWriter writer : writers) {
        writer.awaitAllCached();
        assertThat(writer.errors()).isZero();
      }
      assertThat(steps.get()).isGreaterThan(REPLAYED);
      System.out.printf(
          "In %d s: %s; %d replayed steps; %d puts of the flood%n",
          TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - begun),
          writers,
          steps.get(),
          flooded.get());
    }
  }

  private static boolean everySecond(Runnable step, AtomicLong steps) {
    long due = System.nanoTime() + TimeUnit.SECONDS.toNanos(1);
    step.run();
    steps.incrementAndGet();
    LockSupport.parkNanos(due - System.nanoTime());
    return true;
  }

  private static EtcdClient tenant(EtcdCluster etcd, EtcdClient root, String name)
      throws IOException {
    etcd.createTenant(name);
    return root.another().signIn(name + "/ann", EtcdCluster.PASSWORD);
  }

  private static void fillQuota(EtcdCluster etcd, EtcdClient client) throws IOException {
    etcd.staff("quota set full --max-bytes 1MiB").orFail();
    assertThatThrownBy(
            () -> IntStream.range(0, 2_000).forEach(i -> client.put("k" + i, "v".repeat(10_000))))
        .hasMessage("RESOURCE_EXHAUSTED: etcdserver: mvcc: database space exceeded");
  }

  private static void restore(EtcdCluster etcd, ApiServer server) throws Exception {
    assertThat(server.create("saved")).isTrue();
    String backup =
        Json.parse(etcd.staff("backup create --tenant restored -o json").orFail().out())
            .required("id")
            .asText();
    server.delete("saved");
    assertThat(server.create("later")).isTrue();
    var _ =
        Await.until(
            "the cache has the later state",
            server::cachedNames,
            names -> names.contains("later") && !names.contains("saved"));

    etcd.staff("restore in-place " + backup + " restored --yes").orFail();

    var _ =
        Await.until(
            "the cache has the restored state",
            server::cachedNames,
            names -> names.contains("saved") && !names.contains("later"));
    assertThat(server.create("afterwards")).isTrue();
  }
}
