package io.quorate.system.acceptance.access;

import static io.quorate.system.harness.Await.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.KvApi;
import io.quorate.system.harness.SharedCluster;
import io.quorate.system.harness.http.Response;
import io.quorate.system.harness.http.Session;
import io.quorate.system.harness.http.Targets;
import io.quorate.testreport.LongTest;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The life cycle of a tenant: creation, quotas, usage, suspension and deletion. */
final class TenantsIT {
  /** Five seconds are promised, and judged where nothing else runs ({@code -Dlimits=true}). */
  private static final Duration EVERYWHERE =
      Duration.ofSeconds(Boolean.getBoolean("limits") ? 5 : 60);

  private static final String TENANTS = "/admin/v1/tenants";
  private static final String GLOBEX = TENANTS + "/globex";
  private static final String PASSWORD = "a long enough password";
  private static final byte[] NONE = {};

  private final DevCluster cluster = SharedCluster.get();

  /** The next test begins without the tenant, and with nothing of it in any group. */
  @AfterEach
  void purge() throws IOException, InterruptedException {
    admin(200, "DELETE", GLOBEX + "?confirm=globex&grace=0s", "");
    nameIsFree();
    Await.until("nothing is left in any group", PATIENCE, this::remains);
  }

  private JsonNode admin(int status, String method, String target, String body) throws IOException {
    return cluster.admin().send(method, target, body).expect(status).json();
  }

  private KvApi create(String settings) throws IOException, InterruptedException {
    String owner = "\"owner\":{\"username\":\"ann\",\"password\":\"" + PASSWORD + "\"}";
    admin(201, "POST", TENANTS, "{\"name\":\"globex\"," + owner + settings + "}");
    return signIn();
  }

  /** As soon as the new tenant can be used. */
  private KvApi signIn() throws InterruptedException {
    KvApi globex = new KvApi(cluster.url(), new Session(cluster.url(), "globex", "ann", PASSWORD));
    await("the tenant is served", globex, "ready", 404);
    return globex;
  }

  private static void await(String what, KvApi tenant, String key, int status)
      throws InterruptedException {
    Await.until(what, PATIENCE, () -> status(tenant, key, status));
  }

  private static Optional<String> status(KvApi tenant, String key, int wanted) throws IOException {
    Response answer = tenant.send("GET", Targets.kv(key), NONE);
    return answer.status() == wanted ? Optional.empty() : Optional.of(answer.toString());
  }

  private static Response put(KvApi tenant, String key, int bytes) throws IOException {
    return tenant.send("PUT", Targets.kv(key), "x".repeat(bytes).getBytes(UTF_8));
  }

  private static Map<String, String> rows(int count) {
    Map<String, String> rows = new LinkedHashMap<>();
    for (int i = 0; i < count; i++) {
      rows.put("k/" + i, "value " + i);
    }
    return rows;
  }

  @Test
  void whoHasAsMuchAsItMayCanReadAndDeleteAndRecovers() throws Exception {
    KvApi globex = create(",\"quota\":{\"max_bytes\":200000,\"warn_percent\":50}");
    int written = 0;
    Response last = put(globex, "k/0", 1_000);
    while (last.status() != 507) {
      assertThat(last.status()).as("%s", last).isEqualTo(201);
      // A second or two late, at most, and this writes far slower than that.
      assertThat(++written).isLessThan(20_000);
      last = put(globex, "k/" + written, 1_000);
    }
    assertThat(written).isGreaterThanOrEqualTo(198);
    assertThat(last.text())
        .contains("\"storage_quota_exceeded\"")
        .containsPattern("uses [\\d,]+ of 200,000 bytes");
    // Its group knows at once; what all have together is a second old.
    Await.until(
        "it is said that the quota is reached",
        this::usage,
        usage -> usage.required("quota_state").asText().equals("exceeded"));

    assertThat(status(globex, "k/1", 200)).isEmpty();
    assertThat(put(globex, "k/1", 1_000).status()).isEqualTo(200);
    assertThat(globex.scan("k/")).hasSize(written);
    Response deleted = globex.send("DELETE", "/v1/kv?prefix=k/&confirm=k/", NONE);
    assertThat(deleted.json().required("deleted").asInt()).isEqualTo(written);
    Await.until(
        "there is room again", () -> put(globex, "again", 1_000), again -> again.status() < 300);
  }

