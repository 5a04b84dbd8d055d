package io.quorate.system.acceptance.ui;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.options.ColorScheme;
import io.quorate.client.QuorateClient;
import io.quorate.client.admin.WorkShare;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.DevCluster;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Staff see which tenant causes a group's work, and an owner sees only their own share. */
@SlowTest
@Tag(Suite.UI_CLUSTER)
final class WorkUiIT {
  @Test
  void theBusyTenantIsShownToStaffButNotToItsNeighbour() throws Exception {
    try (Chromium chromium = Chromium.start();
        DevCluster cluster =
            DevCluster.start(
                "work-ui", new DevCluster.Options(1, 1, Map.of(), false).forBusyMachine());
        QuorateClient quiet = cluster.client("default");
        QuorateClient busy = QuorateClient.builder(cluster.url()).build();
        Screen staff = screen(chromium, cluster);
        Screen owner = screen(chromium, cluster)) {
      Cli cli = new Cli(cluster, cluster.signIn("system"));
      String passwordFile = cluster.data().resolve("admin.password").toString();
      cli.runInProcess(
              "tenant", "create", "reports", "--owner", "ann", "--password-file", passwordFile)
          .orFail();
      var _ = busy.auth().login("reports", "ann", cluster.password());
      for (int i = 0; i < 20; i++) {
        busy.kv().put("key", new byte[100_000]);
        quiet.kv().put("key", new byte[1]);
      }

      staff.open("/ui/groups/g1").signIn("system", "admin", cluster.password());
      staff.waitForText("Share of work");
      assertThat(work(staff)).containsPattern("(?s)reports\\s+9\\d\\.\\d %.* ms.*default");
      assertThat(staff.shoot("work-group").axe()).isEmpty();
      assertThat(staff.complaints()).isEmpty();
      assertThat(cli.runInProcess("cluster", "work").out())
          .containsPattern("g1\\s+reports\\s+9\\d");
      assertThat(cli.runInProcess("tenant", "work", "default").out())
          .containsPattern("g1\\s+default")
          .doesNotContain("reports");

      owner.open("/ui/").signIn("default", "admin", cluster.password());
      owner.waitForText("Share of work");
      assertThat(work(owner.shoot("work-home"))).containsPattern("g1\\s+\\d\\.\\d %");
      assertThat(quiet.admin().tenantUsage("default").work())
          .extracting(WorkShare::tenant)
          .containsExactly("default");
    }
  }

  private static Screen screen(Chromium chromium, DevCluster cluster) {
    return new Screen(
        chromium.browser(),
        cluster.url().toString().replaceFirst("/$", ""),
        ColorScheme.LIGHT,
        Screen.WIDE);
  }

  private static String work(Screen screen) {
    return screen.page.locator("section[aria-labelledby=work]").innerText();
  }
}
