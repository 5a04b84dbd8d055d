package io.quorate.system.acceptance.ui;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.microsoft.playwright.Download;
import com.microsoft.playwright.options.ColorScheme;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.KvApi;
import io.quorate.system.harness.http.Targets;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * An operator's tasks on a group of the demo's cluster, in a browser. With {@code
 * -Dui.screenshots=true}, this class takes the pictures of docs/operating/GROUPS.md. The test that
 * removes a group runs last.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@SlowTest
@Tag(Suite.UI_CLUSTER)
final class GroupPageIT {
  private static final int KEYS = 64;

  @AutoClose private static Chromium chromium;
  @AutoClose private static DevCluster cluster;

  @AutoClose
  private final Screen screen =
      new Screen(chromium.browser(), cluster.url().toString(), ColorScheme.LIGHT, Screen.WIDE);

  @AutoClose private final KvApi kv = new KvApi(cluster);

  @BeforeAll
  static void start() throws Exception {
    chromium = Chromium.start();
    // A group is removed only after its history has expired.
    Map<String, String> settings = Map.of("QUORATE_RAFT_HISTORY_MS", "10s");
    cluster =
        DevCluster.start(
            "group-page",
            new DevCluster.Options(2, settings).forBusyMachine(),
            data -> {},
            List.of("--demo"));
  }

  @AfterEach
  void theBrowserHasNoComplaints() {
    assertThat(screen.complaints()).isEmpty();
  }

  @Test
  @Order(1)
  void theFourTasksNeedNoOtherPageAndTheRestoreFollowsAMove() throws IOException {
    List<String> saved = write("bank/", "100", "g1");
    List<String> absent = write("bank/new/", "0", "g1");
    delete(absent);
    open("/ui/groups/g1").heading("Members 3").waitFor();
    List<String> navigations = new ArrayList<>();
    screen.page.onFrameNavigated(frame -> navigations.add(frame.url()));

    changeMember("demote", "Demote n3 to a learner of g1", "n3 is now a learner of g1.");
    assertThat(staff("cluster members g1")).containsPattern("n3 .*learner");
    changeMember("promote", "Promote n3 to a voter of g1", "n3 is now a voter of g1.");
    screen.button("Create snapshot").click();
    screen.waitForText("Snapshot g1-");
    screen.button("Schedule…").click();
    screen.button("Schedule").click();
    screen.button("Edit the schedule of group g1").waitFor();
    screen.button("Back up…").click();
    screen.button("Back up").click();
    screen.waitForJob(" created.");

    staff("tenant move default --to g2 --shards 0-3 --yes");
    assertThat(write("bank/", "90", "g1"))
        .as("the keys that have not moved")
        .hasSizeBetween(1, saved.size() - 1);
    Map<String, String> expected = new TreeMap<>(kv.scan("bank/"));
    saved.forEach(key -> expected.put(key, "100"));
    delete(saved.subList(0, 5));
    for (String key : absent) {
      kv.put(key, "later");
    }

    screen.button("Restore the last backup…").click();
    screen.waitForText(
        "This will bring back 5 keys, change %s and delete %s."
            .formatted(saved.size() - 5, absent.size()));
    screen.unfold("not restored completely");
    screen.waitForText(
        "default: shards 0-7, now in g1 and g2. Shards 8-15 keep their current keys.");
    assertThat(screen.shootDialog("readme/group-restore").axe()).isEmpty();
    screen.page.setViewportSize(Screen.WIDE, 800);
    screen.page.getByLabel("Type g1 to confirm").focus();
    var plan = screen.page.locator("dialog .preview").boundingBox();
    var foot = screen.page.locator(".dialog-foot").boundingBox();
    assertThat(plan.y + plan.height).isLessThan(foot.y);
    assertThat(foot.y + foot.height).isLessThan(800);
    confirmRestore("g1");
    screen.waitForText("The replaced keys were saved as g1-");

    assertThat(kv.scan("bank/")).isEqualTo(expected);
    assertThat(navigations).isEmpty();
    assertThat(screen.shoot("group-restored").axe()).isEmpty();
    screen.page.reload();
    screen.waitForText("5 keys brought back");
    screen.shootDownTo("section:has(#restores)", "readme/group");
    screen.page.setViewportSize(Screen.NARROW, 800);
    assertThat(screen.shoot("group-narrow").overflows()).isFalse();
  }

  @Test
  @Order(2)
  void aSnapshotIsVerifiedDownloadedAndDeleted() throws IOException {
    open("/ui/groups/g2").button("Create snapshot").click();
    screen.waitForText("Snapshot g2-");
    JsonNode snapshot = snapshots("g2").required(0);
    String id = snapshot.required("snapshot_id").asText();
    String row = "q-snapshots tr:has-text('%s')".formatted(id);

    screen.chooseInFirstRow(row, "Verify…");
    screen.button("Verify").click();
    screen.waitForText("is intact");
    screen.chooseInFirstRow(row, "Download…");
    Download file = screen.page.waitForDownload(() -> screen.button("Download").click());
    assertThat(file.suggestedFilename()).isEqualTo(id + ".qsnap");
    assertThat(file.path()).hasSize(snapshot.required("size_bytes").asLong());
    screen.chooseInFirstRow(row, "Delete…");
    screen.button("Delete the snapshot").click();
    screen.waitForText(
        "Snapshot %s on %s deleted.".formatted(id, snapshot.required("node_id").asText()));
    assertThat(snapshots("g2")).doesNotContain(snapshot);
  }

