package io.quorate.system.acceptance.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.harness.Await;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.Programs;
import io.quorate.testreport.ReservedPort;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The installation guide's recipe, against a real Consul on loopback that has TLS and ACLs. */
@SlowTest
@Tag(Suite.MANUAL)
final class ConsulDiscoveryIT {
  private static final String MANAGEMENT_TOKEN = "management-token-of-the-test";

  private final DiscoveredCluster cluster = new DiscoveredCluster("consul-discovery");
  private final ManualPage recipe =
      ManualPage.read("docs/reference/MANUAL-INSTALL.md").section("Discovery");
  private final int consulPort = ReservedPort.next();

  ConsulDiscoveryIT() throws IOException {}

  @AfterEach
  void stop() throws InterruptedException {
    cluster.killAll();
  }

  @Test
  void serversStartBeforeConsulAndNodesRestartWithoutIt() throws Exception {
    Programs.assume("consul");
    configure();
    cluster.start("n2", "gateway", "n1");
    cluster.awaitLog("n2", "the lookup of consul+quorate failed");
    cluster.awaitLog("gateway", "the lookup of consul+quorate failed");
    startConsul();

    shell(
        String.join("\n", recipe.code("sh"))
            .replace("10.0.0.", "127.0.0.")
            .replace("7101", Integer.toString(cluster.nodePort)));

    shell(
        "consul services register -name quorate -id other -tag staging -address 127.0.0.9 -port "
            + cluster.nodePort);
    cluster.awaitLog("n2", "waits for n3, which");
    theCommandListsWhatIsFoundAndWhatIsWrong();
    cluster.start("n3");
    cluster.signIn("default");
    cluster.awaitOutput("", "kv", "put", "greeting", "hello");
    aNodeJoinsByAPartialAnswer();

    for (String id : List.of("consul", "n1", "n2", "n3")) {
      cluster.kill(id);
    }
    cluster.start("n3", "n2");
    cluster.signIn("default");
    cluster.awaitOutput("hello", "kv", "get", "greeting");
  }

  private void theCommandListsWhatIsFoundAndWhatIsWrong() throws Exception {
    assertThat(cluster.beside("n3", Map.of(), "--discover").orFail().out())
        .contains("n2 of \"prod\", empty", "127.0.0.3:" + cluster.nodePort + "  no reply")
        .doesNotContain("127.0.0.9");
    assertThat(errorWith("TOKEN_FILE", "")).contains("consul+quorate has no addresses");
    assertThat(errorWith("CA", "")).contains("certification path");
    assertThat(errorWith("URL", "https://127.0.0.2:" + consulPort))
        .contains("No subject alternative");
  }

  private String errorWith(String key, String value) throws Exception {
    Command.Ended ended =
        cluster.beside("n3", Map.of("QUORATE_DISCOVERY_CONSUL_" + key, value), "--discover");
    assertThat(ended.exitCode()).isEqualTo(1);
    return ended.err();
  }

  private void aNodeJoinsByAPartialAnswer() throws Exception {
    shell("consul services deregister -id quorate-n1; consul services deregister -id quorate-n2");
    cluster.signIn("system");
    cluster.write("join.token", cluster.cli("cluster", "join-token"));
    cluster.start("n4");
    cluster.awaitOutput("127.0.0.4:", "cluster", "nodes");
    assertThat(cluster.cli("cluster", "nodes")).contains("127.0.0.1:", "127.0.0.2:", "127.0.0.3:");
    cluster.kill("n4");
  }

  private void configure() throws IOException {
    Files.copy(
        cluster.directory.resolve("certs/ca.pem"), cluster.directory.resolve("consul-ca.pem"));
    assertThat(line("discovery")).contains("https://127.0.0.1:8501");
    String consul = line("discovery").replace(":8501", ":" + consulPort);
    for (String id : List.of("n1", "n2", "n3")) {
      cluster.configure(id, consul + line("founders"));
    }
    cluster.configure("n4", consul + line("join"));
    cluster.configure("gateway", consul + line("nodes"));
  }

  private String line(String key) {
    return recipe.code("yaml").stream()
            .filter(line -> line.startsWith(key + ":"))
            .findFirst()
            .orElseThrow()
        + "\n";
  }

  private void startConsul() throws Exception {
    cluster.issue("node", "consul", "127.0.0.1");
    cluster.write(
        "consul.hcl",
        """
        disable_update_check = true
        node_name = "test"
        bind_addr = "127.0.0.1"
        client_addr = "127.0.0.1 127.0.0.2"
        ports { https = %s, server = %s, serf_lan = %s, serf_wan = -1, http = -1, dns = -1, grpc = -1 }
        cert_file = "certs/consul.pem"
        key_file = "certs/consul.key"
        acl { enabled = true, default_policy = "deny", tokens { master = "%s", agent = "%s" } }
        """
            .formatted(
                consulPort,
                ReservedPort.next(),
                ReservedPort.next(),
                MANAGEMENT_TOKEN,
                MANAGEMENT_TOKEN));
    cluster.startProgram(
        "consul",
        List.of("consul", "agent", "-dev", "-config-file", cluster.path("consul.hcl")),
        Map.of("CHECKPOINT_DISABLE", "1"));
    var _ =
        Await.until(
            "Consul's ACLs",
            () -> tryShell("consul acl policy list"),
            ended -> ended.exitCode() == 0);
  }

  private void shell(String script) throws Exception {
    tryShell(script).orFail();
  }

  private Command.Ended tryShell(String script) throws Exception {
    return Command.run(
        List.of("sh", "-ec", "cd \"$0\"\n" + script, cluster.path("")),
        Map.of(
            "CHECKPOINT_DISABLE",
            "1",
            "CONSUL_HTTP_ADDR",
            "https://127.0.0.1:" + consulPort,
            "CONSUL_CACERT",
            "consul-ca.pem",
            "CONSUL_HTTP_TOKEN",
            MANAGEMENT_TOKEN),
        Await.PATIENCE);
  }
}