  @Test
  @LongTest
  void usageIsThatOfAScanAlsoAfterARestart() throws Exception {
    KvApi globex = create("");
    globex.putAll(rows(500));
    globex.send("DELETE", "/v1/kv?prefix=k/1&confirm=k/1", NONE);
    globex.send("PUT", Targets.kv("ends") + "?ttl=1s", "soon".getBytes(UTF_8));
    await("the key has ended", globex, "ends", 404);
    usageIsThatOf(globex.scan(""));

    cluster.stop().orFail();
    cluster.startAgain();
    KvApi after = signIn();
    usageIsThatOf(after.scan(""));
    cluster.killAll();
    cluster.startAgain();
    usageIsThatOf(signIn().scan(""));
  }

  private JsonNode usage() throws IOException {
    return cluster.admin().get(GLOBEX + "/usage");
  }

  private void usageIsThatOf(Map<String, String> rows) throws InterruptedException {
    long bytes =
        rows.entrySet().stream()
            .mapToLong(row -> row.getKey().length() + row.getValue().length())
            .sum();
    assertThat(rows).isNotEmpty();
    Await.until(
        "usage is that of a scan",
        this::usage,
        usage ->
            usage.required("keys").asLong() == rows.size()
                && usage.required("bytes").asLong() == bytes
                && usage.required("complete").asBoolean());
  }

  @Test
  void aDeletedTenantIsGoneAndItsNamesakeSeesNothingOfIt() throws Exception {
    KvApi globex = create("");
    globex.putAll(rows(3_000));
    globex.send("POST", "/v1/leases", "{\"ttl\":\"1h\"}".getBytes(UTF_8));
    globex.send("PUT", Targets.kv("once"), NONE, "Idempotency-Key", "once");

    admin(200, "POST", GLOBEX + ":suspend", "");
    Await.until("nobody is served", EVERYWHERE, () -> status(globex, "k/1", 403));
    assertThat(put(globex, "k/1", 1).text()).contains("\"tenant_suspended\"");
    admin(200, "POST", GLOBEX + ":resume", "");
    Await.until("service goes on", EVERYWHERE, () -> status(globex, "k/1", 200));

    admin(400, "DELETE", GLOBEX, "");
    admin(200, "DELETE", GLOBEX + "?confirm=globex&grace=1h", "");
    Await.until("nobody is served", EVERYWHERE, () -> status(globex, "k/1", 403));
    assertThatThrownBy(() -> new Session(cluster.url(), "globex", "ann", PASSWORD).authorization())
        .hasMessageContaining("unauthenticated");
    admin(200, "POST", GLOBEX + ":undelete", "");
    // In all groups: a scan asks each.
    Await.until(
        "all is there again",
        EVERYWHERE,
        () -> globex.send("GET", "/v1/kv?prefix=k/&limit=1", NONE),
        page -> page.status() == 200);
    assertThat(globex.scan("k/")).hasSize(3_000);

    admin(200, "DELETE", GLOBEX + "?confirm=globex&grace=0s", "");
    nameIsFree();
    Await.until("its tokens are rejected", EVERYWHERE, () -> status(globex, "k/1", 401));
    KvApi namesake = create("");
    assertThat(namesake.scan("")).isEmpty();
    assertThat(namesake.page("/v1/leases").required("items")).isEmpty();
    Await.until("nothing is left in any group", PATIENCE, this::remains);
  }

  private void nameIsFree() throws InterruptedException {
    Await.until(
        "its name is free",
        () -> cluster.admin().send("GET", GLOBEX, ""),
        answer -> answer.status() == 404);
  }

  /**
   * Groups count the keys of all tenants: there must be none but those of the tenants that exist.
   */
  private Optional<String> remains() throws IOException {
    long inGroups = 0;
    for (JsonNode group : cluster.admin().get("/admin/v1/groups").required("items")) {
      inGroups += group.required("keys").asLong();
    }
    long ofTenants = 0;
    for (JsonNode tenant : cluster.admin().get(TENANTS).required("items")) {
      String usage = TENANTS + "/" + tenant.required("name").asText() + "/usage";
      ofTenants += cluster.admin().get(usage).required("keys").asLong();
    }
    return inGroups == ofTenants
        ? Optional.empty()
        : Optional.of(inGroups + " keys in groups, " + ofTenants + " of tenants");
  }
}
