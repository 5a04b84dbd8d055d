package io.quorate.system.acceptance.ui;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.options.ColorScheme;
import io.quorate.client.QuorateClient;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.KvApi;
import io.quorate.system.harness.http.Json;
import io.quorate.system.harness.http.Session;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An owner finds out in the web UI who changed a key, and what it was before. */
@SlowTest
@Tag(Suite.UI_KEYS)
final class KeyHistoryUiIT {
  private static final String PASSWORD = "a staple for the horse";
  private static final String CHECKOUT = "/ui/keys?prefix=config/&key=config/checkout";
  private static final byte[] NONE = {};

  @AutoClose private static Chromium chromium;
  @AutoClose private static DevCluster cluster;

  @AutoClose
  private final Screen screen =
      new Screen(chromium.browser(), cluster.url().toString(), ColorScheme.LIGHT, Screen.WIDE);

  @BeforeAll
  static void start() throws Exception {
    chromium = Chromium.start();
    var options = new DevCluster.Options(1, 2, Map.of("QUORATE_RAFT_HISTORY_MS", "10s"), false);
    cluster = DevCluster.start("key-history-ui", options.forBusyMachine());
    createUser("default", "ada", "writer");
  }

  @AfterEach
  void theBrowserHasNoComplaints() {
    assertThat(screen.complaints()).isEmpty();
  }

  private static void createUser(String tenant, String name, String role) {
    try (QuorateClient staff = cluster.client("system")) {
      var _ = staff.identities(tenant).createUser(name, List.of(role), PASSWORD);
    }
  }

  private static KvApi as(String tenant, String user) {
    return new KvApi(cluster.url(), new Session(cluster.url(), tenant, user, PASSWORD));
  }

  private static String asStaff(String command) throws IOException {
    return new Cli(cluster, cluster.signIn("system"))
        .runInProcess(command.split(" "))
        .orFail()
        .out();
  }

  private String difference() {
    return screen.page.locator(".differences").textContent();
  }

  @Test
  void aBadChangeIsUndoneAfterTheWindowAMoveAndARestartAndInARestoredTenant() throws Exception {
    try (KvApi owner = new KvApi(cluster);
        KvApi ada = as("default", "ada")) {
      owner.put("config/checkout", "none");
      screen
          .open(CHECKOUT)
          .signIn("default", "admin", cluster.password())
          .button("History")
          .click();
      screen.button("Keep versions of config/…").click();
      screen.button("Set the rule").click();
      screen.waitForText("A rule keeps 10 versions of keys that begin with config/.");
      long good = owner.put("config/checkout", "good");
      ada.put("config/checkout", "bad");
      Await.until(
          "the window has passed",
          () -> owner.send("GET", "/v1/kv/config/checkout?revision=" + good, NONE).status(),
          status -> status == 410);
    }
    asStaff("tenant move default --shards 0-7 --to g2 --yes");
    asStaff("tenant move default --shards 8-15 --to g1 --yes");
    String backup =
        Json.parse(asStaff("backup create --tenant default -o json")).required("id").asText();
    asStaff("restore start " + backup + " --into restored");
    createUser("restored", "bob", "owner");
    cluster.killAll();
    cluster.startAgain();
    cluster.awaitServing();

    screen.open(CHECKOUT);
    undoTheLastChange();
    screen.button("Sign out").click();
    screen.heading("Sign in to Quorate").waitFor();
    screen.open(CHECKOUT).signIn("restored", "bob", PASSWORD);
    undoTheLastChange();
    try (KvApi first = as("default", "ada");
        KvApi restored = as("restored", "bob")) {
      assertThat(first.scan("config/")).containsEntry("config/checkout", "good");
      assertThat(restored.scan("config/")).containsEntry("config/checkout", "good");
    }
  }

  private void undoTheLastChange() {
    assertThat(screen.page.getByText("Last changed").innerText())
        .containsPattern("Last changed [-0-9]{10} [:0-9]{8} UTC by ada");
    screen.button("History").click();
    screen.waitForText("A rule keeps");
    List<String> rows = screen.page.locator(".version").allInnerTexts();
    assertThat(rows).hasSize(3);
    assertThat(rows.get(0)).contains("Changed", "UTC by ada", "Current");
    assertThat(rows.get(1)).contains("UTC by admin", "kept");

    screen.page.locator(".version button").nth(1).click();
    assertThat(difference()).isEqualTo("− bad\n+ good\n");
    screen.button("With the version before").click();
    assertThat(difference()).isEqualTo("− none\n+ good\n");
    assertThat(screen.shoot("history-kept").axe()).isEmpty();
    screen.page.locator(".version button").first().click();
    assertThat(difference()).isEqualTo("− good\n+ bad\n");
    screen.page.getByText("Restore revision").click();
    screen.waitForText("Saved as revision");
  }

  @Test
  void aDeletedSecretIsPurgedAndItsRuleRemoved() throws Exception {
    screen
        .open("/ui/")
        .signIn("default", "admin", cluster.password())
        .button("Add a rule…")
        .click();
    screen.button("Set the rule").click();
    screen.waitForText("Either enter a prefix, or tick All keys.");
    screen.page.getByLabel("Prefix").fill("secrets/");
    assertThat(screen.shoot("rule-dialog").axe()).isEmpty();
    screen.button("Set the rule").click();
    screen.button("Edit the rule for keys that begin with secrets/").click();
    screen.page.locator("[name=versions]").fill("3");
    screen.button("Set the rule").click();
    screen.waitForText("Rule saved.");
    assertThat(screen.shoot("rules").axe()).isEmpty();

    try (KvApi ada = as("default", "ada")) {
      screen.open("/ui/keys?prefix=secrets/");
      screen.button("Watch changes").click();
      screen.waitForText("None since you began to watch.");
      ada.put("secrets/token", "by mistake");
      assertThat(screen.page.locator(".changes li").innerText()).contains("written", "by ada");
      screen.shoot("watch-authors");
      assertThat(ada.send("DELETE", "/v1/kv/secrets/token", NONE).status()).isEqualTo(204);

      screen
          .open("/ui/keys?prefix=secrets/&key=secrets/token")
          .waitForText("A rule keeps 3 versions");
      assertThat(screen.page.locator(".versions").innerText())
          .containsPattern("Deleted\\s+.* by ada")
          .contains("by mistake");
      screen.shoot("history-deleted").button("Purge earlier versions…").click();
      screen.waitForText("Other keys keep their history");
      assertThat(screen.shoot("history-purge").axe()).isEmpty();
      screen.typeAt("Type purge to confirm", "purge\n");
      screen.waitForText("The history has no version of this key.");
      assertThat(ada.items("/v1/history?key=secrets/token")).isEmpty();
    }

    screen.button("Sign out").click();
    screen.heading("Sign in to Quorate").waitFor();
    screen.open("/ui/tenants/default?tab=versions").signIn("system", "admin", cluster.password());
    screen.button("Remove the rule for keys that begin with secrets/").click();
    screen.button("Remove the rule").click();
    screen.waitForText("Rule removed.");
    assertThat(
            cluster
                .admin()
                .get("/admin/v1/tenants/default/version-rules")
                .findValuesAsText("prefix"))
        .doesNotContain("secrets/");
  }
}
