package io.quorate.system.move;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.client.KeyValue;
import io.quorate.client.QuorateClient;
import io.quorate.client.admin.ApiKeyInfo;
import io.quorate.client.admin.BackupRequests.CreateBackup;
import io.quorate.client.admin.BackupRequests.RestoreBackup;
import io.quorate.client.admin.BackupRequests.RestoreInPlace;
import io.quorate.client.admin.JobInfo;
import io.quorate.client.admin.RevertRequests.StartRevert;
import io.quorate.proto.op.Author;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.http.HttpConnection;
import io.quorate.system.harness.http.Response;
import io.quorate.system.harness.http.Targets;
import io.quorate.testreport.LongTest;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Times, authors and kept versions, across the history window, moves, restarts, backups and purges.
 */
@LongTest
final class KeyVersionsIT {
  private static final String TENANT = "default";

  @AutoClose private static DevCluster cluster;
  @AutoClose private static Moves moves;
  @AutoClose private static QuorateClient owner;

  @BeforeAll
  static void start() throws Exception {
    Map<String, String> timers =
        Map.of(
            "QUORATE_RAFT_HISTORY_MS",
            "20000",
            "QUORATE_BACKUP_ARCHIVE_INTERVAL_MS",
            "500",
            "QUORATE_GATEWAY_DIRECT_ACCESS",
            "true");
    cluster = DevCluster.start("key-versions", new DevCluster.Options(2, timers).forBusyMachine());
    cluster.admin().disableAutopilot();
    moves = new Moves(cluster.client("system"));
    owner = cluster.client(TENANT);
    var _ = owner.admin().setVersionRule(TENANT, "config/".getBytes(UTF_8), 4);
  }

  /** A caller over HTTP, whose responses are held to the OpenAPI document. */
  private record Caller(String authorization) {
    static Caller owner() throws IOException {
      return new Caller(cluster.session().authorization());
    }

    /** An operator who reads a tenant, once the gateway has learned that it serves. */
    static Caller readerOf(String tenant) throws InterruptedException {
      return Await.value(
          tenant + " is served",
          Await.PATIENCE,
          () -> {
            JsonNode token =
                cluster.admin().send("POST", "/admin/v1/tenants/" + tenant + ":read", "{}").json();
            Caller reader = new Caller("Bearer " + token.required("access_token").asText());
            if (reader.send("GET", "/v1/kv?limit=1", "").status() != 200) {
              throw new IOException(tenant + " does not serve yet");
            }
            return reader;
          });
    }

    Response send(String method, String target, String body) throws IOException {
      try (HttpConnection connection = HttpConnection.judged(cluster.url(), 30_000)) {
        String type = method.equals("POST") ? "application/json" : "application/octet-stream";
        return connection.send(
            method,
            target,
            body.getBytes(UTF_8),
            "Authorization",
            authorization,
            "Content-Type",
            type);
      }
    }

    void put(String key, String value) throws IOException {
      assertThat(send("PUT", Targets.kv(key), value).status()).isIn(200, 201);
    }

    /** Reads a key's history in pages of two. */
    List<JsonNode> items(String key) throws IOException {
      List<JsonNode> items = new ArrayList<>();
      for (String page = ""; page != null; ) {
        JsonNode json =
            send("GET", "/v1/history?limit=2&key=" + Targets.percentEncode(key) + page, "")
                .expect(200)
                .json();
        json.required("items").forEach(items::add);
        page =
            json.has("next_page_token")
                ? "&page_token=" + json.get("next_page_token").asText()
                : null;
      }
      return items;
    }

    List<String> history(String key) throws IOException {
      return items(key).stream()
          .map(item ->
              item.path("record").path("value").asText("deleted")
                  + " by "
                  + item.path("modified_by").path("user").asText("expiry"))
          .toList();
    }

    /** All that a move or a restore must not change. */
    List<String> record(String key) throws IOException {
      return items(key).stream()
          .map(item ->
              item.path("record").path("value")
                  + " "
                  + item.required("modified_at")
                  + item.required("modified_by"))
          .toList();
    }
  }

