package io.quorate.gateway.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.admin.ArchiveLoss;
import io.quorate.client.admin.BackupCondition;
import io.quorate.client.admin.BackupInfo;
import io.quorate.client.admin.BackupStatus;
import io.quorate.client.admin.RestorableTimes;
import io.quorate.gateway.admin.access.AuditRoutes;
import io.quorate.gateway.auth.Authenticator;
import io.quorate.gateway.fake.FakeNodes;
import io.quorate.gateway.fake.RawHttp;
import io.quorate.gateway.fake.TestCatalogs;
import io.quorate.gateway.fake.TestCluster;
import io.quorate.gateway.openapi.ContractClient;
import io.quorate.gateway.routing.CatalogSource;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.CreateBackupRequest;
import io.quorate.internal.v1.CreateTenantRequest;
import io.quorate.internal.v1.JobPriority;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.ListCatalogResponse;
import io.quorate.internal.v1.RestoreBackupRequest;
import io.quorate.internal.v1.RestoreDifferences;
import io.quorate.internal.v1.SnapshotInfo;
import io.quorate.internal.v1.StorageQuota;
import io.quorate.internal.v1.UpdateJobRequest;
import io.quorate.internal.v1.UpdateTenantRequest;
import io.quorate.model.audit.KeyEvents;
import io.quorate.model.backup.RestoreTally;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.catalog.Memberships;
import io.quorate.model.kv.RevertEffect;
import io.quorate.proto.auth.Role;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.rpc.Methods;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.json.JsonObject;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class AdminRoutesTest {
  private static final Vertx VERTX = Vertx.vertx();
  private static final String TRANSFER = "/admin/v1/groups/g1/leader:transfer";
  private static final String COMPACT = "/admin/v1/groups/g1/compact";
  private static final String TENANT = "/admin/v1/tenants/default";
  private static final String BACKUP_AT = "2026-12-31T00:00:00Z";
  private static final String SNAPSHOTS = "/admin/v1/groups/g1/snapshots";

  private final TestCluster cluster = new TestCluster(3);
  private final FakeNodes nodes = new FakeNodes(cluster);
  private final HttpClient http = new ContractClient();
  private volatile boolean viewerRevoked;
  private HttpServer server;

  @BeforeEach
  void start() {
    serve(cluster.catalog());
  }

  private void serve(CatalogView catalog) {
    CatalogSource catalogs = new TestCatalogs(catalog);
    Authenticator roles =
        authorization -> {
          if (authorization == null || (viewerRevoked && authorization.endsWith("viewer"))) {
            throw new QuorateException(ErrorCode.UNAUTHENTICATED, "no");
          }
          Role role = Role.ofId(authorization.substring("Bearer ".length())).orElseThrow();
          return TestCatalogs.principal(role.isStaff() ? 1 : 2, "t", Set.of(role));
        };
    server = nodes.startGateway(VERTX, catalogs, roles);
  }

  @AfterEach
  void stop() {
    server.close();
  }

  @AfterAll
  static void close() {
    VERTX.close();
  }

  @Test
  void theClusterIsSummedUp() {
    assertThat(json(get("/admin/v1/cluster")))
        .isEqualTo(
            new JsonObject(
                """
                {"cluster_id":"c-1","name":"test","state":"healthy","version":"0.1.0","epoch":3,
                 "nodes":3,"nodes_up":3,"groups":2,"groups_healthy":2,
                 "groups_serving":2,"failures_tolerated":1,"format_level":0,"format_held_back_by":[]}
                """));
  }

  @Test
  void aNodeOutsideTheClusterDoesNotSpeakForItsSettings() {
    cluster.node("n1", node -> node.clearClusterId());
    cluster.node("n2", node -> node.setClusterId("c-2"));
    cluster.node("n3", node -> node.putSharedSettings("backup.archive_interval_ms", "1000"));

    assertThat(json(send("GET", "/admin/v1/restore-range")).getBoolean("archive")).isTrue();
    assertThat(send("GET", "/admin/v1/configuration").body())
        .contains("\"n3\"")
        .doesNotContain("\"n1\"", "\"n2\"");

    cluster.node("n3", node -> node.clearClusterId());
    assertThat(send("GET", "/admin/v1/restore-range").statusCode()).isEqualTo(503);
  }

  @Test
  void groupsAndMembersHaveTheContractsMembers() {
    JsonObject group = json(get("/admin/v1/groups/g1"));
    assertThat(group.fieldNames())
        .contains(
            "group_id",
            "state",
            "leader",
            "term",
            "committed_index",
            "applied_index",
            "revision",
            "compact_revision",
            "keys",
            "size_bytes",
            "log_first_index",
            "log_last_index",
            "log_bytes",
            "snapshot_index",
            "max_lag_entries",
            "members");
    JsonObject member =
        json(get("/admin/v1/groups/g1/members")).getJsonArray("items").getJsonObject(1);
    assertThat(member.getString("role")).isEqualTo("leader");
    assertThat(member.getString("checksum")).isEqualTo("0000000000000abc");
    assertThat(member.getLong("match_index")).isEqualTo(100);
  }

  @Test
  void aStalledNodeCostsOneShortDeadline() {
    nodes.stalled.add("n3");
    long start = System.nanoTime();
    JsonObject health = json(get("/admin/v1/health"));
    long elapsedMs = (System.nanoTime() - start) / 1_000_000;

    assertThat(health.getString("state")).isEqualTo("degraded");
    assertThat(health.encode()).contains("node_unreachable");
    assertThat(elapsedMs).isBetween(600L, 1_500L);
  }

  @Test
  void manyAskersShareRounds() {
    long start = System.nanoTime();
    List<CompletableFuture<HttpResponse<String>>> answers = new ArrayList<>();
    for (int i = 0; i < 50; i++) {
      HttpRequest request = request("/admin/v1/groups", "viewer").build();
      answers.add(http.sendAsync(request, HttpResponse.BodyHandlers.ofString()));
    }
    answers.forEach(answer -> assertThat(answer.join().statusCode()).isEqualTo(200));

    // A round serves for half a second, however long the requests take.
    long rounds = 2 + (System.nanoTime() - start) / 500_000_000;
    assertThat(nodes.count(Methods.NODE_STATUS)).isLessThanOrEqualTo(3 * Math.min(rounds, 10));
  }

  @Test
  void unknownNamesAre404() {
    for (String path :
        List.of(
            "/admin/v1/groups/g9",
            "/admin/v1/tenants/nobody",
            "/admin/v1/groups/g9/members",
            "/admin/v1/groups/g9/snapshots",
            "/admin/v1/nodes/n9")) {
      assertThat(get(path).statusCode()).as(path).isEqualTo(404);
    }
    assertThat(post("/admin/v1/groups/g9/leader:transfer", "operator", "{}").statusCode())
        .isEqualTo(404);
  }

  @Test
  void onlyStaffWithTheRightGetIn() {
    for (String path :
        List.of(
            "/admin/v1/cluster",
            "/admin/v1/health",
            "/admin/v1/nodes",
            "/admin/v1/nodes/n1",
            "/admin/v1/groups",
            "/admin/v1/groups/g1",
            "/admin/v1/groups/g1/members",
            SNAPSHOTS,
            "/admin/v1/tenant-activity",
            "/admin/v1/events")) {
      for (String role : List.of("owner", "writer", "reader")) {
        assertThat(send(request(path, role)).statusCode()).as(path).isEqualTo(403);
      }
      assertThat(send(HttpRequest.newBuilder(uri(path))).statusCode()).as(path).isEqualTo(401);
    }
    for (String role : List.of("owner", "viewer", "backup")) {
      assertThat(post(TRANSFER, role, "{}").statusCode()).as(role).isEqualTo(403);
      assertThat(post(COMPACT, role, "{}").statusCode()).as(role).isEqualTo(403);
    }
    for (String role : List.of("owner", "viewer", "backup", "operator")) {
      assertThat(patch(role, "{}").statusCode()).as(role).isEqualTo(403);
    }
    for (String role : List.of("owner", "viewer")) {
      assertThat(post(SNAPSHOTS, role, "{}").statusCode()).as(role).isEqualTo(403);
    }
    assertThat(nodes.calls).isEmpty();
    assertThat(post(SNAPSHOTS, "backup", "").statusCode()).isEqualTo(201);
  }

  @Test
  void leadershipIsTransferredByTheLeadersNode() {
    // To one that is up: JRaft might choose one that is not.
    assertThat(json(post(TRANSFER, "operator", "")).getString("leader")).isEqualTo("n1");
    assertThat(nodes.calls).contains("n2 TransferLeader").doesNotContain("n1 TransferLeader");
    assertThat(json(post(TRANSFER, "operator", "{\"target\":\"n3\"}")))
        .isEqualTo(new JsonObject().put("group_id", "g1").put("leader", "n3"));
    assertThat(nodes.calls).contains("n1 TransferLeader");
  }

  @Test
  void aTransferAvoidsAnImpairedVoterAndItsDryRunRejectsOne() {
    cluster.member("g1", "n2", 0, n1 -> n1.setImpaired(true));

    HttpResponse<String> plan = post(TRANSFER + "?dry_run=true", "operator", "{\"target\":\"n1\"}");

    assertThat(plan.statusCode()).isEqualTo(409);
    assertThat(plan.body()).contains("n1 is too slow to lead g1");
    assertThat(json(post(TRANSFER, "operator", "")).getString("leader")).isEqualTo("n3");
  }

  @Test
  void aTransferThatCannotBeIsRefused() {
    assertThat(post(TRANSFER, "operator", "{\"target\":\"n9\"}").statusCode()).isEqualTo(400);
    assertThat(post(TRANSFER, "operator", "{\"to\":\"n1\"}").statusCode()).isEqualTo(400);
    assertThat(post(TRANSFER, "operator", "{\"target\":7}").statusCode()).isEqualTo(400);
    nodes.failures.put(Methods.NODE_TRANSFER_LEADER, ErrorCode.CONFLICT);
    assertThat(post(TRANSFER, "operator", "{}").statusCode()).isEqualTo(409);
    cluster.silence("n1");
    sleep(600);
    HttpResponse<String> down = post(TRANSFER, "operator", "{\"target\":\"n1\"}");
    assertThat(down.statusCode()).isEqualTo(409);
    assertThat(down.body()).contains("unreachable");
  }

  @Test
  void historyIsCompactedByTheLeadersNode() {
    assertThat(json(post(COMPACT, "operator", "{\"revision\":7}")))
        .isEqualTo(
            new JsonObject().put("group_id", "g1").put("compact_revision", 7).put("revision", 40));
    assertThat(nodes.calls).contains("n2 Compact");
    assertThat(json(post(COMPACT, "admin", "")).getLong("compact_revision")).isEqualTo(40);
  }

  @Test
  void aScrubStartsOnAllMembersOrOnOne() {
    String scrubs = "/admin/v1/groups/g1/scrubs";
    HttpResponse<String> all = post(scrubs, "operator", "{}");
    assertThat(all.statusCode()).isEqualTo(202);
    assertThat(all.body()).contains("n1", "n2", "n3", "running");
    assertThat(post(scrubs, "operator", "{\"node\":\"n2\"}").body())
        .contains("n2")
        .doesNotContain("n1");
    assertThat(post(scrubs, "operator", "{\"node\":\"n9\"}").statusCode()).isEqualTo(400);
  }

  @Test
  void aCompactionThatCannotBeIsRefused() {
    HttpResponse<String> future = post(COMPACT, "operator", "{\"revision\":41}");
    assertThat(future.statusCode()).isEqualTo(400);
    assertThat(future.body()).contains("revision_in_future");
    for (String body :
        List.of(
            "{\"revision\":0}",
            "{\"revision\":-1}",
            "{\"revision\":1.5}",
            "{\"revision\":\"7\"}",
            "{\"revision\":99999999999999999999}",
            "{\"rev\":7}")) {
      assertThat(post(COMPACT, "operator", body).statusCode()).as(body).isEqualTo(400);
    }
    assertThat(post("/admin/v1/groups/g9/compact", "operator", "{}").statusCode()).isEqualTo(404);
  }

  @Test
  void tenantsAreListedAndGivenLessHistory() {
    JsonObject tenant = json(get("/admin/v1/tenants")).getJsonArray("items").getJsonObject(0);
    JsonObject untagged = tenant.copy();
    assertThat(untagged.remove("etag")).asString().matches("\"[0-9a-f]{32}\"");
    assertThat(untagged)
        .isEqualTo(
            new JsonObject(
                """
                {"name":"default","tenant_id":2,"state":"active","shards":16,
                 "created_at":"1970-01-01T00:00:01Z","history_window":null,"quota":null,"rates":{},
                 "allowed_groups":[],"removed_at":null,"expires_at":null,"groups":["g1"],"etcd":false,"lost_shards":null}
                """));
    assertThat(json(get(TENANT))).isEqualTo(tenant);
    JsonObject changed = json(patch("admin", "{\"history_window\":\"120s\"}"));
    assertThat(changed.getString("history_window")).isEqualTo("2m");
    assertThat(nodes.calls).contains("n1 Change");
    assertThat(json(patch("admin", "{\"history_window\":null}"))).isEqualTo(tenant);
  }

  @Test
  void tenantsAreMadeWithWhatTheyAreGiven() {
    String body =
        """
        {"name":"acme","shards":4,"allowed_groups":["g1"],"history_window":"2m",
         "quota":{"max_bytes":1000,"warn_percent":50},"owner":{"username":"ann","password":"correct horse"}}
        """;
    assertThat(post("/admin/v1/tenants", "operator", body).statusCode()).isEqualTo(403);
    HttpResponse<String> made = post("/admin/v1/tenants", "admin", body);
    assertThat(made.statusCode()).isEqualTo(201);
    assertThat(nodes.changes.get(0).getCreateTenant())
        .isEqualTo(
            CreateTenantRequest.newBuilder()
                .setName("acme")
                .setShards(4)
                .addAllowedGroups("g1")
                .setSettings(
                    UpdateTenantRequest.newBuilder()
                        .setHistoryWindowMs(120_000)
                        .setStorageQuota(
                            StorageQuota.newBuilder().setMaxBytes(1_000).setWarnPercent(50)))
                .setOwner(
                    CreateTenantRequest.Owner.newBuilder()
                        .setUsername("ann")
                        .setPasswordHash("hash of correct horse"))
                .build());
    for (String bad :
        List.of(
            "{}",
            "{\"name\":\"a\",\"shards\":0}",
            "{\"name\":\"a\",\"quota\":{\"max\":1}}",
            "{\"name\":\"a\",\"quota\":7}",
            "{\"name\":\"a\",\"allowed_groups\":\"g1\"}",
            "{\"name\":\"a\",\"owner\":{\"username\":\"ann\"}}")) {
      assertThat(post("/admin/v1/tenants", "admin", bad).statusCode()).as(bad).isEqualTo(400);
    }
  }

  @Test
  void aDeletionWantsTheNameTwice() {
    assertThat(send("DELETE", TENANT).statusCode()).isEqualTo(400);
    assertThat(send("DELETE", TENANT + "?confirm=other").body()).contains("confirmation_needed");
    assertThat(send("DELETE", TENANT + "?confirm=default&grace=x").statusCode()).isEqualTo(400);
    assertThat(send("DELETE", TENANT + "?confirm=default&force=1").statusCode()).isEqualTo(400);
    assertThat(nodes.changes).isEmpty();
    assertThat(send("DELETE", TENANT + "?confirm=default&grace=0s").statusCode()).isEqualTo(200);
    assertThat(send("POST", TENANT + ":undelete").statusCode()).isEqualTo(200);
    assertThat(send("POST", TENANT + ":suspend").statusCode()).isEqualTo(200);
    assertThat(send("POST", TENANT + ":resume").statusCode()).isEqualTo(200);
    assertThat(nodes.changes)
        .extracting(change -> change.getChangeCase().name())
        .containsExactly("DELETE_TENANT", "UNDELETE_TENANT", "SUSPEND_TENANT", "SUSPEND_TENANT");
  }

  @Test
  void whatATenantStoresIsShownBesideWhatItMay() {
    assertThat(json(get(TENANT + "/usage")))
        .isEqualTo(
            new JsonObject(
                """
                {"name":"default","keys":3,"bytes":90,"kept_bytes":0,"complete":true,"quota":null,
                 "quota_state":"ok","history":{"bytes":700,"since":"1970-01-01T00:00:02Z"},"work":[]}
                """));
    assertThat(get("/admin/v1/tenants/nobody/usage").statusCode()).isEqualTo(404);
  }

  @Test
  void usageIsIncompleteWhileAGroupOfTheTenantHasNotReported() {
    nodes.groupsWithoutUsage.add("g9");
    assertThat(get(TENANT + "/usage").body()).contains("\"complete\":true");

    nodes.groupsWithoutUsage.add("g1");
    assertThat(get(TENANT + "/usage").body()).contains("\"complete\":false");
    assertThat(get("/admin/v1/tenant-activity").body()).contains("\"settled\":false");
  }

  @Test
  void aWindowThatCannotBeIsRefused() {
    HttpResponse<String> tooLong = patch("admin", "{\"history_window\":\"11m\"}");
    assertThat(tooLong.statusCode()).isEqualTo(422);
    assertThat(tooLong.body()).contains("history_window_too_long");
    for (String window : List.of("\"soon\"", "\"0s\"", "\"\"", "120", "true")) {
      assertThat(patch("admin", "{\"history_window\":" + window + "}").statusCode())
          .as(window)
          .isEqualTo(400);
    }
    assertThat(patch("admin", "{\"window\":\"2m\"}").statusCode()).isEqualTo(400);
  }

  @Test
  void snapshotsAreMadeAndListedNewestFirst() {
    assertThat(post(SNAPSHOTS, "operator", "{}").statusCode()).isEqualTo(201);
    JsonObject second = new JsonObject(post(SNAPSHOTS, "operator", "{\"node\":\"n1\"}").body());
    assertThat(second.getString("node_id")).isEqualTo("n1");
    nodes.stalled.add("n3");

    JsonObject list = json(get(SNAPSHOTS));
    assertThat(list.getJsonArray("items"))
        .extracting(item -> ((JsonObject) item).getString("node_id"))
        .containsExactly("n1", "n2");
    assertThat(list.getJsonArray("unanswered")).containsExactly("n3");
  }

  @Test
  void theSnapshotOfALargeGroupGetsMoreTime() {
    cluster.replica("g1", "n2", leader -> leader.setSizeBytes(5_000_000_000L));

    assertThat(post(SNAPSHOTS, "operator", "{}").statusCode()).isEqualTo(201);

    assertThat(nodes.timeoutsMs.get(Methods.NODE_CREATE_SNAPSHOT)).isGreaterThan(3_600_000);
  }

  @Test
  void headIsTakenWhereGetIs() {
    assertThat(send("HEAD", "/admin/v1/cluster").statusCode()).isEqualTo(200);
  }

  private static SnapshotInfo snapshot(String node, long index, long ageMs, int bytes) {
    return SnapshotInfo.newBuilder()
        .setSnapshotId("g1-" + index)
        .setGroupId("g1")
        .setNodeId(node)
        .setIndex(index)
        .setSizeBytes(bytes)
        .setCreatedAtMs(System.currentTimeMillis() - ageMs)
        .build();
  }

  @Test
  void aSnapshotIsDownloadedFromTheNodeThatHasIt() throws IOException, InterruptedException {
    nodes.file = new byte[3 * FakeNodes.PIECE_BYTES + 7];
    new Random(1).nextBytes(nodes.file);
    nodes.snapshots.add(snapshot("n3", 9, 0, nodes.file.length));
    HttpResponse<byte[]> file =
        http.send(
            request(SNAPSHOTS + "/g1-9/file", "admin").build(),
            HttpResponse.BodyHandlers.ofByteArray());
    assertThat(file.statusCode()).isEqualTo(200);
    assertThat(file.body()).isEqualTo(nodes.file);
    assertThat(nodes.calls).contains("n3 ReadSnapshot").doesNotContain("n1 ReadSnapshot");

    for (String absent : List.of("/g1-8/file", "/g1-9/file?node=n1", "/..%2Fg1-9/file")) {
      assertThat(send("GET", SNAPSHOTS + absent).statusCode()).as(absent).isEqualTo(404);
    }
    assertThat(send(request(SNAPSHOTS + "/g1-9/file", "operator")).statusCode()).isEqualTo(403);
  }

  /** Nobody must take a part for the whole. */
  @Test
  void aSnapshotThatEndsTooEarlyIsABrokenTransfer() {
    nodes.file = new byte[FakeNodes.PIECE_BYTES + 7];
    nodes.snapshots.add(snapshot("n3", 9, 0, nodes.file.length + 1));
    HttpRequest request = request(SNAPSHOTS + "/g1-9/file", "admin").build();
    assertThatThrownBy(() -> http.send(request, HttpResponse.BodyHandlers.ofByteArray()))
        .isInstanceOf(IOException.class);
  }

  @Test
  void oneSnapshotIsDeletedOnOneNodeOrOnAll() {
    SnapshotInfo other = snapshot("n1", 8, 0, 1);
    nodes.snapshots.add(other);
    List.of("n1", "n2", "n3").forEach(node -> nodes.snapshots.add(snapshot(node, 9, 0, 1)));

    assertThat(json(send("DELETE", SNAPSHOTS + "/g1-9?node=n2")).getJsonArray("items")).hasSize(3);
    assertThat(send("DELETE", SNAPSHOTS + "/g1-9?node=n2").statusCode()).isEqualTo(404);
    assertThat(send("DELETE", SNAPSHOTS + "/g1-9").statusCode()).isEqualTo(200);

    assertThat(nodes.snapshots).containsExactly(other);
    assertThat(nodes.audited().toString()).contains("snapshot.delete", "g1-9");
  }

  @Test
  void aNodeThatCannotDeleteOneSnapshotKeepsAllAndIsNamed() {
    nodes.snapshots.add(snapshot("n3", 9, 0, 1));
    nodes.deletesSnapshotsById = false;
    assertThat(send("DELETE", SNAPSHOTS + "/g1-9").body()).contains("conflict", "n3 can't delete");
    assertThat(nodes.deletions).containsExactly("n3 keeps 100");

    nodes.stalled.add("n3");
    assertThat(send("DELETE", SNAPSHOTS + "/g1-9?node=n3").body()).contains("node_unreachable");
  }

  @Test
  void snapshotsAreDeletedByTheirAge() {
    for (int day = 0; day < 3; day++) {
      nodes.snapshots.add(snapshot("n1", 9 - day, TimeUnit.DAYS.toMillis(day), 1));
    }
    nodes.snapshots.add(snapshot("n2", 1, TimeUnit.DAYS.toMillis(9), 1));
    assertThat(send("DELETE", SNAPSHOTS).statusCode()).isEqualTo(400);
    assertThat(send("DELETE", SNAPSHOTS + "?older_than=36h").statusCode()).isEqualTo(200);
    assertThat(nodes.deletions).containsExactlyInAnyOrder("n1 keeps 2", "n2 keeps 1", "n3 keeps 1");
  }

  @Test
  void thePlanOfARestoreInPlaceCountsTheReplacedKeys() {
    addBackup("default", 16);
    assertThat(restorePlan("admin", "into", "acme", null))
        .isEqualTo(
            """
            {"backup_id":"b","kind":"new_tenant","source":"default","target":"acme",\
            "created_at":"2026-12-31T00:00:00Z","keys":1,"size_bytes":9,"replaced_keys":0,\
            "estimated_seconds":1,"at":"latest","prefix":null,"replaced_keys_upper_bound":false,\
            "warning":null,"comparison":null,"obstacle":null,"tenants":[]}\
            """);
    nodes.differences = RestoreDifferences.newBuilder().setCurrentKeys(1).build();
    assertThat(restorePlan("viewer", "target", "default", null))
        .contains("\"replaced_keys\":3,", "upper_bound\":false");
    assertThat(restorePlan("admin", "target", "default", "users/"))
        .contains("\"replaced_keys\":1,", "\"latest\",\"prefix\":\"users/\"", "bound\":false");
    nodes.differences = nodes.differences.toBuilder().setIncomplete("no time").build();
    assertThat(restorePlan("admin", "target", "default", "u"))
        .as("too many keys to count")
        .contains("\"replaced_keys\":3,", "upper_bound\":true");
    assertThat(restorePlan("viewer", "target", "default", "users/"))
        .as("a viewer must not learn the names of keys")
        .contains("\"replaced_keys\":3,", "upper_bound\":true");
    nodes.backups.set(0, backup("system", 0, "g1"));
    assertThat(restorePlan("viewer", "target", "g1", null)).contains("\"replaced_keys\":5,");
  }

  @Test
  void staffGetTheCountsOfARestoreButNoNames() {
    addBackup("default", 16);
    RestoreTally tally = new RestoreTally();
    tally.add(new byte[] {'k'}, RevertEffect.DELETE);
    nodes.differences = tally.result();
    assertThat(restorePlan("admin", "target", "default", null))
        .contains("\"deleted\":1,\"skipped\":0},\"keys\":null,\"incomplete\":null");
    assertThat(restorePlan("operator", "target", "default", null)).contains("\"comparison\":null");
    assertThat(nodes.count(Methods.NODE_PREVIEW_RESTORE)).isOne();

    nodes.differences = tally.result().toBuilder().setFailure("a gap").build();
    assertThat(restorePlan("admin", "target", "default", null))
        .contains("\"changes\":null", "\"failure\":\"a gap\"");
  }

  @Test
  void anOwnerLearnsNothingAboutKeysWhileTheTenantIsSuspended() {
    addBackup("t", 16);
    RestoreTally tally = new RestoreTally();
    tally.add(new byte[] {'k'}, RevertEffect.DELETE);
    nodes.differences = tally.result();
    assertThat(restorePlan("owner", "target", "default", "k")).contains("\"effect\":\"delete\"");

    server.close();
    serve(
        cluster.catalog().toBuilder()
            .setTenants(0, TestCluster.TENANT.toBuilder().setSuspended(true))
            .build());
    assertThat(restorePlan("owner", "target", "default", "k"))
        .contains("upper_bound\":true", "\"comparison\":null");
    assertThat(restorePlan("admin", "target", "default", "k")).contains("\"deleted\":1");
  }

  @Test
  void aRestoreIsPlannedWhileNodesLackThePreview() {
    addBackup("default", 16);
    nodes.failures.put(Methods.NODE_PREVIEW_RESTORE, ErrorCode.METHOD_NOT_ALLOWED);
    assertThat(restorePlan("admin", "target", "default", "users/"))
        .contains(
            "\"replaced_keys\":3,",
            "upper_bound\":true",
            "\"incomplete\":\"the storage nodes did not");
  }

  @Test
  void aRejectedPlanKeepsItsCodeAndText() {
    HttpResponse<String> rejected = send("DELETE", "/admin/v1/groups/g9/members/n3?dry_run=true");
    assertThat(rejected.statusCode()).isEqualTo(404);
    assertThat(rejected.body()).contains(Memberships.noGroup("g9").detail());
  }

  /** The plan of a restore to the latest time, whose request has a tenant or group in a field. */
  private String restorePlan(String role, String field, String name, String prefix) {
    JsonObject request = new JsonObject().put(field, name).put("at", "latest");
    if (prefix != null) {
      request.put("prefix", prefix);
    }
    return post("/admin/v1/backups/b:plan-restore", role, request.encode()).body();
  }

  private void addBackup(String tenant, int shards) {
    nodes.backups.add(backup(tenant, shards, null));
  }

  private static BackupInfo backup(String tenant, int shards, String group) {
    var tenants = List.of(new BackupInfo.Tenant("default", 2, 16));
    return new BackupInfo(
        2, "b", TestCluster.ID, tenant, shards, BACKUP_AT, 1, 9, false, List.of(), tenants, group);
  }

  @Test
  void aTestWritesToNoGroupOnceAllNodesAreUpgraded() {
    addBackup("system", 0);
    assertThat(post("/admin/v1/backups/b:try", "admin", "").body())
        .contains("needs format level 15");
    nodes.backups.set(0, backup("default", 16, null));
    assertThat(post("/admin/v1/backups/b:try", "admin", "").statusCode()).isEqualTo(201);
    assertThat(nodes.changes)
        .singleElement()
        .matches(change -> change.getRestoreBackup().getTrial());

    serveUpgraded();
    for (BackupInfo backup :
        List.of(
            backup("default", 16, null), backup("system", 0, null), backup("system", 0, "g1"))) {
      nodes.changes.clear();
      nodes.backups.set(0, backup);
      assertThat(post("/admin/v1/backups/b:try", "backup", "").statusCode()).isEqualTo(201);
      assertThat(nodes.changes).singleElement().matches(CatalogChange::hasTestBackup);
      assertThat(nodes.changes.get(0).getTestBackup().getWork().getTenantId())
          .as("whose audit log gets the test")
          .isEqualTo(backup.shards() > 0 ? 2 : 0);
    }
  }

  private void serveUpgraded() {
    serveAt(FormatLevel.OPERATIONS);
  }

  private void serveAt(FormatLevel level) {
    CatalogView.Builder catalog = cluster.catalog().toBuilder();
    catalog.getClusterBuilder().setFormatLevel(level.number());
    server.close();
    serve(catalog.build());
  }

  /** Adds the damaged backup b of a tenant, and the cluster's backup from the day before. */
  private void addDamagedBackup() {
    serveUpgraded();
    addBackup("default", 16);
    String at = "2026-12-30T00:00:00Z";
    nodes.backups.add(
        new BackupInfo(
            2,
            "earlier",
            TestCluster.ID,
            "system",
            0,
            at,
            1,
            9,
            false,
            List.of(),
            nodes.backups.get(0).tenants(),
            null,
            at,
            List.of()));
    var damaged =
        new BackupCondition(
            "b", BackupCondition.DAMAGED, BACKUP_AT, "b fails its checksum", List.of());
    var loss = new ArchiveLoss("a file of g1 is damaged", BACKUP_AT);
    nodes.backupStatus =
        new BackupStatus(BACKUP_AT, true, List.of(), List.of(damaged), List.of(loss), true);
  }

  @Test
  void aRestoreToATimeSkipsADamagedBackupAndSaysSo() {
    addDamagedBackup();
    String warning = "b fails its checksum; the restore uses the earlier backup earlier";

    JsonObject range = json(send("GET", "/admin/v1/restore-range?tenant=default&at=latest"));
    assertThat(range.getString("backup_id")).isEqualTo("earlier");
    assertThat(range.getString("warning")).startsWith(warning);
    assertThat(restorePlan("admin", "into", "copy", null))
        .contains("\"backup_id\":\"earlier\"", warning, "\"obstacle\":null");

    nodes.changes.clear();
    assertThat(
            post(
                    "/admin/v1/restores",
                    "admin",
                    "{\"source\":\"default\",\"into\":\"copy\",\"at\":\"latest\"}")
                .statusCode())
        .isEqualTo(201);
    assertThat(nodes.changes.get(0).getRestoreBackup().getBackupId()).isEqualTo("earlier");
    assertThat(nodes.changes.get(0).getRestoreBackup().getWarning()).startsWith(warning);
  }

  @Test
  void thePlanOfADamagedBackupHasAnObstacle() {
    addDamagedBackup();
    assertThat(post("/admin/v1/backups/b:plan-restore", "admin", "{\"into\":\"copy\"}").body())
        .contains("\"obstacle\":\"b fails its checksum\"");
  }

  @Test
  void onlyStaffSeeTheFilesOfTheArchive() {
    addDamagedBackup();
    assertThat(send(request("/admin/v1/backup-status", "viewer").GET()).body())
        .contains("a file of g1");
    assertThat(send(request("/admin/v1/backup-status", "owner").GET()).body())
        .contains("\"archive_losses\":[]");
    var withGap =
        new RestorableTimes(
            "t", 2, BACKUP_AT, "b", BACKUP_AT, List.of(), 1, 5_000, List.of(), null);
    nodes.backupStatus =
        new BackupStatus(
            BACKUP_AT, true, List.of(withGap), List.of(), nodes.backupStatus.archiveLosses(), true);
    assertThat(send(request("/admin/v1/backup-status", "owner").GET()).body())
        .contains("a file of the archive is lost")
        .doesNotContain("g1");
    assertThat(send(request("/admin/v1/backup-status?tenant=system", "owner").GET()).statusCode())
        .isEqualTo(404);
  }

  private HttpResponse<String> restoreCluster() {
    return post("/admin/v1/backups/b:restore-cluster", "admin", "{}");
  }

  private void setKeys(long keys) {
    cluster.nodes.keySet().forEach(node -> cluster.replica("g1", node, one -> one.setKeys(keys)));
    cluster.nodes.keySet().forEach(node -> cluster.replica("meta", node, one -> one.setKeys(0)));
  }

  @Test
  void aClusterIsRestoredIntoAnEmptyOneAtItsLatestTimeAndTakesOver() {
    serveAt(FormatLevel.FLEET);
    addBackup("system", 0);
    setKeys(0);
    assertThat(restoreCluster().statusCode()).isEqualTo(201);

    RestoreBackupRequest restore = nodes.changes.getLast().getRestoreBackup();
    assertThat(restore.getUntilMs()).as("0 would leave out the archive").isNotZero();
    assertThat(restore.hasTakeover()).isTrue();
  }

  @Test
  void aPointInTimeOutOfRangeIsRejected() {
    addBackup("system", 0);
    setKeys(0);
    for (String at :
        List.of("+1000000000-01-01T00:00:00Z", "1970-01-01T00:00:00Z", "1969-12-31T00:00:00Z")) {
      String body = new JsonObject().put("at", at).encode();
      HttpResponse<String> rejected = post("/admin/v1/backups/b:restore-cluster", "admin", body);
      assertThat(rejected.statusCode()).as(at).isEqualTo(400);
      assertThat(rejected.body()).contains("invalid at");
    }
    assertThat(nodes.changes).isEmpty();
  }

  /** A new leader of the catalog has no totals yet of what tenants store. */
  @Test
  void aClusterIsNotRestoredOverKeys() {
    addBackup("system", 0);
    setKeys(1);
    nodes.failures.put(Methods.USAGE_GET, ErrorCode.UNAVAILABLE);
    assertThat(restoreCluster().body()).contains("this cluster has keys");
  }

  @Test
  void aClusterIsNotRestoredWhileAGroupMayHaveKeys() {
    addBackup("system", 0);
    setKeys(0);
    cluster.silence("n2", "n3");
    assertThat(restoreCluster().statusCode()).isEqualTo(503);
    assertThat(nodes.changes).isEmpty();
  }

  /** It goes on there, and reads all of the backup. */
  @Test
  void noSecondNodeVerifiesABackupWhenTheFirstTakesTooLong() {
    addBackup("default", 16);
    for (ErrorCode code : List.of(ErrorCode.OUTCOME_UNKNOWN, ErrorCode.DEADLINE_EXCEEDED)) {
      nodes.calls.clear();
      nodes.failures.put(Methods.NODE_VERIFY_BACKUP, code);
      assertThat(post("/admin/v1/backups/b:verify", "admin", "{}").statusCode()).isEqualTo(504);
      assertThat(nodes.count(Methods.NODE_VERIFY_BACKUP)).isEqualTo(1);
    }
  }

  @Test
  void aRestoreByStaffIdentifiesItsSource() {
    addBackup("system", 0);
    String restore = "{\"backup\":\"b\",\"source\":\"default\",\"into\":\"copy\"}";
    assertThat(post("/admin/v1/restores", "admin", restore).statusCode()).isEqualTo(201);
    assertThat(nodes.changes.get(0).getRestoreBackup().getSourceTenantId()).isEqualTo(2);
  }

  @Test
  void staffDeleteADamagedBackup() {
    addBackup("default", 16);
    nodes.failures.put(Methods.NODE_LIST_BACKUPS, ErrorCode.BACKUP_DAMAGED);
    for (String role : List.of("owner", "operator")) {
      HttpRequest.Builder delete = request("/admin/v1/backups/b", role).DELETE();
      assertThat(send(delete).statusCode()).as(role).isEqualTo(role.equals("owner") ? 422 : 200);
    }
  }

  @Test
  void aWriterReportsARevert() {
    String path = "/admin/v1/audit/reverts";
    String report =
        "{\"keys\":\"a b\",\"result\":\"ok\",\"time\":\"2026-12-31T00:00:00Z\",\"deleted\":2}";

    assertThat(post(path, "reader", report).statusCode()).isEqualTo(403);
    assertThat(post(path, "writer", report.replace("2026-12-31", "then")).statusCode())
        .isEqualTo(400);
    assertThat(post(path, "writer", report).statusCode()).isEqualTo(204);

    assertThat(
            nodes.changes.stream()
                .flatMap(change -> change.getRecordEvents().getEventsList().stream()))
        .singleElement()
        .satisfies(line -> {
          assertThat(line.getAction()).isEqualTo("kv.revert");
          assertThat(line.getTarget()).isEqualTo("prefix/a%20b");
          assertThat(line.getTenant()).isEqualTo("t");
          assertThat(line.getDetailsList()).contains(KeyEvents.detail("deleted", 2));
        });
  }

  @Test
  void reportsOfRevertsAreRateLimited() {
    String report = "{\"keys\":\"a\",\"result\":\"begun\"}";
    List<Integer> statuses =
        IntStream.range(0, 2 * AuditRoutes.REPORT_BURST)
            .mapToObj(i -> post("/admin/v1/audit/reverts", "writer", report).statusCode())
            .toList();

    assertThat(statuses.subList(0, AuditRoutes.REPORT_BURST)).containsOnly(204);
    assertThat(statuses).containsOnly(204, 429);
    assertThat(nodes.changes).hasSize(Collections.frequency(statuses, 204));
  }

  /** A gateway of an earlier version has no such route, and so makes no backup of the cluster. */
  @Test
  void aPriorityIsChosenAtTheStartAndChangedLater() {
    String low = "{\"priority\":\"low\"}";
    assertThat(post("/admin/v1/backups?tenant=default", "backup", low).statusCode()).isEqualTo(201);
    assertThat(nodes.changes.get(0).getCreateBackup().getPriority())
        .isEqualTo(JobPriority.JOB_PRIORITY_LOW);

    var patch = request("/admin/v1/jobs/7", "operator");
    assertThat(send(patch.method("PATCH", HttpRequest.BodyPublishers.ofString(low))).statusCode())
        .isEqualTo(200);
    assertThat(nodes.changes.get(1).getUpdateJob())
        .isEqualTo(
            UpdateJobRequest.newBuilder()
                .setJobId(7)
                .setPriority(JobPriority.JOB_PRIORITY_LOW)
                .build());
  }

  @Test
  void ownersCanNotChooseHighPriority() {
    String high = "{\"priority\":\"high\",\"cron\":\"@daily\"}";
    var schedule = request("/admin/v1/backup-schedules/default", "owner");
    assertThat(send(schedule.PUT(HttpRequest.BodyPublishers.ofString(high))).body())
        .contains("only operators can choose high");
    assertThat(post("/admin/v1/backups?tenant=default", "owner", "{\"priority\":\"high\"}").body())
        .contains("only operators can choose high");
    assertThat(nodes.changes).isEmpty();
  }

  @Test
  void aScheduleWithoutACountKeepsAWeek() {
    for (String rule : List.of("", ",\"keep\":3", ",\"keep_days\":0")) {
      var body = HttpRequest.BodyPublishers.ofString("{\"cron\":\"@hourly\"" + rule + "}");
      var _ = send(request("/admin/v1/backup-schedules/default", "owner").PUT(body));
    }

    assertThat(nodes.changes)
        .extracting(change -> change.getScheduleBackups().getSchedule().getKeepDays())
        .containsExactly(7, 0, 0);
  }

  @Test
  void aConditionalScheduleIsNotSentToALeaderThatWouldIgnoreTheCondition() {
    var create =
        request("/admin/v1/backup-schedules/default", "owner")
            .header("If-None-Match", "*")
            .PUT(HttpRequest.BodyPublishers.ofString("{\"cron\":\"@daily\"}"));
    assertThat(send(create).body()).contains("needs format level 11");
    assertThat(nodes.changes).isEmpty();
  }

  @Test
  void aVersionRuleNeedsItsFormatLevelAndTheOwnerOfTheTenant() {
    String path = "/admin/v1/tenants/default/version-rules";
    var rule = HttpRequest.BodyPublishers.ofString("{\"prefix\":\"\",\"versions\":10}");
    assertThat(send(request(path, "owner").PUT(rule)).body()).contains("needs format level 13");
    assertThat(send(request(path + "?prefix=", "owner").DELETE()).body())
        .contains("needs format level 13");
    assertThat(send(request(path, "owner").DELETE()).body()).contains("'prefix' is missing");
    assertThat(send(request(path, "writer").PUT(rule)).statusCode()).isEqualTo(403);
    assertThat(send(request(path.replace("default", "system"), "owner").PUT(rule)).statusCode())
        .isEqualTo(404);
    assertThat(nodes.changes).isEmpty();
  }

  @Test
  void anInvalidEscapeInTheQueryOfARouteWithParametersGetsAProblem() {
    int port = request("/", "admin").build().uri().getPort();
    try (RawHttp http = new RawHttp(port)) {
      http.write(
          "GET /admin/v1/groups/g1?a=%zz HTTP/1.1\r\nHost: test\r\n\r\n"
              .getBytes(StandardCharsets.UTF_8));
      assertThat(http.read(false).text()).contains("\"code\":\"invalid_argument\"");
    }
  }

  @Test
  void aBackupOfAGroupHasARouteOfItsOwn() {
    assertThat(post("/admin/v1/groups/g1/backups", "backup", "").statusCode()).isEqualTo(201);
    assertThat(nodes.changes.get(0).getCreateBackup())
        .isEqualTo(CreateBackupRequest.newBuilder().setGroup("g1").build());
  }

  @Test
  void theStreamTellsTheOverviewThenWhatChanged() throws IOException, InterruptedException {
    try (Events events = new Events()) {
      assertThat(events.next("overview").getJsonObject("cluster").getString("state"))
          .isEqualTo("healthy");
      assertThat(events.next("heartbeat").getString("checked_at")).isNotBlank();
      cluster.silence("n3");
      JsonObject changed = events.next("overview");
      assertThat(changed.getJsonObject("health").getString("state")).isEqualTo("degraded");
      assertThat(changed.fieldNames())
          .contains("checked_at", "cluster", "health", "nodes", "groups");
    }
  }

  @Test
  void theStreamEndsWithTheCallersRight() throws IOException, InterruptedException {
    try (Events events = new Events()) {
      events.next("overview");
      viewerRevoked = true;
      assertThat(events.next("ended").getString("code")).isEqualTo("unauthenticated");
      assertThat(events.lines.readLine()).isEmpty();
      assertThat(events.lines.readLine()).isNull();
    }
  }

  @Test
  void aJobIsFollowedUntilItHasEnded() throws IOException, InterruptedException {
    JobRecord job = JobRecord.newBuilder().setJobId(7).setKind("member.add").build();
    nodes.joined = row(CatalogKeys.runningJob(7), job);
    assertThat(get("/admin/v1/jobs/8/events").statusCode()).isEqualTo(404);
    try (Events events = new Events("/admin/v1/jobs/7/events")) {
      assertThat(events.next("job").getString("state")).isEqualTo("running");
      assertThat(events.next("heartbeat").getString("checked_at")).isNotBlank();
      JobRecord ended = job.toBuilder().setEndedAtMs(1).setResult("ok").build();
      nodes.joined = row(CatalogKeys.endedJob(7), ended);
      assertThat(events.next("job").getString("state")).isEqualTo("ok");
      assertThat(events.lines.readLine()).isEmpty();
      assertThat(events.lines.readLine()).isNull();
    }
  }

  private static ListCatalogResponse.Row row(String name, JobRecord job) {
    return ListCatalogResponse.Row.newBuilder().setName(name).setRecord(job.toByteString()).build();
  }

  @Test
  void aChangeIsThePlannedOneOrNone() {
    String member = "/admin/v1/groups/g1/members/";
    JsonObject plan = json(send("DELETE", member + "n3?dry_run=true"));
    String planId = "?plan_id=" + plan.getString("plan_id");
    HttpResponse<String> other = send("DELETE", member + "n1" + planId);
    assertThat(other.statusCode()).isEqualTo(409);
    assertThat(other.body()).contains("invalid plan_id");
    assertThat(send("DELETE", member + "n3" + planId).statusCode()).isEqualTo(200);
    assertThat(nodes.changes)
        .extracting(change -> change.getChangeCase().name())
        .containsExactly("DRY_RUN", "CHANGE_MEMBERS");
  }

  @Test
  void aJoinTokenNeedsATtlAboveZero() {
    assertThat(post("/admin/v1/join-tokens", "admin", "{\"ttl\":\"0s\"}").statusCode())
        .isEqualTo(400);
    assertThat(nodes.changes).isEmpty();
  }

  @Test
  void aSigningKeyNeedsAPublicationTimeAboveZero() {
    String body = "{\"publish_for\":\"0s\"}";
    assertThat(post("/admin/v1/signing-keys:rotate", "admin", body).statusCode()).isEqualTo(400);
    assertThat(nodes.changes).isEmpty();
  }

  @Test
  void revisionsAreRaisedAboveTheHighestThatAGroupReports() {
    assertThat(post("/admin/v1/cluster:raise-revisions", "operator", "").statusCode())
        .isEqualTo(403);
    assertThat(post("/admin/v1/cluster:raise-revisions", "admin", "").statusCode()).isEqualTo(201);

    assertThat(nodes.changes)
        .singleElement()
        .satisfies(
            change -> assertThat(change.getRaiseRevisions().getHighestRevision()).isPositive());
  }

  @Test
  void aDryRunChangesNothing() {
    assertThat(send("DELETE", "/admin/v1/nodes/n3?dry_run=true").statusCode()).isEqualTo(204);
    assertThat(post("/admin/v1/rolling-restarts?dry_run=true", "admin", "{}").body())
        .contains("planned");
    assertThat(post("/admin/v1/groups?dry_run=true", "admin", "{}").body())
        .contains("\"group_id\":\"g2\",\"voters\":[\"n1\",\"n2\",\"n3\"]");
    assertThat(nodes.changes)
        .extracting(change -> change.getChangeCase().name())
        .containsOnly("DRY_RUN");
    assertThat(json(post(TRANSFER + "?dry_run=true", "operator", "")).getString("leader"))
        .isEqualTo("n1");
    assertThat(nodes.calls).doesNotContain("n2 TransferLeader");
  }

  @Test
  void anOpenStreamDoesNotKeepAGatewayFromLeaving() throws IOException, InterruptedException {
    try (Events events = new Events()) {
      events.next("overview");
      long start = System.nanoTime();
      server.shutdown(20, TimeUnit.SECONDS).toCompletionStage().toCompletableFuture().join();
      assertThat(System.nanoTime() - start).isLessThan(TimeUnit.SECONDS.toNanos(10));
    }
  }

  private final class Events implements AutoCloseable {
    final InputStream body;
    final BufferedReader lines;

    Events() throws IOException, InterruptedException {
      this("/admin/v1/events");
    }

    Events(String path) throws IOException, InterruptedException {
      HttpResponse<InputStream> response =
          http.send(request(path, "viewer").build(), HttpResponse.BodyHandlers.ofInputStream());
      assertThat(response.headers().firstValue("content-type"))
          .contains("text/event-stream; charset=utf-8");
      body = response.body();
      lines = new BufferedReader(new InputStreamReader(body, StandardCharsets.UTF_8));
    }

    /** The data of the next event of that name. */
    JsonObject next(String name) throws IOException {
      for (int i = 0; i < 40; i++) {
        String line = lines.readLine();
        if (("event: " + name).equals(line)) {
          return new JsonObject(lines.readLine().substring("data: ".length()));
        }
      }
      throw new AssertionError("no event " + name);
    }

    @Override
    public void close() throws IOException {
      body.close();
    }
  }

  private HttpResponse<String> get(String path) {
    return send(request(path, "viewer"));
  }

  private HttpResponse<String> post(String path, String role, String body) {
    return send(request(path, role).POST(HttpRequest.BodyPublishers.ofString(body)));
  }

  @Test
  void whatATenantDoesIsShownBesideItsRates() {
    assertThat(json(get(TENANT + "/traffic")))
        .isEqualTo(
            new JsonObject(
                """
                {"name":"default","gateways":2,"requests_per_second":5,"bytes_per_second":0,
                 "connections":0,"watches":0,"rates":{},
                 "totals":{"reads":7,"writes":0,"batches":0,"scans":0,"watches":0,"leases":0,
                           "rejected":0,"bytes_in":0,"bytes_out":0}}
                """));
    assertThat(get("/admin/v1/tenants/nobody/traffic").statusCode()).isEqualTo(404);
  }

  private HttpResponse<String> send(String method, String path) {
    return send(request(path, "admin").method(method, HttpRequest.BodyPublishers.noBody()));
  }

  private HttpResponse<String> patch(String role, String body) {
    return send(request(TENANT, role).method("PATCH", HttpRequest.BodyPublishers.ofString(body)));
  }

  private HttpRequest.Builder request(String path, String role) {
    return HttpRequest.newBuilder(uri(path)).header("Authorization", "Bearer " + role);
  }

  private URI uri(String path) {
    return URI.create("http://127.0.0.1:" + server.actualPort() + path);
  }

  private HttpResponse<String> send(HttpRequest.Builder request) {
    try {
      return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    } catch (IOException | InterruptedException failed) {
      throw new AssertionError(failed);
    }
  }

  private static JsonObject json(HttpResponse<String> response) {
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return new JsonObject(response.body());
  }

  private static void sleep(long ms) {
    try {
      Thread.sleep(ms);
    } catch (InterruptedException interrupted) {
      throw new AssertionError(interrupted);
    }
  }
}
