package io.quorate.system.acceptance.ui;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.ColorScheme;
import io.quorate.client.QuorateClient;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.DevCluster;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The page of backups, on a cluster without an archive. */
@SlowTest
@Tag(Suite.UI_CLUSTER)
final class BackupsUiIT {
  private static final String UPGRADING = "{\"code\":\"conflict\",\"detail\":\"upgrading\"}";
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

  @Test
  void aBackupIsDownloadedWithANewKeyAndUploadedAgain(@TempDir Path directory) throws IOException {
    byte[] value = new byte[1_500_000];
    new Random(1).nextBytes(value);
    String backup;
    try (QuorateClient owner = cluster.client("default")) {
      var _ = owner.kv().put("large", value);
      backup = backUp();
      var _ = owner.kv().delete("large");
    }
    open("default").button("Actions for " + backup).click();
    screen.button("Download…").click();
    Path key = screen.page.waitForDownload(screen.button("Create and save a key")::click).path();
    assertThat(screen.shoot("backups-download").axe()).isEmpty();
    Path file = directory.resolve("default.qbackup");
    screen.page.waitForDownload(screen.button("Download")::click).saveAs(file);
    screen.waitForText("Backup " + backup + " downloaded.");

    screen.button("Upload…").click();
    screen.page.locator("[type=file]").setInputFiles(file);
    screen.page.getByLabel("Key, if the file").fill("not a key");
    screen.button("Upload").click();
    screen.waitForText("The key must be 32 bytes in base64.");
    screen.page.getByLabel("Key, if the file").fill(Files.readString(key).strip());
    screen.button("Upload").click();
    screen.waitForText("uploaded and checked.");
    screen.page.locator("tr:has-text('upload-'):has-text('Uploaded')").waitFor();
    screen.shoot("backups-uploaded");
  }

  @Test
  void aRestoreInPlaceNamesItsChangesAboveTheConfirmation() throws IOException {
    try (QuorateClient owner = cluster.client("default")) {
      for (int i = 1; i <= 8; i++) {
        var _ = owner.kv().put("config/" + i, new byte[] {1});
      }
      var _ = backUp();
      for (int i = 1; i <= 6; i++) {
        var _ = owner.kv().delete("config/" + i);
      }
      for (String key : List.of("config/7", "config/new", "other")) {
        var _ = owner.kv().put(key, new byte[] {2});
      }
    }
    open("default").chooseInFirstRow("Restore in place…");
    screen.waitForText("This will bring back 6 keys, change 1 and delete 2.");
    assertThat(screen.focused()).isEqualTo("Cancel");
    assertThat(screen.page.locator("dialog input").last().getAttribute("name")).isEqualTo("word");
    assertThat(screen.page.getByLabel("As of").count()).isZero();

    screen.unfold("More options");
    screen.page.getByLabel("Only keys that begin with").fill("config/");
    screen.waitForText("This will bring back 6 keys, change 1 and delete 1.");
    screen.heading("Restore config/ of default in place").waitFor();
    screen.button("Replace the keys with this prefix").waitFor();
    screen.waitForText(
        "To bring back (6): config/1, config/2, config/3, config/4, config/5, config/6");
    screen.waitForText("To change (1): config/7");
    screen.waitForText("To delete (1): config/new");
    assertThat(screen.shoot("backups-in-place").axe()).isEmpty();
    screen.typeAt("Type default to confirm", "default\n");
    screen.waitForJob(
        "Restored config/ of default in place. 6 keys brought back, 1 changed, 1 deleted.");
    screen.waitForText("in place, with the prefix config/.");
    assertThat(screen.shoot("backups-restored").page.locator("main .primary").count()).isOne();
  }

  @Test
  void aRestoreInPlaceShowsWhatItsPatternsMatch() throws IOException {
    try (QuorateClient owner = cluster.client("default")) {
      List<String> keys = List.of("picked/a/shop/x", "picked/b/shop/x", "picked/a/blog/x");
      keys.forEach(key -> owner.kv().put(key, new byte[] {1}));
      var _ = backUp();
      keys.forEach(key -> owner.kv().delete(key));
    }
    open("default").chooseInFirstRow("Restore in place…");
    screen.unfold("More options");
    screen.page.getByLabel("Several prefixes").fill("typo/");
    screen.page.getByLabel("Patterns").fill("picked/*/shop/");
    screen.page.getByLabel("Online").check();
    screen.waitForText("picked/*/shop/: 2 keys, 2 to bring back");
    screen.waitForText("picked/b/shop/: 1 key, 1 to bring back");
    screen.waitForText("typo/: 0 keys");
    assertThat(screen.shoot("backups-patterns").axe()).isEmpty();
    screen.typeAt("Type default to confirm", "default\n");
    screen.waitForJob("Restored the selected keys of default in place. 2 keys brought back");
  }

