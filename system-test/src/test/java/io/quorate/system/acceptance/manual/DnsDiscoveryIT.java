package io.quorate.system.acceptance.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.harness.Await;
import io.quorate.system.harness.Distribution;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import io.quorate.testreport.TestDnsServer;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The life of a cluster whose nodes use A records, and whose gateway uses SRV records. */
@SlowTest
@Tag(Suite.START)
final class DnsDiscoveryIT {
  private static final String SERVICE = "_quorate._tcp.example.test";

  private final TestDnsServer dns = new TestDnsServer();
  private final DiscoveredCluster cluster = new DiscoveredCluster("dns-discovery");

  DnsDiscoveryIT() throws IOException {}

  @AfterEach
  void stop() throws InterruptedException {
    cluster.killAll();
    dns.close();
  }

  @Test
  void serversStartBeforeTheirRecordsAndAreRepairedThroughThem() throws Exception {
    String servers = "discovery: {dns_servers: ['" + dns.address() + "']}\n";
    cluster.configure("gateway", servers + "nodes: [" + SERVICE + "]");
    for (String id : List.of("n1", "n2", "n3")) {
      cluster.configure(
          id,
          servers
              + "founders: {ids: [n1, n2, n3], addresses: ['dns+nodes.test:%s']}"
                  .formatted(cluster.nodePort));
    }
    cluster.start("gateway", "n3", "n1");
    cluster.awaitLog("gateway", "discovery: ");
    cluster.awaitLog("n3", "Discovery found nothing");
    list("n1");
    list("n3");
    cluster.start("n2");
    cluster.awaitLog("n2", "waits for n2 to be discovered");
    cluster.awaitLog("n1", "waits for n2, which");
    assertThat(cluster.beside("gateway", Map.of(), "--discover").orFail().out())
        .contains("127.0.0.3:" + cluster.nodePort + "  n3 of \"prod\", empty")
        .doesNotContain("n2");

    list("n2");

    cluster.signIn("default");
    cluster.awaitOutput("", "kv", "put", "greeting", "hello");
    cluster.signIn("system");
    aNodeRejoinsWithANewDisk();
    cluster.kill("n1");
    assertThat(cluster.beside("n1", Map.of(), "--reset-admin", "admin").orFail().out())
        .isNotBlank();
    cluster.signIn("default");
    cluster.awaitOutput("hello", "kv", "get", "greeting");
  }

  private void aNodeRejoinsWithANewDisk() throws Exception {
    cluster.kill("n2");
    Distribution.deleteTree(cluster.directory.resolve("n2"));
    cluster.start("n2");
    Await.untilTrue(
        "the finding", () -> cluster.tryCli("status").out().contains("quorate cluster rejoin n2"));
    cluster.cli("cluster", "rejoin", "n2", "--yes");
  }

  private void list(String id) throws IOException {
    dns.addAddress("nodes.test", DiscoveredCluster.ip(id));
    dns.addAddress(id + ".test", DiscoveredCluster.ip(id));
    dns.addService(SERVICE, id + ".test", cluster.nodePort);
  }
}
