package io.quorate.system.acceptance.ui;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.options.ColorScheme;
import io.quorate.system.harness.DevCluster;
import io.quorate.testreport.LongTest;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** An operator moves shards and removes a group in a real browser, by keyboard. */
@LongTest
final class MoveUiIT {
  @Test
  void eachDialogShowsItsPlanAndStartsItsJob() throws Exception {
    try (DevCluster cluster =
            DevCluster.start(
                "move-ui",
                new DevCluster.Options(2, Map.of("QUORATE_RAFT_HISTORY_MS", "10s"))
                    .forBusyMachine());
        Chromium chromium = Chromium.start();
        Screen screen =
            new Screen(
                chromium.browser(),
                cluster.url().toString().replaceFirst("/$", ""),
                ColorScheme.LIGHT,
                Screen.WIDE)) {
      screen
          .open("/ui/tenants/default?tab=placement")
          .signIn("system", "admin", cluster.password());
      screen.pressAt("Move…");
      Locator target = screen.page.locator("dialog [name=to]");
      target.selectOption("g1");
      assertThat(target.textContent()).contains("g1: ", "has some of its shards");
      screen.typeAt("Shards", "8-11");
      screen.waitForText("Shards 8-11 of default move from g2 to g1");
      assertThat(screen.shoot("move-plan").axe()).isEmpty();
      screen.pressAt("Move default");
      screen.waitForText("Shards moved.");
      screen.waitForText("12-15");
      assertThat(screen.shoot("move-done").axe()).isEmpty();

      screen.open("/ui/groups/g2").pressAt("Remove the group…");
      screen.waitForText("Shards 12-15 of default move from g2 to g1");
      assertThat(screen.shoot("remove-group").axe()).isEmpty();
      screen.typeAt("Type g2 to confirm", "g2");
      screen.pressAt("Remove g2");
      screen.waitForText("There is no group g2");
      assertThat(cluster.admin().dataGroups()).hasSize(1);
    }
  }
}
