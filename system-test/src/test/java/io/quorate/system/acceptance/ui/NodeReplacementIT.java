package io.quorate.system.acceptance.ui;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.options.ColorScheme;
import io.quorate.system.harness.DevCluster;
import io.quorate.testreport.LongTest;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** An operator with a browser and a keyboard, and a cluster of which a node was killed. */
@LongTest(seconds = 40)
final class NodeReplacementIT {

  @Test
  void aLostNodeIsFoundReplacedAndRemovedByKeyboard() throws Exception {
    DevCluster.Options options = new DevCluster.Options(4, 1, Map.of(), false);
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
      screen.waitForText("quorate cluster drain n2");

      screen.pressAt("n2");
      screen.heading("n2").waitFor();
      screen.pressAt("Move its replicas to other nodes…");
      screen.waitForText("It can lose 1 of them (now 0).");
      screen.shoot("real-4-plan");
      assertThat(screen.axe()).isEmpty();
      screen.typeAt("Type n2 to confirm", "n2");
      screen.pressAt("Move the replicas of n2");
      screen.waitForText("It has no replicas.");

      screen.pressAt("Remove n2 from the cluster…");
      screen.typeAt("Type n2 to confirm", "n2");
      screen.pressAt("Remove n2 from the cluster");
      screen.heading("There is no node n2").waitFor();
      screen.pressAt("Go to the overview");
      screen.heading("Healthy").waitFor();

      screen.pressAt("Jobs");
      screen.waitForText("node.drain node/n2");
      assertThat(screen.axe()).isEmpty();
      screen.shoot("real-5-jobs");

      screen.pressAt("Groups");
      screen.pressAt("Add a group…");
      screen.waitForText("has the voters");
      screen.pressAt("Add a group");
      screen.link("g2").waitFor();
      screen.pressAt("g2");
      screen.heading("g2").waitFor();
      assertThat(screen.complaints()).isEmpty();
    }
  }
}
