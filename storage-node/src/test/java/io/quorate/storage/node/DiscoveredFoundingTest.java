package io.quorate.storage.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.NodeRecord;
import io.quorate.proto.config.HostPort;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import io.quorate.testreport.TestDnsServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes that find each other by SRV records, which are partial, late or changing. */
@SlowTest
@Tag(Suite.START)
final class DiscoveredFoundingTest {
  private static final String SERVICE = "_quorate._tcp.example.test";
  private static final List<String> FOUNDERS = List.of("n1", "n2", "n3");

  @TempDir Path directory;
  private TestCluster cluster;
  private TestDnsServer dns;

  @BeforeEach
  void create() throws IOException {
    dns = new TestDnsServer();
    dns.addAddress("host.test", "127.0.0.1");
    cluster =
        new TestCluster(directory, "dev", 4, 1)
            .patient()
            .with("QUORATE_DISCOVERY_DNS_SERVERS", dns.address());
  }

  @AfterEach
  void stop() {
    cluster.close();
    dns.close();
  }

  @Test
  void answersThatAreNeverCompleteAddUp() {
    FOUNDERS.forEach(this::start);
    for (String listed : List.of("n2", "n1")) {
      list(listed);
      FOUNDERS.forEach(nodeId -> awaitReason(nodeId, "(" + listed + " of"));
      dns.remove(SERVICE);
    }
    FOUNDERS.forEach(nodeId -> awaitReason(nodeId, "waits for"));

    list("n3");

    awaitAddresses();
  }

  @Test
  void aFounderThatWasNeverDiscoveredTakesItsPlaceLater() {
    List.of("n1", "n2").forEach(this::startListed);
    awaitReason("n1", "waits for n3");
    String config = directory.resolve("n1.yaml").toString();
    assertThat(
            FoundWithoutMain.run(
                List.of("--config", config, "--found-without", "n3"), Map.of(), System.err))
        .isZero();
    cluster.awaitReady();

    start("n3");

    awaitAddresses();
    TestCluster.eventually(
        60_000, "replicas at n3", () -> assertThat(cluster.replicas("n3").all()).hasSize(2));
  }

  @Test
  void nodesThatHaveAllMovedFindEachOther() {
    FOUNDERS.forEach(this::startListed);
    cluster.awaitReady();
    cluster.stopAll();
    dns.remove(SERVICE);
    FOUNDERS.forEach(cluster::move);

    FOUNDERS.forEach(this::startListed);

    awaitAddresses();
  }

  @Test
  void emptyFoundersBesideAClusterFoundNoOther() {
    list("n4");
    cluster.start("n4", "founders: {ids: [n4], addresses: [" + SERVICE + "]}");
    cluster.awaitReady();
    String clusterId = cluster.status("n4").getClusterId();
    cluster.stop("n4");

    FOUNDERS.forEach(this::startListed);

    FOUNDERS.forEach(nodeId -> awaitReason(nodeId, "waits for " + cluster.addressOf("n4")));
    cluster.startAgain("n4");
    for (String nodeId : FOUNDERS) {
      awaitReason(nodeId, "not in the cluster's catalog");
      TestCluster.eventually(
          60_000,
          "the id at " + nodeId,
          () -> assertThat(cluster.status(nodeId).getClusterId()).isEqualTo(clusterId));
      assertThat(cluster.replicas(nodeId).all()).isEmpty();
    }
  }

  private void start(String nodeId) {
    cluster.start(nodeId, "founders: {ids: " + FOUNDERS + ", addresses: [" + SERVICE + "]}");
  }

  private void list(String nodeId) {
    dns.addService(SERVICE, "host.test", HostPort.parse(cluster.addressOf(nodeId)).port());
  }

  private void startListed(String nodeId) {
    list(nodeId);
    start(nodeId);
  }

  private void awaitAddresses() {
    cluster.awaitReady();
    List<String> expected = FOUNDERS.stream().map(cluster::addressOf).toList();
    TestCluster.eventually(
        60_000,
        "the addresses",
        () ->
            assertThat(cluster.catalog("n1").getNodesList())
                .map(NodeRecord::getAddress)
                .isEqualTo(expected));
  }

  private void awaitReason(String nodeId, String reason) {
    TestCluster.eventually(
        60_000,
        reason + " at " + nodeId,
        () -> assertThat(cluster.whyNotReady(nodeId)).contains(reason));
  }
}
