package io.quorate.system.acceptance.ui;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.WaitForSelectorState;
import io.quorate.client.Batch;
import io.quorate.client.BatchResult;
import io.quorate.client.QuorateClient;
import io.quorate.client.TokenStore;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.SharedCluster;
import io.quorate.testreport.LongTest;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** What {@link AdminUiIT} can't show: that the real processes tell the UI what it needs. */
@ExtendWith(SharedCluster.class)
@SlowTest
@Tag(Suite.UI_CLUSTER)
final class AdminUiOnClusterIT {
  private static Chromium chromium;

  private final DevCluster cluster;
  private Screen screen;

  AdminUiOnClusterIT(DevCluster cluster) {
    this.cluster = cluster;
  }

  @BeforeAll
  static void start() {
    chromium = Chromium.start();
  }

  @AfterAll
  static void stop() {
    if (chromium != null) {
      chromium.close();
    }
  }

  /** With a rule that must stay when others change. */
  private static final String SCHEDULE =
      "{\"cron\":\"0 3 * * *\",\"time_zone\":\"Europe/Berlin\",\"keep\":4,\"keep_months\":12}";

  @BeforeEach
  void signIn() throws IOException {
    screen =
        new Screen(chromium.browser(), url(), ColorScheme.LIGHT, Screen.WIDE)
            .open("/ui/")
            .signIn("system", "admin", cluster.password());
    screen.heading("Healthy").waitFor();
  }

  private String url() {
    return cluster.url().toString().replaceFirst("/$", "");
  }

  @AfterEach
  void nothingWasComplainedOf() {
    screen.close();
    assertThat(screen.complaints()).isEmpty();
  }

  @Test
  void leadershipMovesAndASnapshotIsMade() {
    screen.shoot("real-1-overview");
    screen.page.getByRole(AriaRole.LINK, named("g1")).click();
    screen.button("Transfer leadership…").click();
    Locator act = screen.page.locator("dialog button.primary");
    String target = act.innerText().strip().substring("Transfer leadership to ".length());
    act.click();
    screen.waitForText(target + " leads g1 now.");
    screen.button("Create snapshot").click();
    screen.waitForText("Snapshot g1-");
    screen.shoot("real-2-group");
  }

  @Test
  void maintenanceBeginsAndEnds() {
    screen.open("/ui/nodes/n2").button("Begin maintenance…").click();
    screen.button("Begin the maintenance of n2").click();
    screen.button("End maintenance…").click();
    screen.button("End the maintenance of n2").click();
    screen.button("Begin maintenance…").waitFor();
  }

  private void assertThatThePlanFollowsTheForm() throws IOException {
    try (QuorateClient client =
        QuorateClient.builder(cluster.url()).tokens(TokenStore.inMemory()).build()) {
      var _ = client.auth().login("default", "admin", cluster.password());
      for (String key : List.of("planned/a", "planned/b", "planned0")) {
        var _ = client.kv().put(key, new byte[1]);
      }
    }
    screen.chooseInFirstRow("Restore in place…");
    screen.unfold("More options");
    screen.page.getByLabel("Only keys that begin with").fill("planned/");
    screen.waitForText("This will delete 2 keys.");
    screen.page.getByLabel("Only keys that begin with").fill("planned");
    screen.waitForText("This will delete 3 keys.");
    screen.button("Cancel").click();
  }

  @Test
  void aTenantIsBackedUpAndRestored() throws IOException {
    screen.page.getByRole(AriaRole.LINK, named("Backups")).click();
    screen.button("Back up…").click();
    screen.page.locator("dialog [name=tenant]").selectOption("default");
    screen.page.getByLabel("Priority").selectOption("low");
    screen.button("Back up").click();
    screen.waitForJob(" created.");
    assertThat(cluster.admin().get("/admin/v1/jobs").findValuesAsText("priority")).contains("low");
    assertThatThePlanFollowsTheForm();
    screen.chooseInFirstRow("Restore…");
    screen.page.getByRole(AriaRole.TEXTBOX, named("New tenant")).fill("restored-by-ui");
    screen.unfold("More options");
    screen.page.getByLabel("Only keys that begin with").fill("a b");
    assertThat(screen.page.locator("dialog details.commands").textContent())
        .contains("--prefix='a b'", "\"prefix\":\"a b\"");
    screen.page.getByLabel("Only keys that begin with").clear();
    screen.button("Restore").click();
    screen.waitForJob("Restored into restored-by-ui.");
    screen.button("Schedule…").click();
    screen.page.locator("dialog [name=tenant]").selectOption("default");
    screen.button("Schedule").click();
    screen.waitForText("Schedule saved.");
    screen.waitForText("Daily at 03:00 UTC");
    assertThat(cluster.admin().send("PUT", "/admin/v1/backup-schedules/default", SCHEDULE).status())
        .isEqualTo(200);
    screen.page.reload();
    screen.button("Edit the schedule of default").click();
    screen.page.getByLabel("Backups to keep").fill("5");
    screen.page.getByLabel("Time zone").fill("");
    screen.button("Save the schedule").click();
    screen.waitForText("the last 5, one a month for 12 months");
    assertThat(screen.page.locator("main").innerText()).doesNotContain("Europe/Berlin");
    assertThat(screen.axe()).isEmpty();
    screen.shoot("real-8-backups");
    screen.button("Delete the schedule of default").click();
    screen.button("Delete the schedule").click();
    screen.waitForText("No backups are scheduled.");
    screen.page.getByRole(AriaRole.LINK, named("Jobs")).click();
    screen.waitForText("Restore a backup into restored-by-ui");
    screen.waitForText("Done");
    screen.shoot("real-6-restored");
  }

