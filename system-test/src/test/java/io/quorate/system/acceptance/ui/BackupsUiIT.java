package io.quorate.system.acceptance.ui;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.options.ColorScheme;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.DevCluster;
import io.quorate.testreport.SlowTest;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The page of backups, on a cluster without an archive. */
@SlowTest(seconds = 60)
final class BackupsUiIT {
  @AutoClose private static Chromium chromium;
  @AutoClose private static DevCluster cluster;

  @AutoClose
  private final Screen screen =
      new Screen(chromium.browser(), cluster.url().toString(), ColorScheme.LIGHT, Screen.WIDE);

  @BeforeAll
  static void start() throws Exception {
    chromium = Chromium.start();
    Map<String, String> settings = Map.of("QUORATE_BACKUP_ARCHIVE_INTERVAL_MS", "0");
    cluster =
        DevCluster.start(
            "backups-ui", new DevCluster.Options(1, 1, settings, false).forBusyMachine());
  }

  @AfterEach
  void theBrowserHasNoComplaints() {
    assertThat(screen.complaints()).isEmpty();
  }

  @Test
  void anOpenMenuFloatsAndStaysWithItsBackup() throws IOException {
    String older = backUp();
    Locator opener = open("system").button("Actions for " + older);
    Locator row = screen.page.locator("tr:has-text('" + older + "')");
    Locator menu = screen.page.locator(":popover-open");
    double height = row.boundingBox().height;
    opener.click();
    assertThat(row.boundingBox().height).isEqualTo(height);
    assertThat(screen.shoot("backups-menu").axe()).isEmpty();

    String newer = backUp();
    // Only a job that the page has seen running makes it read the list again.
    screen.page.evaluate("document.querySelector('q-backups').load()");
    screen.button("Actions for " + newer).waitFor();
    assertThat(menu.boundingBox().y - opener.boundingBox().y).isBetween(0.0, height);
    screen.button("Delete…").click();
    screen.waitForText("Type " + older + " to confirm");
    assertThat(menu.count()).isZero();
    screen.button("Cancel").click();
    assertThat(opener.evaluate("button => button === document.activeElement")).isEqualTo(true);

    opener.press("Enter");
    screen.page.keyboard().press("Tab");
    assertThat(screen.focused()).isEqualTo("Restore…");
    screen.page.keyboard().press("Escape");
    assertThat(menu.count()).isZero();

    opener.click();
    assertThat(menu.count()).isOne();
    screen.heading("Backups").click();
    assertThat(menu.count()).isZero();
  }

  private Screen open(String tenant) {
    return screen.open("/ui/backups").signIn(tenant, "admin", cluster.password());
  }

  private static String backUp() throws IOException {
    staff("backup create --tenant default");
    return cluster.admin().get("/admin/v1/backups").requiredAt("/items/0/backup_id").asText();
  }

  private static void staff(String command) throws IOException {
    var unused =
        new Cli(cluster, cluster.signIn("system")).runInProcess(command.split(" ")).orFail();
  }
}