  private static ApiKeyInfo apiKey(String user, String role) {
    var _ = owner.identities().createServiceAccount(user, List.of(role));
    return owner.identities().createApiKey("test", user, List.of(), "1d");
  }

  private static String backUp() throws InterruptedException {
    return moves
        .awaitOk(moves.staff().admin().call(new CreateBackup(TENANT)))
        .target()
        .substring("backup/".length());
  }

  private static Caller restore(
      String backup, String into, @Nullable Integer shards, @Nullable String at)
      throws InterruptedException {
    moves.awaitOk(
        moves.staff().admin().call(new RestoreBackup(backup, into, shards, null, at, null)));
    return Caller.readerOf(into);
  }

  @Test
  void versionsAndAuthorsOutlastTheWindowAMoveARestartAndARestore() throws Exception {
    moves.move(TENANT, "g1");
    ApiKeyInfo key = apiKey("deployer", "writer");
    Caller deployer = new Caller("Bearer " + key.apiKey());
    Caller admin = Caller.owner();
    Instant start = Instant.now().minusSeconds(1);
    for (int version = 1; version <= 5; version++) {
      (version % 2 == 0 ? deployer : admin).put("config/checkout", "v" + version);
    }
    admin.put("config/gone", "last");
    deployer.send("DELETE", "/v1/kv/config/gone", "").expect(204);
    admin.put("other", "first");
    deployer.put("other", "second");
    owner.identities().deleteUser("deployer");
    List<String> checkout = admin.record("config/checkout");
    List<String> gone = admin.record("config/gone");
    assertThat(admin.history("config/checkout"))
        .containsExactly(
            "v5 by admin", "v4 by deployer", "v3 by admin", "v2 by deployer", "v1 by admin");

    moves.move(TENANT, "g2");
    assertThat(admin.record("config/checkout"))
        .startsWith(checkout.subList(0, 4).toArray(String[]::new))
        .doesNotHaveDuplicates();
    Await.until(
        "the window has passed", () -> admin.history("other"), versions -> versions.size() == 1);
    cluster.killAll();
    cluster.startAgain();
    String backup = backUp();

    for (Caller caller :
        List.of(
            Caller.owner(),
            restore(backup, "copy", null, null),
            restore(backup, "narrow", 2, null))) {
      assertThat(caller.record("config/checkout")).isEqualTo(checkout.subList(0, 4));
      assertThat(caller.record("config/gone")).hasSize(2).isEqualTo(gone);
      Response other = caller.send("GET", "/v1/kv/other", "").expect(200);
      assertThat(other.header("Quorate-Modified-By")).hasValue("deployer");
      assertThat(other.header("Quorate-Modified-By-Api-Key")).hasValue(key.id());
      assertThat(Instant.parse(other.header("Quorate-Modified-At").orElseThrow()))
          .isBetween(start, Instant.now());
    }
    assertThat(moves.staff().admin().versionRules("copy")).hasSize(1);
  }

  @Test
  void aPurgedSecretIsInNoHistoryAndNoLaterRestore() throws Exception {
    Caller admin = Caller.owner();
    for (String value : List.of("1", "secret", "2")) {
      admin.put("config/db", value);
      admin.put("config/db2", value.toUpperCase(Locale.ROOT));
    }
    String backup = backUp();
    admin.put("config/db2", "3");
    admin.put("config/db2", "4");

    JsonNode purged =
        admin.send("POST", "/v1/compact", "{\"key\":\"config/db\"}").expect(200).json();

    List<String> db2 = List.of("4 by admin", "3 by admin", "2 by admin", "SECRET by admin");
    assertThat(purged.required("purged").asInt()).isEqualTo(2);
    assertThat(admin.history("config/db")).containsExactly("2 by admin");
    assertThat(admin.history("config/db2")).as("the window of another key").endsWith("1 by admin");
    admin.send("POST", "/v1/compact", "{\"revision\":0}").expect(200);
    for (Caller caller : List.of(admin, restore(backup, "latest", null, "latest"))) {
      assertThat(caller.history("config/db")).containsExactly("2 by admin");
      assertThat(caller.history("config/db2")).isEqualTo(db2);
    }

    JobInfo job =
        moves.awaitOk(
            moves.staff().admin().call(new RestoreInPlace(backup, TENANT, null, "config/db")));
    assertThat(admin.history("config/db")).containsExactly("2 by admin");
    assertThat(admin.history("config/db2")).startsWith("2 by system/admin", "4 by admin");
    assertThat(admin.items("config/db2").get(0).at("/modified_by/job").textValue())
        .isEqualTo(job.jobId());

    var _ = owner.kv().compact(0);
    assertThat(admin.history("config/db2")).hasSize(4);
    admin.send("POST", "/v1/compact", "{\"all_keys\":true}").expect(200);
    assertThat(admin.history("config/db2")).containsExactly("2 by system/admin");
  }

