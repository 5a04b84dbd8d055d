package io.quorate.system.acceptance.api;

import static io.quorate.system.acceptance.api.ProblemAssertions.expectProblem;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.KvApi;
import io.quorate.system.harness.SharedCluster;
import io.quorate.system.harness.http.Json;
import io.quorate.system.harness.http.Response;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Keys with a TTL, and leases, over HTTP. */
@Order(16)
@ExtendWith(SharedCluster.class)
final class LeaseIT {
  private static final byte[] NONE = {};

  @AutoClose private final KvApi http;

  /** Keys without tags: they are of many shards, and of all groups. */
  private final String prefix = "lease-" + UUID.randomUUID() + "-";

  LeaseIT(DevCluster cluster) {
    http = new KvApi(cluster);
  }

  private Response put(String key, String query) throws IOException {
    return http.send("PUT", "/v1/kv/" + prefix + key + query, "v".getBytes(StandardCharsets.UTF_8));
  }

  private Response get(String key) throws IOException {
    return http.send("GET", "/v1/kv/" + prefix + key, NONE);
  }

  /** Single quotes stand for double ones, {@code @} for the prefix. */
  private Response post(String path, String body, String... headers) throws IOException {
    return http.postJson(path, body.replace('\'', '"').replace("@", prefix), headers);
  }

  private String granted(String body) throws IOException {
    return post("/v1/leases", body).expect(201).json().required("id").textValue();
  }

  private Response lease(String method, String id) throws IOException {
    return http.send(method, "/v1/leases/" + id, NONE);
  }

  private void awaitGone(String key) throws InterruptedException {
    Await.untilTrue("the end of " + key, () -> get(key).status() == 404);
  }

  @Test
  void aKeyEndsAfterItsTimeToLive() throws Exception {
    assertThat(put("a", "?ttl=2s").status()).isEqualTo(201);
    Response found = get("a");
    assertThat(found.status()).isEqualTo(200);
    assertThat(Long.parseLong(found.header("quorate-expires-in").orElseThrow())).isBetween(0L, 1L);
    assertThat(found.header("quorate-lease")).isEmpty();
    awaitGone("a");
    assertThat(put("a", "").status()).as("created anew").isEqualTo(201);
  }

  @Test
  void aPlainPutMakesAKeyStay() throws IOException {
    put("b", "?ttl=1h");
    Response head = http.send("HEAD", "/v1/kv/" + prefix + "b", NONE);
    assertThat(Long.parseLong(head.header("quorate-expires-in").orElseThrow()))
        .isBetween(3_000L, 3_600L);
    put("b", "");
    assertThat(get("b").header("quorate-expires-in")).isEmpty();
    put("b", "?ttl=1d");
    assertThat(post("/v1/kv/" + prefix + "b?op=append", "x").status()).isEqualTo(200);
    assertThat(get("b").header("quorate-expires-in")).as("an append leaves it").isPresent();
  }

  @Test
  void timesThatAreNoneAreRefused() throws IOException {
    expectProblem(put("c", "?ttl=500ms"), 400, "ttl_invalid");
    expectProblem(post("/v1/leases", "{'ttl':'500ms'}"), 400, "ttl_invalid");
    expectProblem(post("/v1/leases", "{}"), 400, "ttl_invalid");
    expectProblem(post("/v1/leases", "{'ttl':0}"), 400, "ttl_invalid");
    expectProblem(put("c", "?tll=5s"), 400, "invalid_argument");
    expectProblem(post("/v1/leases", "{'ttl':'5s','id':'x'}"), 400, "invalid_argument");
    expectProblem(post("/v1/leases", "{'ttl':'5s','id':'7','scope':'k'}"), 400, "invalid_argument");
    expectProblem(http.send("POST", "/v1/leases/7", NONE), 405, "method_not_allowed");
    assertThat(get("c").status()).isEqualTo(404);
  }

  @Test
  void anUnknownLeaseIsNotFound() throws IOException {
    for (String id : List.of("123456789012345", "9223372036854775807", "0", "x")) {
      expectProblem(put("d", "?lease=" + id), 404, "lease_not_found");
      expectProblem(lease("PUT", id), 404, "lease_not_found");
      expectProblem(lease("GET", id), 404, "lease_not_found");
      expectProblem(lease("DELETE", id), 404, "lease_not_found");
    }
    assertThat(get("d").status()).isEqualTo(404);
  }

  @Test
  void keysEndWithTheirLease() throws IOException {
    String id = granted("{'ttl':'1h'}");
    for (int i = 0; i < 8; i++) {
      assertThat(put("e" + i, "?lease=" + id).status()).isEqualTo(201);
    }
    put("e0", "");
    assertThat(get("e1").header("quorate-lease")).contains(id);
    JsonNode shown = Json.parse(http.send("GET", "/v1/leases/" + id + "?keys=true", NONE).text());
    assertThat(shown.required("id").textValue()).isEqualTo(id);
    assertThat(shown.required("ttl_ms").asLong()).isEqualTo(3_600_000);
    assertThat(shown.required("remaining_ms").asLong()).isBetween(1L, 3_600_000L);
    assertThat(shown.required("keys"))
        .extracting(JsonNode::textValue)
        .containsExactlyElementsOf(
            List.of("e1", "e2", "e3", "e4", "e5", "e6", "e7").stream()
                .map(key -> prefix + key)
                .toList());
    assertThat(shown.required("more_keys").asBoolean()).isFalse();
    assertThat(listed()).contains(id);

    Response kept = lease("PUT", id);
    assertThat(kept.status()).isEqualTo(200);
    assertThat(kept.json().required("ttl_ms").asLong()).isEqualTo(3_600_000);
    assertThat(lease("DELETE", id).status()).isEqualTo(204);
    for (int i = 1; i < 8; i++) {
      assertThat(get("e" + i).status()).as("e%d", i).isEqualTo(404);
    }
    assertThat(get("e0").status()).as("detached before").isEqualTo(200);
    expectProblem(lease("DELETE", id), 404, "lease_not_found");
    assertThat(listed()).doesNotContain(id);
  }