  @Test
  void aRestoreShowsItsWarningAndItsPlanWithoutScrolling() throws IOException {
    var _ = backUp();
    String tenants =
        IntStream.range(0, 6)
            .mapToObj(i -> "{\"name\":\"team-%s\",\"groups\":[\"g1\"]}".formatted(i))
            .collect(Collectors.joining(","));
    screen.stubNext(
        "/admin/v1/backups/*:plan-restore",
        200,
        "application/json",
        """
        {"kind":"in_place","created_at":"2026-01-01T00:00:00Z","keys":9,"size_bytes":9,"estimated_seconds":1,
         "warning":"transactions over several groups can be torn","tenants":[%s],
         "comparison":{"changes":{"undeleted":0,"overwritten":0,"deleted":2,"skipped":0}}}\
        """
            .formatted(tenants));
    screen.page.setViewportSize(Screen.WIDE, 800);
    open("system").chooseInFirstRow("Restore in place…");

    for (String text : List.of("can be torn", "This will delete 2 keys", "The backup is of")) {
      assertThat(isInSight(text)).as(text).isTrue();
    }
    assertThat(screen.page.getByText("team-0").isVisible()).isFalse();
    assertThat(screen.page.getByLabel("Priority").isVisible()).isFalse();
    assertThat(screen.shootDialog("backups-warning").axe()).isEmpty();

    screen.unfold("6 tenants");
    screen.unfold("More options");
    screen.page.getByLabel("Priority").focus();
    assertThat(isInSight("can be torn")).isTrue();
    screen.shoot("backups-warning-scrolled");
  }

  /** Whether a text of the dialog is neither scrolled away nor covered. */
  private boolean isInSight(String text) {
    return (boolean)
        screen
            .page
            .locator("dialog")
            .getByText(text)
            .evaluate(
                """
                text => {
                  const box = text.getBoundingClientRect();
                  return [box.top + 2, box.bottom - 2].every((y) => text.contains(document.elementFromPoint(box.left + 2, y)));
                }\
                """);
  }

  @Test
  void theTimelineTellsPausesFromMissingChanges() throws IOException {
    var _ = backUp();
    screen.page.route(
        Pattern.compile("backup-status\\?tenant=default"),
        route ->
            route.fulfill(
                new Route.FulfillOptions()
                    .setBody(
                        """
                        {"checked_at":"2027-01-01T12:00:00Z","archive":true,"complete":true,"tenants":[
                         {"tenant":"default","newest_at":"2027-01-01T11:50:00Z","backup_at":"2027-01-01T11:00:00Z",
                          "key_ids":["k1"],"gaps":2,"recent_gaps":1,"recent_gap_ms":2000,"ranges":[
                           {"from":"2027-01-01T09:00:00Z","to":"2027-01-01T10:40:00Z","backup_id":"b1","gap_after":"missing"},
                           {"from":"2027-01-01T11:00:00Z","to":"2027-01-01T11:30:00Z","backup_id":"b2","gap_after":"pause"},
                           {"from":"2027-01-01T11:30:02Z","to":"2027-01-01T11:50:00Z","backup_id":"b2","gap_after":"pending"}]}]}\
                        """)));

    open("system")
        .waitForText(
            "from 2027-01-01 09:00:00 UTC to 2027-01-01 11:50:00 UTC, except in 1 pause and 1 other gap.");

    assertThat(screen.page.locator("[data-label=Gaps]").allInnerTexts())
        .contains("1 gap, 2 s\nsince the backup of 2027-01-01 11:00:00 UTC");
    assertThat(screen.page.locator("[data-label='Encryption key']").allInnerTexts()).contains("k1");
    assertThat(screen.page.locator(".timeline > svg .pause").boundingBox().height)
        .isLessThan(screen.page.locator(".timeline > svg .missing").boundingBox().height / 2);
    screen.page.getByText("Show as a table").click();
    screen.page.locator(".timeline table").waitFor();
    assertThat(screen.page.locator(".timeline [data-label=State]").allInnerTexts())
        .containsExactly(
            "Not archived yet",
            "Restorable",
            "Pause: no changes are missing",
            "Restorable",
            "Changes are missing",
            "Restorable");
    assertThat(screen.shoot("backups-timeline").axe()).isEmpty();
    screen.page.setViewportSize(Screen.NARROW, 800);
    assertThat(screen.overflows()).isFalse();
  }

