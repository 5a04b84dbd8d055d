package io.quorate.system.acceptance.ui;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.options.ColorScheme;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.DevCluster;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An operator's tasks on a node's page, in a browser. */
@SlowTest
@Tag(Suite.UI_CLUSTER)
final class NodePageIT {
  @Test
  void aNodeRejoinsWithANewDiskAndIsUsedAgainAfterADrain() throws Exception {
    DevCluster.Options options = new DevCluster.Options(4, 1, Map.of(), false);
    try (Chromium chromium = Chromium.start();
        DevCluster cluster = DevCluster.start("node-page", options.forBusyMachine());
        Screen screen =
            new Screen(
                chromium.browser(), cluster.url().toString(), ColorScheme.LIGHT, Screen.WIDE)) {
      cluster.node("n2").kill();
      Path data = cluster.data().resolve("n2/data");
      Files.move(data, data.resolveSibling("lost"));
      cluster.node("n2").restart();
      screen.open("/ui/nodes/n2").signIn("system", "admin", cluster.password());
      screen.waitForJob("quorate cluster rejoin n2");
      assertThat(screen.shoot("new-disk").axe()).isEmpty();

      screen.button("Rejoin with its new disk…").click();
      screen.page.getByLabel("Type n2 to confirm").waitFor();

      screen.open("/ui/").waitForText("Node n2 runs without its data.");
      screen.waitForText("1 without data");
      assertThat(screen.shoot("new-disk-overview").axe()).isEmpty();
      screen.button("Rejoin n2…").click();
      screen.page.getByLabel("Type n2 to confirm").fill("n2");
      screen.button("Rejoin n2 with its new disk").click();
      screen.waitForJob("n2 has rejoined.");
      cluster.awaitAgreement();

      screen.open("/ui/nodes/n2").button("Move its replicas to other nodes…").click();
      screen.waitForText("Last backup of the cluster: none");
      screen.button("Back up first").click();
      screen.waitForJob("Last backup of the cluster: system-");
      screen.page.getByLabel("Type n2 to confirm").fill("n2");
      screen.shootDialog("drain").button("Move the replicas of n2").click();
      screen.waitForJob("Replicas of n2 moved.");
      screen.waitForText("Drained");
      assertThat(new Cli(cluster, cluster.signIn("system")).runInProcess("cluster", "nodes").out())
          .containsPattern("n2 .*, drained");
      screen.button("Use it again…").click();
      screen.button("Use n2 again").click();
      screen.waitForText("n2 is no longer drained.");
      assertThat(screen.complaints()).isEmpty();
    }
  }
}
