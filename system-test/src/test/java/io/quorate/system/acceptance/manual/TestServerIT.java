package io.quorate.system.acceptance.manual;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.QuorateClient;
import io.quorate.client.admin.TenantInfo;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.Distribution;
import io.quorate.system.harness.TestServerProcess;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code quorate test-server} does what the guide "Test an application" says. */
@SlowTest
@Tag(Suite.MANUAL)
final class TestServerIT {
  @TempDir Path temporary;

  @Test
  void servesTheGuidesRequestsAndLeavesNoFile() throws Exception {
    TestServerProcess server =
        TestServerProcess.start(
            Map.of(
                "TMPDIR",
                temporary.toString(),
                "XDG_CONFIG_HOME",
                temporary.toString(),
                "QUORATE_URL",
                "invalid",
                "QUORATE_TOKEN",
                "invalid",
                "QUORATE_NODE_DATA_DIR",
                temporary.resolve("ignored").toString()));
    try (server) {
      QuorateClient owner = server.client(server.get("token"));
      owner.kv().put("key", new byte[1]);
      assertThat(owner.auth().whoami().roles()).containsExactly("owner");

      List<String> script =
          ManualPage.read("docs/using/TESTING.md")
              .section("A fixture for another language")
              .code("sh");
      Map<String, String> address =
          Map.of("URL", server.get("url"), "OPERATOR_TOKEN", server.get("operator_token"));
      assertThat(
              Command.run(
                      List.of("bash", "-ec", String.join("\n", script)), address, Await.PATIENCE)
                  .orFail()
                  .out())
          .contains("\"api_key\":\"qk_");
      QuorateClient operator = server.client(server.get("operator_token"));
      Await.until(
          "the purge",
          () -> operator.admin().tenants().stream().map(TenantInfo::name).toList(),
          names -> !names.contains("test-1"));
      assertThat(temporary).isNotEmptyDirectory();
    }
    assertThat(server.process().inputReader(UTF_8).readLine()).isNull();
    Await.untilTrue("the deletion", () -> temporary.toFile().list().length == 0);
  }

  /**
   * The pipe to {@code cat} ends when no process is left. The kill comes while the node is creating
   * its files.
   */
  @ParameterizedTest
  @ValueSource(strings = {"kill -9 $server", "kill -9 -- -$server", "kill -9 $BASHPID"})
  void leavesNothingAfterAKillOfItselfItsGroupOrItsParent(String kill) throws Exception {
    String script =
        """
        (
          setsid "$0" test-server &
          server=$!
          until compgen -G "$TMPDIR/*/n1/data/log"; do kill -0 $server || exit; sleep 0.05; done
          %s
          wait
        ) | cat
        """
            .formatted(kill);
    Distribution build = Distribution.find();
    Map<String, String> environment = new HashMap<>(build.environment());
    environment.put("TMPDIR", temporary.toString());
    Command.Ended ended =
        Command.run(
                List.of("bash", "-c", script, build.command().get(0)), environment, Await.PATIENCE)
            .orFail();
    assertThat(ended.out()).as(ended.err()).contains("n1/data/log");
    assertThat(temporary).isEmptyDirectory();
  }
}