  private List<String> listed() throws IOException {
    return http.items("/v1/leases?limit=2").stream()
        .map(l -> l.required("id").textValue())
        .toList();
  }

  @Test
  void aLeaseThatNobodyKeepsAliveExpiresWithItsKeys() throws Exception {
    String id = granted("{'ttl':1}");
    for (int i = 0; i < 5; i++) {
      put("f" + i, "?lease=" + id);
    }
    for (int i = 0; i < 5; i++) {
      awaitGone("f" + i);
    }
    expectProblem(lease("PUT", id), 404, "lease_not_found");
    Await.untilTrue("the end of the lease in all groups", () -> !listed().contains(id));
  }

  @Test
  void aChosenIdIsTakenOnce() throws IOException {
    long chosen = UUID.randomUUID().getMostSignificantBits() >>> 2;
    assertThat(granted("{'ttl':'1h','id':'" + chosen + "'}")).isEqualTo(Long.toString(chosen));
    expectProblem(post("/v1/leases", "{'ttl':'1h','id':" + chosen + "}"), 409, "lease_exists");
    assertThat(lease("DELETE", Long.toString(chosen)).status()).isEqualTo(204);
    expectProblem(
        post("/v1/leases", "{'ttl':'1h','id':'4611686018427387904'}"), 400, "invalid_argument");
  }

  @Test
  void aGrantUnderAnIdempotencyKeyIsOneLease() throws IOException {
    String key = UUID.randomUUID().toString();
    Response first = post("/v1/leases", "{'ttl':'1h'}", "Idempotency-Key", key);
    Response again = post("/v1/leases", "{'ttl':'1h'}", "Idempotency-Key", key);
    assertThat(again.status()).isEqualTo(201);
    assertThat(again.text()).isEqualTo(first.text());
    String id = first.json().required("id").textValue();
    assertThat(lease("DELETE", id).status()).isEqualTo(204);
  }

  @Test
  void aLeaseWithAScopeIsForKeysOfItsShard() throws IOException {
    String id = granted("{'ttl':'1h','scope':'@{lock}'}");
    assertThat(put("%7Block%7D", "?lease=" + id).status()).isEqualTo(201);
    assertThat(put("%7Block%7D/owner", "?lease=" + id).status()).isEqualTo(201);
    int refused = 0;
    for (int i = 0; i < 12; i++) {
      refused += put("g" + i, "?lease=" + id).status() == 404 ? 1 : 0;
    }
    assertThat(refused).as("of keys anywhere").isGreaterThan(6);
    assertThat(lease("PUT", id).status()).isEqualTo(200);
    assertThat(lease("DELETE", id).status()).isEqualTo(204);
    assertThat(get("%7Block%7D").status()).isEqualTo(404);
  }

  @Test
  void batchesAndTransactionsWriteKeysThatEnd() throws IOException {
    String id = granted("{'ttl':'1h'}");
    JsonNode results =
        post(
                "/v1/batch",
                "{'operations':[{'put':{'key':'@h','value':'1','ttl':'1h'}},"
                    + "{'put':{'key':'@i','value':'1','lease':'"
                    + id
                    + "'}},{'put':{'key':'@j','value':'1','lease':'12345'}}]}")
            .json()
            .required("results");
    assertThat(results.get(0).required("status").asInt()).isEqualTo(201);
    assertThat(results.get(1).required("status").asInt()).isEqualTo(201);
    assertThat(results.get(2).required("code").asText()).isEqualTo("lease_not_found");
    assertThat(get("h").header("quorate-expires-in")).isPresent();
    assertThat(get("i").header("quorate-lease")).contains(id);

    JsonNode got =
        post(
                "/v1/txn",
                "{'compare':[{'key':'@{t}','exists':false}],'success':["
                    + "{'put':{'key':'@{t}','value':'1','ttl':90,'lease':'"
                    + id
                    + "'}},{'get':{'key':'@{t}'}}]}")
            .json()
            .required("results")
            .get(1)
            .required("get");
    assertThat(got.required("expires_in_ms").asLong()).isEqualTo(90_000);
    assertThat(got.required("lease").textValue()).isEqualTo(id);
    assertThat(
            expectProblem(
                post(
                    "/v1/txn",
                    "{'success':[{'put':{'key':'@{t}','value':'2'}},"
                        + "{'put':{'key':'@{t}','value':'3','lease':'12345'}}]}"),
                404,
                "lease_not_found"))
        .contains("success 1", "nothing was changed");
    lease("DELETE", id);
  }
}
