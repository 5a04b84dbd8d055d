package io.quorate.system.acceptance.ui;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.options.ColorScheme;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.KvApi;
import io.quorate.system.harness.http.HttpConnection;
import io.quorate.system.harness.http.Json;
import io.quorate.system.harness.http.Targets;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * An owner in Berlin undoes a deletion by the time that the web UI shows for it, in each possible
 * way.
 */
@SlowTest
@Tag(Suite.UI_KEYS)
final class UndoByTimeIT {
  private static final Map<String, String> ROWS = Map.of("users/ada", "Ada", "users/bob", "Bob");

  @Test
  void theShownTimeWorksInTheUiTheCliAndTheApi() throws Exception {
    var options =
        new DevCluster.Options(1, 2, Map.of("QUORATE_BACKUP_ARCHIVE_INTERVAL_MS", "1000"), false);
    try (Chromium chromium = Chromium.start();
        DevCluster cluster = DevCluster.start("undo-by-time", options.forBusyMachine());
        KvApi http = new KvApi(cluster);
        Screen screen =
            new Screen(
                chromium.browser(),
                cluster.url().toString().replaceFirst("/$", ""),
                ColorScheme.LIGHT,
                Screen.WIDE,
                "Europe/Berlin")) {
      Cli owner = new Cli(cluster, cluster.session());
      Cli staff = new Cli(cluster, cluster.signIn("system"));
      String backup = backUp(staff);
      http.putAll(ROWS);
      screen.open("/ui/").signIn("default", "admin", cluster.password()).link("Backups").waitFor();
      // A restore can reach a state that is a second older than its time.
      Await.until(
          "the keys are three seconds old",
          () -> http.send("GET", "/v1/kv?before=3s", new byte[0]).json().path("items").size(),
          keys -> keys == 2);
      owner.runInProcess("kv", "delete", "--prefix", "users/", "--yes").orFail();
      Await.untilTrue(
          "the deletion is audited",
          () ->
              owner
                  .runInProcess("audit", "list", "--since", "5m")
                  .out()
                  .contains("kv.delete_prefix"));
      backUp(staff);

      String shown =
          screen
              .open("/ui/audit?action=kv.delete_prefix")
              .page
              .locator("tbody tr > *")
              .first()
              .innerText()
              .strip();
      assertThat(shown).matches("[-0-9]{10} [:.0-9]{12} \\+0[12]:00");
      String local = shown.substring(0, shown.lastIndexOf(' '));
      screen.page.getByLabel("Until").fill(local);
      screen.button("Filter").click();
      screen.waitForText("No entry matches the filter.");
      assertThat(http.items("/v1/kv?before=" + Targets.percentEncode(shown))).hasSize(2);
      assertThat(owner.runInProcess("kv", "scan", "--before", shown).orFail().out())
          .contains("users/bob");
      assertThat(owner.runInProcess("audit", "list", "--since", shown).orFail().out())
          .contains("kv.delete_prefix");

      assertThat(
              staff
                  .runInProcess("restore", "start", "--at", shown, "--into", "earlier")
                  .orFail()
                  .err())
          .contains("Using backup " + backup + ",");
      assertThat(keysOf(cluster, "earlier")).containsExactly("users/ada", "users/bob");
      assertThat(owner.runInProcess("restore", "plan", "--at", "1d").err())
          .contains("no backup from before that time");

      screen.open("/ui/backups").waitForText("You can choose a time from");
      screen.chooseInFirstRow("Restore in place…");
      screen.unfold("More options");
      screen.page.getByLabel("As of").fill("latest");
      screen.waitForText("Archived changes are replayed up to the latest one.");
      screen.button("Cancel").click();
      screen.shoot("undo-1-backups").button("Choose a time…").click();
      screen.page.getByLabel("As of").fill(local);
      screen.button("Restore").click();
      screen.waitForJob("Restored into default-r");
      assertThat(
              keysOf(
                  cluster,
                  cluster.admin().get("/admin/v1/restores").at("/items/0/tenant").asText()))
          .hasSize(2);

      http.put("users/eve", "new");
      revert(screen, local);
      assertThat(http.scan("users/")).hasSize(3).containsAllEntriesOf(ROWS);
      assertThat(screen.complaints()).isEmpty();
    }
  }

  private static void revert(Screen screen, String time) {
    screen.open("/ui/keys?prefix=users/").button("Revert…").click();
    screen.page.getByLabel("To the state before").fill(time);
    screen.button("Preview").click();
    screen.waitForText("To bring back (2): users/ada, users/bob");
    screen.waitForText("To delete, because created later (1): users/eve");
    assertThat(screen.shoot("undo-2-revert").axe()).isEmpty();
    screen.page.getByLabel("Only bring back deleted keys").check();
    screen.button("Preview").click();
    screen.button("Revert 2 keys").click();
    screen.waitForJob("2 restored, 0 deleted, 0 skipped.");
    screen.button("Close").click();
    screen.link("bob").waitFor();
  }

  private static String backUp(Cli staff) throws IOException {
    return Json.parse(
            staff
                .runInProcess("backup", "create", "--tenant", "default", "-o", "json")
                .orFail()
                .out())
        .required("id")
        .asText();
  }

  private static List<String> keysOf(DevCluster cluster, String tenant)
      throws IOException, InterruptedException {
    String token =
        cluster
            .admin()
            .send("POST", "/admin/v1/tenants/" + tenant + ":read", "{}")
            .json()
            .required("access_token")
            .asText();
    try (HttpConnection connection = new HttpConnection(cluster.url(), 60_000)) {
      return Await.until(
              tenant + " is served",
              () ->
                  connection.send("GET", "/v1/kv", new byte[0], "Authorization", "Bearer " + token),
              page -> page.status() == 200)
          .json()
          .findValuesAsText("key");
    }
  }
}
