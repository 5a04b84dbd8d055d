package io.quorate.system.acceptance.released;

import static io.quorate.system.acceptance.released.ReleasedDataIT.quorate;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.http.HttpConnection;
import io.quorate.system.harness.http.Json;
import io.quorate.system.harness.http.Response;
import io.quorate.system.harness.http.Session;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

/** The checks of a release whose data has backups and an archive, with the ids of these backups. */
record ReleaseWithBackups(Release release, String tenantBackup, String clusterBackup) {
  /**
   * Archiving is off, because an archiver would delete the kept files once they are a month old.
   */
  private static final DevCluster.Options OPTIONS =
      new DevCluster.Options(4, 2, Map.of("QUORATE_BACKUP_ARCHIVE_INTERVAL_MS", "0"), false);

  /** As {@link Release#open}. */
  DevCluster open(String state, String... devOptions) throws IOException, InterruptedException {
    return release.open(state, OPTIONS, devOptions);
  }

  void assertRestoresIntoANewCluster(DevCluster stopped) throws Exception {
    Map<String, String> store =
        Map.of(
            "QUORATE_BACKUP_DIRECTORY", stopped.data().resolve("backups").toString(),
            "QUORATE_BACKUP_KEY_FILE", stopped.data().resolve("master.key").toString());
    var options = new DevCluster.Options(1, 1, store, false).forBusyMachine();
    try (DevCluster next = DevCluster.start("released-next", options)) {
      quorate(
          next,
          next.signIn("system"),
          "restore",
          "cluster",
          clusterBackup,
          "--no-take-over",
          "--yes");

      Session user = new Session(next.url(), "default", "admin", stopped.password());
      assertSame(scan(next, user::authorization), release.records("expected"), "value");
      next.discard();
    }
  }

  void assertIsWhole(DevCluster cluster) throws Exception {
    Iterable<JsonNode> found = scan(cluster, cluster.session()::authorization);
    assertSame(found, release.records("expected"), "value");
    for (String member : List.of("mod_revision", "create_revision", "version")) {
      assertSame(found, release.records("revisions"), member);
    }
    assertThat(cluster.admin().get("/admin/v1/backup-schedules").findValuesAsText("tenant"))
        .containsExactly("acme");
    assertThat(quorate(cluster, cluster.signIn("system"), "audit", "verify")).isNotEmpty();

    assertSame(restore(cluster, tenantBackup, "as-backed-up"), release.records("backup"), "value");
    assertSame(
        restore(cluster, tenantBackup, "as-archived", "--at=latest"),
        release.records("expected"),
        "value");
    assertPassesItsTests(cluster);
  }

  /** Uploads a file that the release has downloaded of its tenant's backup, and restores it. */
  void assertRestoresDownload(DevCluster cluster, String file) throws Exception {
    String path = release.file(file).toString();
    String uploaded =
        quorate(cluster, cluster.signIn("system"), "backup", "upload", path, "--json");
    String backup = Json.parse(uploaded).required("id").asText();
    assertSame(restore(cluster, backup, "as-downloaded"), release.records("backup"), "value");
  }

  /** A test that took an old file for damaged would keep restores from choosing it. */
  private void assertPassesItsTests(DevCluster cluster) throws Exception {
    Session staff = cluster.signIn("system");
    var _ =
        Await.value(
            "the upgrade has ended",
            Await.PATIENCE,
            () -> quorate(cluster, staff, "backup", "status"));
    quorate(cluster, staff, "backup", "try", "--all");
    JsonNode status = Json.parse(quorate(cluster, staff, "backup", "status", "--json"));
    assertThat(status.required("backups").findValuesAsText("backup_id"))
        .contains(tenantBackup, clusterBackup);
    assertThat(status.required("backups").findValuesAsText("state")).containsOnly("passed");
  }

  private static Iterable<JsonNode> restore(
      DevCluster cluster, String backup, String into, String... options) throws Exception {
    String command = "restore start " + backup + " --into " + into;
    String line = (command + " " + String.join(" ", options)).strip();
    quorate(cluster, cluster.signIn("system"), line.split(" ", -1));
    String read = "/admin/v1/tenants/" + into + ":read";
    return scan(
        cluster,
        () ->
            "Bearer "
                + Json.parse(cluster.admin().send("POST", read, "{}").text())
                    .required("access_token")
                    .asText());
  }

  /** All keys of a tenant. The gateway learns of a restored tenant a moment after the job ends. */
  private static Iterable<JsonNode> scan(DevCluster cluster, Callable<String> authorization)
      throws InterruptedException {
    return Await.value(
        "the tenant is served",
        Await.PATIENCE,
        () -> {
          try (HttpConnection connection = new HttpConnection(cluster.url(), 60_000)) {
            Response response =
                connection.send(
                    "GET",
                    "/v1/kv?limit=10000",
                    new byte[0],
                    "Authorization",
                    authorization.call(),
                    "Accept",
                    "application/x-ndjson");
            if (response.status() != 200) {
              throw new IOException(response.toString());
            }
            return response.text().lines().map(Json::parse).toList();
          }
        });
  }

  private static void assertSame(
      Iterable<JsonNode> found, Iterable<JsonNode> expected, String member) {
    Map<JsonNode, JsonNode> wanted = byKey(expected, member);
    assertThat(wanted).hasSizeGreaterThan(1_000);
    assertThat(byKey(found, member)).as(member).containsExactlyInAnyOrderEntriesOf(wanted);
  }

  /** Leaves out keys with a time to live, which may have expired. */
  private static Map<JsonNode, JsonNode> byKey(Iterable<JsonNode> items, String member) {
    Map<JsonNode, JsonNode> members = new HashMap<>();
    for (JsonNode item : items) {
      if (!item.required("key").asText().startsWith("ttl/")) {
        members.put(item.required("key"), item.required(member));
      }
    }
    return members;
  }
}
