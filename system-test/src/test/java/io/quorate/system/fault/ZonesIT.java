package io.quorate.system.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.QuorateClient;
import io.quorate.client.ReadOptions;
import io.quorate.system.fault.transaction.TransactionCalls;
import io.quorate.system.harness.AdminApi;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.Programs;
import io.quorate.system.harness.http.Session;
import io.quorate.system.harness.net.FaultTools;
import io.quorate.system.harness.net.Link;
import io.quorate.system.harness.net.Network;
import io.quorate.system.harness.net.NetworkedCluster;
import io.quorate.system.harness.net.Shape;
import io.quorate.testreport.LongTest;
import java.io.IOException;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Leader zones and stale reads on three nodes, each in a zone of its own. The gateway is beside n2,
 * nearer to n3 than to n1. The nodes' counters show which of them has served a read.
 */
@LongTest
final class ZonesIT {
  private static final int READS = 20;
  private static final byte[] KEY = {'k'};

  @AutoClose private NetworkedCluster cluster;
  @AutoClose private QuorateClient user;
  @AutoClose private QuorateClient direct;
  private Session staff;
  private AdminApi admin;

  @BeforeEach
  void start() throws Exception {
    FaultTools.require();
    Programs.assume("curl");
    NetworkedCluster.Options fast =
        new NetworkedCluster.Options(3, 1, 1, Map.of(), Map.of(), "").withFastStart();
    Map<String, String> node = new HashMap<>(fast.nodeEnvironment());
    node.put("QUORATE_NODE_ZONE", "zone-{id}");
    Map<String, String> gateway = new HashMap<>(fast.gatewayEnvironment());
    gateway.put("QUORATE_GATEWAY_DIRECT_ACCESS", "true");
    cluster = NetworkedCluster.start("zones", fast.withEnvironments(node, gateway));
    admin = cluster.admin("gw1");
    String password = Files.readString(cluster.passwordFile()).strip();
    staff = new Session(cluster.url("gw1"), "system", "admin", password);
    user = TransactionCalls.signIn(cluster, "default");
    direct =
        QuorateClient.builder(List.of(cluster.url("gw1"))).timeout(Await.PATIENCE).direct().build();
    var _ = direct.auth().login("default", "admin", password);
    user.kv().put(KEY, KEY);
    cluster
        .network()
        .delay(Network.between(List.of("gw1", "n2", "n3"), List.of("n1")), new Shape(40, 0, 0));
    cluster
        .network()
        .delay(Network.between(List.of("gw1", "n2"), List.of("n3")), new Shape(15, 0, 0));
  }

  @Test
  void leadersAndStaleReadsStayNear() throws Exception {
    setZones();
    awaitLeaders("n2", "n2");
    assertThat(admin.get("/admin/v1/health").path("notices")).isEmpty();
    awaitReads(user, "read", "n2", READS);
    loseAndRegainTheFirstZone();
    drainAndTransfer();

    cluster.kill("n2");
    cluster.kill("n3");
    awaitReads(user, "read", "n1", READS);
    awaitReads(direct, "direct", "n1", READS);
    assertThat(cluster.replicaFailures()).isEmpty();
  }

  private void setZones() throws Exception {
    Await.untilTrue(
        "all zones are known",
        () -> admin.get("/admin/v1/leader-zones").path("placement").size() == 3);
    assertThat(run("leader-zones", "zone-2").err())
        .contains("choose from zone-n1, zone-n2, zone-n3");
    assertThat(run("leader-zones", "--clear").orFail().out()).contains("any zone");
    admin.makeLeader("meta", "n1");
    admin.makeLeader("g1", "n1");
    assertThat(run("leader-zones", "zone-n2", "zone-n3").orFail().out())
        .contains("zone-n2, or else in zone-n3");
  }

  /** The callers still reach n2, so only its probes show that it is behind. */
  private void loseAndRegainTheFirstZone() throws Exception {
    Set<Link> links = Network.between(List.of("n2"), List.of("n1", "n3"));
    cluster.network().drop(links, 100);
    awaitLeaders("n3", "n3");
    assertThat(run("health").out()).contains("the leader zone zone-n2 does not lead");
    awaitReads(user, "read", "n3", READS);
    awaitReads(direct, "direct", "n2", 0);
    cluster.network().pass(links);
    awaitLeaders("n2", "n2");
    awaitReads(user, "read", "n2", READS);
  }

  /** A new list gives both groups the same probation, so only its transfer keeps g1 away. */
  private void drainAndTransfer() throws Exception {
    run("maintenance", "n2").orFail();
    awaitLeaders("n3", "n3");
    awaitReads(user, "read", "n2", READS);
    run("leader-zones", "zone-n2").orFail();
    admin.makeLeader("g1", "n1");
    run("maintenance", "n2", "--end").orFail();
    awaitLeaders("n2", "n1");
    TimeUnit.SECONDS.sleep(5);
    assertThat(admin.group("g1").leader()).isEqualTo("n1");
    run("leader-zones", "zone-n2", "zone-n3").orFail();
    awaitLeaders("n2", "n2");
  }

  private Command.Ended run(String... arguments) throws IOException {
    return Cli.runInProcess(
        Map.of(
            "QUORATE_URL",
            cluster.url("gw1").toString(),
            "QUORATE_TOKEN",
            staff.authorization().substring("Bearer ".length())),
        new byte[0],
        Stream.concat(Stream.of("cluster"), Stream.of(arguments)).toList());
  }

  private void awaitLeaders(String ofMeta, String ofData) throws InterruptedException {
    String what = "%s leads meta and %s leads g1".formatted(ofMeta, ofData);
    long tookMs =
        Await.until(
            what,
            Await.PATIENCE,
            () ->
                ofMeta.equals(admin.group("meta").leader())
                        && ofData.equals(admin.group("g1").leader())
                    ? Optional.empty()
                    : Optional.of(admin.groups().toString()));
    System.out.printf("%s after %s ms%n", what, tookMs);
  }

  /**
   * Repeats a series of stale reads, which must all succeed, until a node serves so many of them.
   */
  private void awaitReads(QuorateClient client, String kind, String node, int wanted)
      throws Exception {
    long deadline = System.nanoTime() + Await.PATIENCE.toNanos();
    long served;
    do {
      assertThat(System.nanoTime()).as("%s serves %s reads", node, wanted).isLessThan(deadline);
      long before = frames(node, kind);
      for (int i = 0; i < READS; i++) {
        assertThat(client.kv().get(KEY, ReadOptions.allowStale())).isPresent();
      }
      served = frames(node, kind) - before;
      System.out.printf("%s served %s of %s stale reads, kind=%s%n", node, served, READS, kind);
    } while (served != wanted);
  }

  private long frames(String node, String kind) throws Exception {
    return cluster
        .metrics(node)
        .lines()
        .filter(line ->
            line.startsWith("quorate_data_frames_total") && line.contains("kind=\"" + kind + "\""))
        .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' '))))
        .findFirst()
        .orElseThrow();
  }
}