  @Test
  void aTimeCanBeChosenWhileTheSurveyFails() throws IOException {
    var _ = backUp();
    screen.page.route(
        Pattern.compile("backup-status"),
        route -> route.fulfill(new Route.FulfillOptions().setStatus(409).setBody(UPGRADING)));

    open("default").waitForText("The restorable times are not known at the moment.");
    screen.button("Choose a time…").click();

    assertThat(screen.page.getByLabel("As of").isEditable()).isTrue();
  }

  @Test
  void theOverviewCountsOnlyABackupOfTheClusterAsItsLast() throws IOException {
    var _ = backUp();
    JsonNode tenants = cluster.admin().get("/admin/v1/tenants");
    for (int i = 0; i < 5; i++) {
      ((ArrayNode) tenants.required("items"))
          .addObject()
          .put("name", "team-" + i)
          .put("tenant_id", 100 + i);
    }
    screen.page.route(
        "**/admin/v1/tenants",
        route -> route.fulfill(new Route.FulfillOptions().setBody(tenants.toString())));
    Locator tile = screen.page.locator(".figures > div:has-text('Last cluster backup')");
    Locator step = screen.page.locator(".first-steps li:has-text('Make a first backup')");
    screen.open("/ui/").signIn("system", "admin", cluster.password());
    screen.waitForText("No backup of team-0, team-1, team-2 and 2 more");
    assertThat(tile.innerText()).contains("None");
    assertThat(step.getAttribute("class")).isEmpty();
    assertThat(screen.shoot("overview-backup").axe()).isEmpty();

    staff("backup create --cluster");
    String backup = newestBackup();
    try {
      screen.page.reload();
      tile.getByText(" ago").waitFor();
      assertThat(step.getAttribute("class")).isEqualTo("done");
    } finally {
      staff("backup delete " + backup + " --yes");
    }
  }

  @Test
  void aTallDialogOpensAtItsTitle() throws IOException {
    Locator opener = open("system").button("Schedule…");
    screen.page.setViewportSize(1280, 400);
    opener.click();
    screen.button("Schedule").waitFor();
    assertThat(screen.focused()).isEqualTo("Schedule backups");
    assertThat(screen.page.locator("dialog[open]").evaluate("dialog => dialog.scrollTop"))
        .isEqualTo(0);
  }

  @Test
  void anIncompletePreviewDoesNotClaimThatNothingChanges() throws IOException {
    var _ = backUp();
    screen.stubNext(
        "/admin/v1/backups/*:plan-restore",
        200,
        "application/json",
        """
        {"kind":"in_place","created_at":"2026-01-01T00:00:00Z","keys":9,"size_bytes":9,"replaced_keys":7,
         "estimated_seconds":1,"comparison":{"keys":null,"incomplete":"no time",
         "changes":{"undeleted":0,"overwritten":0,"deleted":0,"skipped":0}}}\
        """);
    open("system").chooseInFirstRow("Restore in place…");
    screen.waitForText("It is not known which keys would change: no time.");
    screen.waitForText("Up to 7 current keys can be changed or deleted.");
  }

  @Test
  void aRestoreWithAnObstacleIsNotOffered() throws IOException {
    var _ = backUp();
    List<Route> plans = screen.holdNext("/admin/v1/backups/*:plan-restore");
    open("system").chooseInFirstRow("Restore in place…");
    screen.page.getByLabel("Type default to confirm").fill("default");
    screen.page.waitForCondition(() -> !plans.isEmpty());
    plans
        .get(0)
        .fulfill(new Route.FulfillOptions().setBody("{\"obstacle\":\"its tenants were deleted\"}"));
    screen.waitForText("The restore can't run: its tenants were deleted.");
    assertThat(screen.button("Replace the current keys").isDisabled()).isTrue();
  }

  @Test
  void aTestOfAllBackupsShowsADamagedOne() throws IOException {
    String backup = backUp();
    Path sums = cluster.data().resolve("backups").resolve(backup).resolve("SHA256SUMS");
    Files.writeString(sums, "changed\n");
    try {
      open("system").button("Test all…").click();
      screen.button("Test").click();
      screen.page.locator("p.notice.bad:has-text('SHA256SUMS is changed')").last().waitFor();
      screen.page.locator("tr:has-text('" + backup + "') .badge:has-text('Damaged')").waitFor();
      assertThat(screen.shoot("backups-damaged").axe()).isEmpty();
    } finally {
      assertThat(cluster.admin().send("DELETE", "/admin/v1/backups/" + backup, "").status())
          .isEqualTo(200);
    }

    String intact = backUp();
    screen.page.evaluate("document.querySelector('q-backups').load()");
    screen.page.getByText("Show as a table").click();
    screen
        .page
        .locator("[aria-labelledby=restorable-times] tr:has-text('" + intact + "')")
        .waitFor();
    assertThat(screen.shoot("backups-times").axe()).isEmpty();
  }