  @Test
  void revertsExpiryAndDirectCallsHaveTheirAuthors() throws Exception {
    Caller admin = Caller.owner();
    admin.put("undo/a", "right");
    String position =
        admin
            .send("DELETE", "/v1/kv?prefix=undo/&confirm=undo/", "")
            .expect(200)
            .header("Quorate-Undo-Position")
            .orElseThrow();
    JobInfo revert =
        moves.awaitOk(
            owner
                .admin()
                .call(new StartRevert("undo/".getBytes(UTF_8), null, position, false))
                .job());
    assertThat(admin.items("undo/a").get(0).required("modified_by").toString())
        .isEqualTo("{\"user\":\"admin\",\"job\":\"%s\"}".formatted(revert.jobId()));

    admin.send("PUT", "/v1/kv/brief?ttl=1s", "x").expect(201);
    assertThat(
            Await.until(
                    "the key has expired", () -> admin.items("brief"), items -> items.size() == 2)
                .get(0)
                .at("/modified_by/expiry")
                .asBoolean())
        .isTrue();

    ApiKeyInfo key = apiKey("service", "writer");
    try (QuorateClient direct =
        QuorateClient.builder(cluster.url()).direct().timeout(Duration.ofMinutes(1)).build()) {
      var _ = direct.auth().loginWithApiKey(Objects.requireNonNull(key.apiKey()));
      Await.untilTrue(
          "nodes serve the client",
          () -> direct.kv().get("undo/a").isPresent() && direct.directAnswers() > 0);
      direct.kv().put("config/direct", "1".getBytes(UTF_8));
      direct.kv().put("config/direct", "2".getBytes(UTF_8));
      assertThat(direct.kv().get("config/direct").flatMap(KeyValue::modifiedBy))
          .hasValue(new Author("service", key.id(), 0));
    }
    admin.send("POST", "/v1/compact", "{\"revision\":0}").expect(200);
    assertThat(admin.history("config/direct")).containsExactly("2 by service", "1 by service");
  }

  @Test
  void onlyReadersSeeVersionsAndOnlyOwnersDeleteThem() throws Exception {
    Caller admin = Caller.owner();
    admin.put("config/hidden", "1");
    admin.put("config/hidden", "2");
    admin
        .send(
            "POST",
            "/admin/v1/roles",
            "{\"name\":\"blind\",\"grants\":[{\"verbs\":[\"write\"],\"prefix\":\"\"},{\"verbs\":[\"read\"],\"prefix\":\"public/\"}]}")
        .expect(201);
    Caller blind = new Caller("Bearer " + apiKey("blind", "blind").apiKey());

    for (String key : List.of("config/hidden", "config/absent")) {
      blind.send("GET", "/v1/history?key=" + key, "").expect(403);
      blind.send("GET", "/v1/history?page_token=9.0&key=" + key, "").expect(403);
      blind.send("POST", "/v1/compact", "{\"key\":\"" + key + "\"}").expect(403);
    }
    blind.send("GET", "/admin/v1/tenants/default/version-rules", "").expect(403);
    Caller writer = new Caller("Bearer " + apiKey("eraser", "writer").apiKey());
    writer.send("POST", "/v1/compact", "{\"key\":\"config/hidden\"}").expect(403);
    writer.send("POST", "/v1/compact", "{\"all_keys\":true}").expect(403);
    writer.send("POST", "/v1/compact", "{\"revision\":0}").expect(200);
    assertThat(admin.history("config/hidden")).hasSize(2);
  }
}
