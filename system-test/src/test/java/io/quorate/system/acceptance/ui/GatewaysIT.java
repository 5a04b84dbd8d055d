package io.quorate.system.acceptance.ui;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.microsoft.playwright.options.ColorScheme;
import io.quorate.cli.ExitCode;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.DevCluster.AnotherGateway;
import io.quorate.system.harness.http.Json;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The list of gateways in the CLI and in a browser, while real gateways fill up and end. */
@SlowTest
@Tag(Suite.UI_CLUSTER)
final class GatewaysIT {
  private static DevCluster cluster;
  private static Cli cli;

  @BeforeAll
  static void start() throws Exception {
    DevCluster.Options options = new DevCluster.Options(3, 1, Map.of(), false);
    cluster = DevCluster.start("gateways", options.forBusyMachine());
    cli = new Cli(cluster, cluster.signIn("system"));
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  void aGatewayFillsUpAndCrashes() throws Exception {
    AnotherGateway small = cluster.startGateway(Map.of("QUORATE_LIMITS_MAX_CONNECTIONS", "20"));
    String name = small.url().getAuthority();
    try (Chromium chromium = Chromium.start();
        Screen wide = screen(chromium, ColorScheme.LIGHT, Screen.WIDE);
        Screen narrow = screen(chromium, ColorScheme.DARK, Screen.NARROW)) {
      List<Socket> clients = new ArrayList<>();
      try {
        // A gateway closes a silent connection after some seconds, so each attempt replaces one.
        Await.until(
            "the finding",
            () -> {
              while (clients.size() < 20) {
                clients.add(new Socket(small.url().getHost(), small.url().getPort()));
              }
              clients.remove(0).close();
              return cli.runInProcess("status");
            },
            status ->
                status.exitCode() == ExitCode.DEGRADED
                    && status
                        .out()
                        .matches(
                            "(?s).*" + name + "  up, \\S+, (18|19|20) of 20 connections, 0 of .*")
                    && status.out().contains("the gateway " + name + " has "));
        wide.waitForText("gateway_nearly_full");
        wide.waitForText("the other gateways have room for");
        assertThat(wide.shoot("gateways").axe()).isEmpty();
        assertThat(narrow.shoot("gateways-narrow").axe()).isEmpty();
      } finally {
        for (Socket client : clients) {
          client.close();
        }
      }

      small.process().kill();
      awaitStatus(name + "  silent, last report ");
      wide.waitForText("Its last report was");
      assertThat(wide.shoot("gateways-silent").axe()).isEmpty();
      assertThat(wide.complaints()).isEmpty();
    }
  }

  @Test
  void aGatewayThatShutsDownIsDrainingAndThenStopped() throws Exception {
    AnotherGateway leaving = cluster.startGateway(Map.of("QUORATE_LIMITS_SHUTDOWN_WAIT_MS", "10s"));
    String name = leaving.url().getAuthority();
    awaitStatus(name + "  up, ");

    ProcessHandle.of(leaving.process().pid()).orElseThrow().destroy();

    awaitStatus(name + "  draining, ");
    awaitStatus(name + "  stopped, last report ");
  }

  @Test
  void aNewLeaderOfMetaLearnsOfTheGateways() throws Exception {
    String leader = cluster.admin().get("/admin/v1/groups/meta").required("leader").asText();
    cluster.admin().makeLeader("meta", leader.equals("n1") ? "n2" : "n1");

    Await.until(
        "the list",
        () -> Json.parse(cli.runInProcess("status", "--json").out()).required("gateways"),
        (JsonNode list) ->
            list.required("complete").asBoolean()
                && list.findValuesAsText("name").contains(cluster.url().getAuthority()));
  }

  private static Screen screen(Chromium chromium, ColorScheme scheme, int width) {
    Screen screen = new Screen(chromium.browser(), cluster.url().toString(), scheme, width);
    screen.open("/ui/gateways").signIn("system", "admin", cluster.password());
    return screen;
  }

  private static void awaitStatus(String text) throws InterruptedException {
    Await.until(text, () -> cli.runInProcess("status").out(), out -> out.contains(text));
  }
}