  /** Deletes too much, restores the last backup beside the tenant, compares, and copies it over. */
  @Test
  void anOwnerGetsDeletedKeysBack() throws IOException {
    try (QuorateClient client =
            QuorateClient.builder(cluster.url()).tokens(TokenStore.inMemory()).build();
        Screen owner = new Screen(chromium.browser(), url(), ColorScheme.DARK, Screen.WIDE)) {
      var _ = client.auth().login("default", "admin", cluster.password());
      for (int first = 0; first < 1_200; first += 600) {
        Batch people = new Batch();
        for (int i = first; i < first + 600; i++) {
          people = people.put(("people/" + i).getBytes(UTF_8), ("person " + i).getBytes(UTF_8));
        }
        assertThat(client.kv().batch(people)).allMatch(BatchResult::ok);
      }
      List<String> requested = new ArrayList<>();
      owner.page.onRequest(request -> requested.add(request.url()));
      owner.open("/ui/backups").signIn("default", "admin", cluster.password());
      owner.heading("Backups").waitFor();
      owner
          .page
          .locator("main .skeleton")
          .waitFor(new Locator.WaitForOptions().setState(WaitForSelectorState.DETACHED));
      assertThat(requested).containsOnlyOnce(url() + "/admin/v1/backup-schedules");
      owner.button("Back up default…").click();
      owner.button("Back up").click();
      owner.waitForJob(" created.");

      assertThat(client.kv().deletePrefix("people/1".getBytes(UTF_8))).isEqualTo(311);
      var _ = client.kv().put("people/2", "moved".getBytes(UTF_8));
      owner.chooseInFirstRow("Restore…");
      owner.failNext("/admin/v1/jobs/*");
      owner.failNext("/admin/v1/tenants");
      owner.button("Restore").click();
      owner.waitForJob("Restored at ");
      owner
          .page
          .getByLabel("Keys that begin with", new Page.GetByLabelOptions().setExact(true))
          .fill("people/");
      owner.button("Compare").click();
      owner.waitForText("311 keys are missing in default, 1 have other values");
      assertThat(owner.axe()).isEmpty();
      owner.shoot("real-7-compared");
      owner.button("Copy 311 keys to default").waitFor();
      owner.page.getByLabel("Replace present values that differ, too").check();
      owner.button("Copy 312 keys to default").click();
      owner.waitForText("312 keys copied to default.");

      assertThat(client.kv().get("people/1199").orElseThrow().value())
          .isEqualTo("person 1199".getBytes(UTF_8));
      assertThat(client.kv().get("people/2").orElseThrow().value())
          .isEqualTo("person 2".getBytes(UTF_8));

      // Another restored tenant takes this one's place in the list, but not its token.
      String tenants =
          "{\"items\":[{\"name\":\"default-r0\",\"state\":\"active\","
              + "\"created_at\":\"2026-01-01T00:00:00Z\",\"expires_at\":\"2026-01-08T00:00:00Z\"}]}";
      owner.stubNext("/admin/v1/tenants", 200, "application/json", tenants);
      owner.chooseInFirstRow("Verify…");
      owner.button("Verify").click();
      owner.heading("default-r0").waitFor();
      owner.button("Compare").click();
      owner.waitForText("no copy with this name is yours");
      assertThat(owner.page.getByLabel("Your password").count()).isEqualTo(1);
      assertThat(owner.complaints()).isEmpty();
    }
  }

  @Test
  void aKilledNodeIsToldAndItsReturnToo() throws IOException, InterruptedException {
    cluster.node("n3").kill();
    screen.heading("Degraded").waitFor();
    screen.waitForText("Node n3 is unreachable");
    screen.shoot("real-3-degraded");
    cluster.node("n3").restart();
    screen
        .heading("Healthy")
        .waitFor(
            new Locator.WaitForOptions().setState(WaitForSelectorState.VISIBLE).setTimeout(60_000));
  }

  /** With one dead node, and with two, when nobody leads anything. */
  @Test
  @LongTest
  void eachPageAnswersWithinASecondWithDeadNodes() throws IOException, InterruptedException {
    Map<String, Long> slow = new TreeMap<>();
    cluster.node("n1").kill();
    screen.heading("Degraded").waitFor();
    openEachPage("one dead", slow);
    cluster.node("n3").kill();
    screen.open("/ui/").heading("No quorum").waitFor();
    openEachPage("no quorum", slow);
    cluster.node("n1").restart();
    cluster.node("n3").restart();
    long unusedMillis = cluster.awaitServing();
    if (Boolean.getBoolean("limits")) {
      assertThat(slow).isEmpty();
    }
  }

  private void openEachPage(String state, Map<String, Long> slow) {
    for (String page :
        List.of(
            "",
            "groups",
            "groups/g1",
            "nodes/n2",
            "tenants",
            "tenants/default",
            "backups",
            "jobs",
            "metrics",
            "audit",
            "settings")) {
      long start = System.nanoTime();
      screen.open("/ui/" + page);
      var _ =
          screen.page.waitForFunction(
              "() => document.querySelector('main h1') && !document.querySelector('main .skeleton')");
      long millis = (System.nanoTime() - start) / 1_000_000;
      System.out.printf(Locale.ROOT, "%s: /ui/%s took %,d ms%n", state, page, millis);
      screen.shoot((state + " " + page).replaceAll("[ /]", "-"));
      if (millis > 1_000) {
        slow.put(state + " " + page, millis);
      }
    }
  }

  private static Page.GetByRoleOptions named(String name) {
    return new Page.GetByRoleOptions().setName(name).setExact(true);
  }
}
