package io.quorate.system.acceptance.ui;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.options.ColorScheme;
import io.quorate.system.harness.DevCluster;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An operator reloads the configuration files in a browser. */
@SlowTest
@Tag(Suite.UI_CLUSTER)
final class SettingsPageIT {
  @Test
  void aReloadShowsAWrongLineAndThenWhatDiffersAndWhatNeedsARestart() throws Exception {
    try (Chromium chromium = Chromium.start();
        DevCluster cluster =
            DevCluster.start(
                "settings-page", new DevCluster.Options(1, Map.of()).forBusyMachine());
        Screen screen =
            new Screen(
                chromium.browser(), cluster.url().toString(), ColorScheme.LIGHT, Screen.WIDE)) {
      Path file = cluster.data().resolve("n2/config.yaml");
      String original = Files.readString(file);
      screen.open("/ui/settings").signIn("system", "admin", cluster.password());

      Files.writeString(file, original + "scrub.interval_ms: often\n");
      screen.button("Reload…").click();
      screen.button("Reload").click();
      screen.waitForText("(line " + (original.lines().count() + 1) + ")");

      Files.writeString(file, original + "scrub.interval_ms: 1h\nnode.zone: east\n");
      screen.button("Reload").click();
      screen.waitForText("4 of 4 servers reloaded. Changed: scrub.interval_ms.");
      screen.waitForText("Restart node n2 to change node.zone.");
      assertThat(screen.page.locator("q-server-settings tbody tr").first().innerText())
          .contains(
              "Differs",
              "n2: 1h",
              "n1, n3: 1d",
              "Default: 1d",
              "Reload",
              "Pause between two scrubs");
      Locator rows = screen.page.locator("q-server-settings tbody tr");
      assertThat(rows.locator("th").allInnerTexts().stream().map(String::strip))
          .containsSubsequence("node.id", "auth.access_token_ms");
      assertThat(screen.shoot("settings-reloaded").axe()).isEmpty();

      Locator filter = screen.page.getByLabel("Filter by name or meaning");
      filter.fill("Moves shards");
      screen.page.waitForCondition(() -> rows.count() == 2);
      assertThat(rows.first().innerText()).contains("autopilot.group_bytes", "512MiB (default)");
      screen.page.setViewportSize(360, 780);
      assertThat(screen.shoot("settings-narrow").overflows()).isFalse();
      filter.fill("batch_bytes");
      screen.page.waitForCondition(() -> rows.count() == 1);
      assertThat(rows.innerText()).contains("128KiB", "Restart");
      filter.fill("nonsense");
      screen.waitForText("No setting matches the filter.");
      assertThat(screen.complaints()).isEmpty();
    }
  }
}