  @Test
  void theClusterOrATenantIsChosenFromAList() throws IOException {
    open("system").button("Schedule…").click();
    Locator options = screen.page.locator("dialog [name=tenant] option");
    screen.button("Schedule").waitFor();
    assertThat(options.allTextContents()).containsExactly("Whole cluster", "default", "Group g1");
    screen.waitForText("Daily at 03:00 UTC.");
    assertThat(screen.page.locator("dialog [name=keep_days]").count()).isZero();
    screen.page.getByLabel("Test each backup").check();
    screen.button("Schedule").click();
    screen.waitForText("Schedule saved.");
    assertThat(cluster.admin().get("/admin/v1/backup-schedules").findValuesAsText("tenant"))
        .containsExactly("system");

    String many =
        Stream.concat(
                IntStream.range(0, 5_000).mapToObj(i -> "a-default-" + i),
                Stream.of("default", "system"))
            .map(name -> "{\"name\":\"%s\",\"state\":\"active\"}".formatted(name))
            .collect(Collectors.joining(",", "{\"items\":[", "]}"));
    screen.stubNext("/admin/v1/tenants", 200, "application/json", many);
    screen.button("Back up…").click();
    screen.waitForText("200 of 5,003 are listed.");
    assertThat(screen.shoot("backups-many-tenants").axe()).isEmpty();
    for (String filter : List.of("default", "", "no such tenant", "")) {
      screen.page.getByLabel("Filter the list").fill(filter);
    }
    assertThat(screen.page.locator("dialog [name=tenant]").inputValue()).isEqualTo("default");
    screen.button("Back up").click();
    screen.page.getByText(Pattern.compile("Backup default-\\S+ created")).waitFor();
  }

  @Test
  void aChoiceAmongManyTenantsIsPreviewedBeforeItIsSubmitted() throws IOException {
    var _ = backUp();
    JsonNode backups = cluster.admin().get("/admin/v1/backups");
    ObjectNode ofCluster = ((ObjectNode) backups.requiredAt("/items/0")).put("tenant", "system");
    ArrayNode tenants = (ArrayNode) ofCluster.required("tenants");
    for (int i = 0; i < 20; i++) {
      tenants.add(((ObjectNode) tenants.get(0)).deepCopy().put("name", "other-" + i));
    }
    screen.page.route(
        "**/admin/v1/backups",
        route ->
            route.fulfill(
                new Route.FulfillOptions()
                    .setContentType("application/json")
                    .setBody(backups.toString())));
    open("system").chooseInFirstRow("Restore in place…");
    screen.page.getByLabel("Type default to confirm").fill("default");
    screen.page.locator(".preview:not(:has-text('Planning…'))").waitFor();

    List<Route> plans = screen.holdNext("/admin/v1/backups/*:plan-restore");
    List<Route> restores = screen.holdNext("/admin/v1/backups/*:restore-in-place*");
    screen.page.locator("dialog [name=prefix]").evaluate("field => field.value = 'unseen/'");
    screen.button("Replace the current keys").click();
    screen.page.waitForCondition(() -> !plans.isEmpty());
    assertThat(plans.get(0).request().postData()).contains("unseen/");
    assertThat(restores).isEmpty();
  }

  @Test
  void aLateOrFailedResponseOpensNoDialog() throws IOException {
    String backup = backUp();
    open("system").heading("Restorable times of default").waitFor();
    screen.failNext("/admin/v1/restore-range*");
    screen.chooseInFirstRow("Restore…");
    screen.waitForText("No leader at the moment.");
    assertThat(screen.page.locator("dialog").count()).isZero();

    List<Route> ranges = screen.holdNext("/admin/v1/restore-range*");
    screen.chooseInFirstRow("Restore…");
    screen.chooseInFirstRow("Verify…");
    screen.heading("Verify " + backup).waitFor();
    screen.page.waitForCondition(() -> !ranges.isEmpty());
    ranges.get(0).resume();
    // The page drops the earlier failure when it has the response.
    screen.page.waitForCondition(
        () -> screen.page.getByText("No leader at the moment.").count() == 0);
    assertThat(screen.page.locator("dialog h2").innerText()).isEqualTo("Verify " + backup);
  }

  private Screen open(String tenant) {
    return screen.open("/ui/backups").signIn(tenant, "admin", cluster.password());
  }

  private static String backUp() throws IOException {
    staff("backup create --tenant default");
    return newestBackup();
  }

  private static String newestBackup() throws IOException {
    return cluster.admin().get("/admin/v1/backups").requiredAt("/items/0/backup_id").asText();
  }

  private static void staff(String command) throws IOException {
    var _ = new Cli(cluster, cluster.signIn("system")).runInProcess(command.split(" ")).orFail();
  }
}
