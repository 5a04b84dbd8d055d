package io.quorate.system.acceptance.ui;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.options.ColorScheme;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.ServerProcess;
import io.quorate.testreport.LongTest;
import io.quorate.testreport.ReservedPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** An operator with a browser and a keyboard, and a cluster of which a node was killed. */
@LongTest
final class NodeReplacementIT {

  private ServerProcess added;

  @AfterEach
  void stopTheAddedNode() throws InterruptedException {
    if (added != null) {
      added.kill();
    }
  }

  @Test
  void aLostNodeIsFoundReplacedAndRemovedByKeyboard() throws Exception {
    DevCluster.Options options = new DevCluster.Options(3, 1, Map.of(), false);
    try (DevCluster cluster = DevCluster.start("replacement", options.forBusyMachine());
        Chromium chromium = Chromium.start();
        Screen screen =
            new Screen(
                chromium.browser(),
                cluster.url().toString().replaceFirst("/$", ""),
                ColorScheme.LIGHT,
                Screen.WIDE)) {
      screen.open("/ui/").signIn("system", "admin", cluster.password());
      screen.heading("Healthy").waitFor();
      cluster.node("n2").kill();
      screen.heading("Degraded").waitFor();
      screen.waitForText("Node n2 is unreachable.");
      screen.page.locator("main summary").first().press("Enter");
      screen.waitForText("quorate cluster drain n2");
      assertThat(screen.shoot("outage").axe()).isEmpty();
      addNode(screen, cluster);

      screen.waitForText("Autopilot: ");
      screen.open("/ui/nodes/n2").waitForText("Node n2 is unreachable.");
      screen.waitForText("Autopilot: ");
      screen.button("Replace n2…").waitFor();
      screen.open("/ui/").pressAt("Replace n2…");
      screen.waitForText("moves from n2 to n4");
      screen.waitForText("Node failures tolerated: 0 now, 1 afterwards.");
      screen.shoot("real-4-plan");
      assertThat(screen.axe()).isEmpty();
      screen.typeAt("Type n2 to confirm", "n2");
      screen.pressAt("Replace n2");
      screen.waitForText("It has no replicas.");
      screen.waitForText("The data is safe");

      screen.pressAt("Remove n2…");
      screen.typeAt("Type n2 to confirm", "n2");
      screen.pressAt("Remove n2 from the cluster");

      screen.heading("Healthy").waitFor();

      screen.pressAt("Jobs");
      screen.waitForText("Move g1, meta from n2 to n4");
      assertThat(screen.axe()).isEmpty();
      screen.shoot("real-5-jobs");

      screen.pressAt("Groups");
      screen.pressAt("Add a group…");
      screen.waitForText("will have the voters");
      screen.pressAt("Add a group");
      screen.link("g2").waitFor();
      screen.pressAt("g2");
      screen.heading("g2").waitFor();
      assertThat(screen.complaints()).isEmpty();
    }
  }

  /** Starts a node with nothing but the files that the dialog shows. */
  private void addNode(Screen screen, DevCluster cluster) throws IOException {
    Path home = Files.createDirectory(cluster.data().resolve("added"));
    screen.pressAt("Add node…");
    screen.button("Create the configuration").waitFor();
    screen.typeAt("Name", "n4");
    screen.typeAt("Address", "127.0.0.1:" + ReservedPort.next());
    screen.typeAt("Metrics address", "127.0.0.1:" + ReservedPort.next());
    screen.typeAt("Data directory", "data");
    screen.pressAt("Create the configuration");
    for (String name : List.of("node.yaml", "join.token")) {
      Files.writeString(
          home.resolve(name), screen.page.locator("pre[aria-label='" + name + "']").textContent());
    }
    assertThat(Files.readString(home.resolve("node.yaml"))).contains("data_dir: \"data\"");
    assertThat(screen.shoot("add-node").axe()).isEmpty();
    List<String> command =
        cluster.distribution().command("node", "--config", home.resolve("node.yaml").toString());
    added =
        ServerProcess.planned(
            "n4",
            cluster.data(),
            command,
            cluster.distribution().environment(),
            home.resolve("n4.log"));
    added.restart();
    screen.waitForJob("n4 has joined.");
    screen.pressAt("Close");
  }
}