  @Test
  @Order(4)
  void theLogsOfAllMembersAreTruncated() throws IOException {
    open("/ui/groups/g2").button("Truncate the logs…").click();
    screen.button("Truncate the logs").click();

    screen.waitForText("Logs truncated on ");
    screen.waitForText("entries since");
    assertThat(snapshots("g2").findValuesAsText("node_id")).contains("n1", "n2", "n3");
    assertThat(screen.shoot("group-truncated").axe()).isEmpty();
  }

  /**
   * Raft writes no second snapshot at one index. The cluster's own writes can advance the index, so
   * this may take several attempts.
   */
  @Test
  @Order(3)
  void aDeletedSnapshotIsCreatedAgainAtTheSameIndex() throws InterruptedException {
    Await.untilTrue(
        "a snapshot has the id of the deleted one",
        () -> {
          String id = staff("snapshot create g2 --node n1").replaceFirst("(?s) .*", "");
          staff("snapshot delete g2 " + id);
          return staff("snapshot create g2 --node n1").startsWith(id + " ")
              && staff("snapshot verify g2 " + id).contains("is intact");
        });
  }

  @Test
  void aRemovedGroupIsRestoredOnThePageOfBackups() throws IOException {
    List<String> saved = write("stock/", "1", "g2");
    Map<String, String> expected = kv.scan("stock/");
    open("/ui/backups").button("Schedule…").click();
    screen.page.getByLabel("What to back up").selectOption("Group g2");
    screen.button("Schedule").click();
    screen.button("Edit the schedule of group g2").click();
    screen.page.getByLabel("Backups to keep").fill("3");
    screen.button("Save the schedule").click();
    screen.page.locator("tr:has-text('Group g2'):has-text('the last 3')").waitFor();
    screen.button("Delete the schedule of group g2").click();
    screen.button("Delete the schedule").click();
    screen.waitForText("Schedule deleted.");
    screen.button("Back up…").click();
    screen.page.getByLabel("What to back up").selectOption("Group g2");
    screen.button("Back up").click();
    screen.waitForJob(" created.");

    staff("cluster remove-group g2 --yes");
    delete(saved);
    screen.chooseInFirstRow("tr:has-text('Group g2')", "Restore in place…");
    screen.unfold("tenant");
    screen.waitForText("now in g1.");
    confirmRestore("g2");

    assertThat(kv.scan("stock/")).isEqualTo(expected);
    assertThat(screen.shoot("backups-of-groups").axe()).isEmpty();
  }

  @Test
  void aChangeOfLeaderShowsInTheCharts() throws Exception {
    String path = "/admin/v1/groups/meta";
    cluster.admin().makeLeader("meta", "n1");
    cluster.admin().makeLeader("meta", "n2");
    long term = cluster.admin().get(path).required("term").asLong();

    Await.until(
        "the new term",
        () -> cluster.admin().get(path + "/metrics").at("/series/0"),
        series ->
            series.path("name").asText().equals("term")
                && series.path("values").path(series.path("values").size() - 1).asLong() >= term);
    screen.open("/ui/groups/meta").signIn("system", "admin", cluster.password());
    screen.page.locator("q-chart:has-text('Leader changes') canvas").waitFor();
    assertThat(screen.shoot("group-charts").axe()).isEmpty();
  }

  private void changeMember(String kind, String button, String result) {
    screen.page.getByLabel("Change members").selectOption(kind);
    screen.page.locator("q-members select").nth(1).selectOption("n3");
    screen.button("Review the change…").click();
    screen.button(button).click();
    screen.waitForJob(result);
  }

  private void confirmRestore(String group) {
    screen.page.getByLabel("Type " + group + " to confirm").fill(group);
    screen.button("Replace the current keys").click();
    screen.waitForJob("Restored group " + group + " in place.");
  }

  /** Writes keys to all shards, and returns those that the group stores. */
  private List<String> write(String prefix, String value, String group) throws IOException {
    List<String> inGroup = new ArrayList<>();
    for (int i = 0; i < KEYS; i++) {
      String key = prefix + "{t" + i + "}";
      kv.put(key, value);
      if (kv.groupOf("t" + i).equals(group)) {
        inGroup.add(key);
      }
    }
    assertThat(inGroup).hasSizeBetween(1, KEYS - 1);
    return inGroup;
  }

  private void delete(List<String> keys) throws IOException {
    for (String key : keys) {
      assertThat(kv.send("DELETE", Targets.kv(key), new byte[0]).status()).isEqualTo(204);
    }
  }

  private Screen open(String path) {
    return screen.open(path).signIn("system", "admin", cluster.password());
  }

  private static JsonNode snapshots(String group) throws IOException {
    return cluster.admin().get("/admin/v1/groups/" + group + "/snapshots").required("items");
  }

  private static String staff(String command) throws IOException {
    return new Cli(cluster, cluster.signIn("system"))
        .runInProcess(command.split(" "))
        .orFail()
        .out();
  }
}
