package io.quorate.gateway.lock;

import static io.quorate.gateway.fake.Eventually.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.gateway.fake.EdgeFixture;
import io.quorate.gateway.fake.FakeCluster;
import io.quorate.gateway.fake.FakeNode;
import io.quorate.gateway.fake.RawHttp;
import io.quorate.gateway.fake.RawHttp.Answer;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** {@code /v1/locks/{name}}: whose turn it is, and what becomes of a place. */
final class LockRoutesTest {
  private static EdgeFixture edge;

  /** Each test has a lock of its own. */
  private String lock;

  @BeforeAll
  static void start() {
    edge = EdgeFixture.start();
  }

  @AfterAll
  static void stop() {
    edge.close();
  }

  @BeforeEach
  void name(TestInfo test) {
    lock = "/v1/locks/" + test.getTestMethod().orElseThrow().getName();
  }

  private static Answer send(String method, String target) {
    return RawHttp.once(edge.port(), method, target, EdgeFixture.OWNER, null);
  }

  private static CompletableFuture<Answer> sendAside(String target) {
    return CompletableFuture.supplyAsync(
        () -> send("POST", target), Thread.ofPlatform().daemon()::start);
  }

  private static JsonObject json(Answer answer, int status) {
    assertThat(answer.status()).as(answer.text()).isEqualTo(status);
    return new JsonObject(answer.text());
  }

  private String grant() {
    String scope = lock.replace("/v1/locks/", "locks/{") + "}/";
    byte[] body = ("{\"ttl\":\"1h\",\"scope\":\"" + scope + "\"}").getBytes(StandardCharsets.UTF_8);
    Answer answer =
        RawHttp.once(
            edge.port(),
            "POST",
            "/v1/leases",
            EdgeFixture.OWNER,
            body,
            "Content-Type: application/json");
    return json(answer, 201).getString("id");
  }

  private JsonObject queue() {
    return json(send("GET", lock + "?queue=true"), 200);
  }

  private static Answer of(CompletableFuture<Answer> answer) {
    return answer.orTimeout(60, TimeUnit.SECONDS).join();
  }

  @Test
  void aFreeLockIsTakenUnderALeaseThatIsGrantedForIt() {
    assertThat(json(send("GET", lock), 200).containsKey("holder")).isFalse();
    JsonObject taken = json(send("POST", lock + "?ttl=30s"), 200);
    assertThat(taken.getString("key")).startsWith("locks/{aFreeLockIsTaken");
    assertThat(json(send("GET", lock), 200).getJsonObject("holder"))
        .isEqualTo(
            new JsonObject()
                .put("key", taken.getString("key"))
                .put("lease", taken.getString("lease"))
                .put("fencing_token", taken.getLong("fencing_token"))
                .put("address", "127.0.0.1"));
    Answer key =
        send("GET", "/v1/kv/" + taken.getString("key").replace("{", "%7B").replace("}", "%7D"));
    assertThat(key.header("Quorate-Lease")).isEqualTo(taken.getString("lease"));
    assertThat(key.header("Quorate-Create-Revision"))
        .isEqualTo(taken.getLong("fencing_token").toString());
  }

  @Test
  void whoDoesNotWaitLeavesNothingBehind() {
    JsonObject taken = json(send("POST", lock + "?ttl=30s"), 200);
    JsonObject refused = json(send("POST", lock + "?ttl=30s"), 409);
    assertThat(refused.getString("code")).isEqualTo("lock_held");
    assertThat(refused.getJsonObject("holder").getString("lease"))
        .isEqualTo(taken.getString("lease"));
    assertThat(refused.getInteger("ahead")).isEqualTo(1);
    json(send("POST", lock + "?lease=" + grant()), 409);
    assertThat(queue().getInteger("waiting")).isZero();
  }

  @Test
  void theSameLeaseHasTheSamePlaceAndToken() {
    String lease = grant();
    JsonObject first = json(send("POST", lock + "?lease=" + lease), 200);
    assertThat(json(send("POST", lock + "?wait=5s&lease=" + lease), 200)).isEqualTo(first);
    assertThat(queue().getInteger("waiting")).isZero();
  }

  /** A holder may repeat its request to see whether it still has the lock. */
  @Test
  void aRepeatedRequestThatFailsDoesNotReleaseTheLock() {
    failsAndReleasesNothing(lock + "?wait=50ms&lease=" + grant());
    lock += "/by-ttl";
    failsAndReleasesNothing(lock + "?wait=50ms&ttl=30s");
  }

  private void failsAndReleasesNothing(String target) {
    String header = "Idempotency-Key: " + target.length();
    JsonObject held =
        json(RawHttp.once(edge.port(), "POST", target, EdgeFixture.OWNER, null, header), 200);
    edge.cluster().nodes().forEach(node -> node.readFault = FakeNode.Fault.OVERLOADED);
    try {
      assertProblem(
          RawHttp.once(edge.port(), "POST", target, EdgeFixture.OWNER, null, header),
          503,
          "overloaded");
    } finally {
      edge.cluster().nodes().forEach(node -> node.readFault = FakeNode.Fault.NONE);
    }
    assertThat(queue().getJsonObject("holder").getLong("fencing_token"))
        .isEqualTo(held.getLong("fencing_token"));
  }

  @Test
  void theSameIdempotencyKeyHasTheSameLease() {
    String header = "Idempotency-Key: " + lock.length();
    Answer first =
        RawHttp.once(edge.port(), "POST", lock + "?ttl=9s", EdgeFixture.OWNER, null, header);
    Answer again =
        RawHttp.once(edge.port(), "POST", lock + "?ttl=9s", EdgeFixture.OWNER, null, header);
    assertThat(json(again, 200)).isEqualTo(json(first, 200));
  }

  @Test
  void aRetryDoesNotNeedTheLeaseOfTheCallBefore() {
    String holder = grant();
    json(send("POST", lock + "?lease=" + holder), 200);
    String header = "Idempotency-Key: retried";
    String target = lock + "?ttl=30s&wait=50ms";
    assertProblem(
        RawHttp.once(edge.port(), "POST", target, EdgeFixture.OWNER, null, header),
        409,
        "lock_held");
    json(send("GET", "/v1/leases"), 200)
        .getJsonArray("items")
        .forEach(item -> {
          String lease = ((JsonObject) item).getString("id");
          if (!lease.equals(holder)) {
            endLease(lease);
          }
        });
    assertThat(send("DELETE", lock + "?lease=" + holder).status()).isEqualTo(204);
    json(RawHttp.once(edge.port(), "POST", target, EdgeFixture.OWNER, null, header), 200);
  }

  @Test
  void turnsComeInTheOrderOfComing() throws InterruptedException {
    String holder = grant();
    long token = json(send("POST", lock + "?lease=" + holder), 200).getLong("fencing_token");
    String second = grant();
    CompletableFuture<Answer> waitsSecond = sendAside(lock + "?wait=20s&lease=" + second);
    until(() -> queue().getInteger("waiting") == 1);
    CompletableFuture<Answer> waitsThird = sendAside(lock + "?wait=20s&ttl=30s");
    until(() -> queue().getInteger("waiting") == 2);
    assertThat(queue().getJsonArray("queue").getJsonObject(0).getString("lease")).isEqualTo(second);
    assertThat(send("DELETE", lock + "?lease=" + holder).status()).isEqualTo(204);
    JsonObject next = json(of(waitsSecond), 200);
    assertThat(next.getLong("fencing_token")).isGreaterThan(token);
    assertThat(waitsThird).isNotDone();
    edge.cluster();
    endLease(second);
    JsonObject last = json(of(waitsThird), 200);
    assertThat(last.getLong("fencing_token")).isGreaterThan(next.getLong("fencing_token"));
  }

  private void endLease(String lease) {
    for (String group : new String[] {"g1", "g2", "g3"}) {
      edge.cluster().group(group).endLease(FakeCluster.TENANT, Long.parseLong(lease));
    }
  }

  @Test
  void oneWhoLeavesTheMiddleDoesNotLetTheNextPass() throws InterruptedException {
    String holder = grant();
    json(send("POST", lock + "?lease=" + holder), 200);
    String middle = grant();
    CompletableFuture<Answer> waitsMiddle = sendAside(lock + "?wait=20s&lease=" + middle);
    until(() -> queue().getInteger("waiting") == 1);
    CompletableFuture<Answer> waitsLast = sendAside(lock + "?wait=20s&ttl=30s");
    until(() -> queue().getInteger("waiting") == 2);
    endLease(middle);
    until(() -> queue().getInteger("waiting") == 1);
    assertThat(waitsLast).isNotDone();
    send("DELETE", lock + "?lease=" + holder);
    json(of(waitsLast), 200);
    // Nobody tells it of its own key at once, but its time ends.
    waitsMiddle.cancel(true);
  }

  @Test
  void thePlaceIsGivenUpAtTheEndOfTheWait() {
    json(send("POST", lock + "?ttl=30s"), 200);
    String lease = grant();
    JsonObject refused = json(send("POST", lock + "?wait=50ms&lease=" + lease), 409);
    assertThat(refused.getString("code")).isEqualTo("lock_held");
    json(send("POST", lock + "?wait=50ms&ttl=30s"), 409);
    assertThat(queue().getInteger("waiting")).isZero();
    assertThat(send("GET", "/v1/leases/" + lease).status()).isEqualTo(200);
  }

  @Test
  void aPlaceCanBeKept() {
    String holder = grant();
    json(send("POST", lock + "?lease=" + holder), 200);
    String lease = grant();
    json(send("POST", lock + "?wait=50ms&keep=true&lease=" + lease), 409);
    json(send("POST", lock + "?keep=true&lease=" + lease), 409);
    JsonObject waiting = queue().getJsonArray("queue").getJsonObject(0);
    assertThat(waiting.getString("lease")).isEqualTo(lease);
    send("DELETE", lock + "?lease=" + holder);
    JsonObject turn = json(send("POST", lock + "?lease=" + lease), 200);
    assertThat(turn.getLong("fencing_token")).isEqualTo(waiting.getLong("fencing_token"));
  }

  @Test
  void aConnectionThatEndsGivesThePlaceUp() throws InterruptedException {
    json(send("POST", lock + "?ttl=30s"), 200);
    for (String claim : new String[] {"?wait=20s&ttl=30s", "?wait=20s&lease=" + grant()}) {
      try (RawHttp http = new RawHttp(edge.port())) {
        String head =
            "POST "
                + lock
                + claim
                + " HTTP/1.1\r\nHost: test\r\nAuthorization: "
                + EdgeFixture.OWNER
                + "\r\n\r\n";
        http.write(head.getBytes(StandardCharsets.US_ASCII));
        until(() -> queue().getInteger("waiting") == 1);
      }
      until(() -> queue().getInteger("waiting") == 0);
    }
  }

  @Test
  void thePlaceBelongsToTheCallThatCameLast() throws InterruptedException {
    String holder = grant();
    json(send("POST", lock + "?lease=" + holder), 200);
    String lease = grant();
    CompletableFuture<Answer> later;
    try (RawHttp http = new RawHttp(edge.port())) {
      String head =
          "POST "
              + lock
              + "?wait=20s&lease="
              + lease
              + " HTTP/1.1\r\nHost: test\r\nAuthorization: "
              + EdgeFixture.OWNER
              + "\r\n\r\n";
      http.write(head.getBytes(StandardCharsets.US_ASCII));
      until(() -> queue().getInteger("waiting") == 1);
      String key =
          "/v1/kv/"
              + queue()
                  .getJsonArray("queue")
                  .getJsonObject(0)
                  .getString("key")
                  .replace("{", "%7B")
                  .replace("}", "%7D");
      later = sendAside(lock + "?wait=20s&lease=" + lease);
      until(() -> send("GET", key).header("Quorate-Version").equals("2"));
    }
    send("DELETE", lock + "?lease=" + holder);
    json(of(later), 200);
    assertThat(queue().getJsonObject("holder").getString("lease")).isEqualTo(lease);
  }

  @Test
  void waitingGoesOnOverANewLeader() throws InterruptedException {
    String holder = grant();
    json(send("POST", lock + "?lease=" + holder), 200);
    CompletableFuture<Answer> waits = sendAside(lock + "?wait=20s&ttl=30s");
    until(() -> queue().getInteger("waiting") == 1);
    for (String group : new String[] {"g1", "g2", "g3"}) {
      String leader = edge.cluster().leaderOf(group);
      edge.cluster().lead(group, leader.equals("n1") ? "n2" : "n1");
    }
    assertThat(send("DELETE", lock + "?lease=" + holder).status()).isEqualTo(204);
    json(of(waits), 200);
  }

  @Test
  void releasesOfNothingAreNotFound() {
    String lease = grant();
    assertThat(json(send("DELETE", lock + "?lease=" + lease), 404).getString("code"))
        .isEqualTo("lock_not_held");
    json(send("POST", lock + "?lease=" + lease), 200);
    assertThat(send("DELETE", lock + "?lease=" + lease).status()).isEqualTo(204);
    json(send("DELETE", lock + "?lease=" + lease), 404);
    json(send("POST", lock + "?lease=" + lease), 200);
  }

  @Test
  void whatIsWrongIsToldByACode() {
    assertProblem(send("POST", lock), 400, "invalid_argument");
    assertProblem(send("POST", lock + "?ttl=5s&lease=" + grant()), 400, "invalid_argument");
    assertProblem(send("POST", lock + "?ttl=5s&keep=true"), 400, "invalid_argument");
    assertProblem(send("POST", lock + "?ttl=1ms"), 400, "ttl_invalid");
    assertProblem(send("POST", lock + "?ttl=5s&wait=1h"), 400, "invalid_argument");
    assertProblem(send("POST", lock + "?lease=7"), 404, "lease_not_found");
    assertProblem(send("DELETE", lock), 400, "invalid_argument");
    assertProblem(send("POST", "/v1/locks/a%7Db?ttl=5s"), 400, "invalid_argument");
    assertProblem(send("GET", "/v1/locks/" + "x".repeat(513)), 400, "invalid_argument");
    for (String method : new String[] {"POST", "DELETE"}) {
      String target = lock + "?lease=7";
      Answer refused = RawHttp.once(edge.port(), method, target, EdgeFixture.READER, null);
      assertProblem(refused, 403, "permission_denied");
    }
    assertThat(RawHttp.once(edge.port(), "GET", lock, EdgeFixture.READER, null).status())
        .isEqualTo(200);
  }

  private static void assertProblem(Answer answer, int status, String code) {
    assertThat(json(answer, status).getString("code")).isEqualTo(code);
  }

  @Test
  void namesTakeSlashesAndAreOthersForOtherTenants() {
    String target = "/v1/locks/a/b%20c?ttl=30s";
    assertThat(json(send("POST", target), 200).getString("name")).isEqualTo("a/b c");
    Answer stranger = RawHttp.once(edge.port(), "POST", target, EdgeFixture.STRANGER, null);
    assertThat(stranger.status()).isEqualTo(200);
  }

  @Test
  void aTokenThatExpiresEndsTheWait() {
    json(send("POST", lock + "?ttl=30s"), 200);
    Answer ended =
        RawHttp.once(edge.port(), "POST", lock + "?wait=9s&ttl=30s", EdgeFixture.fleeting(), null);
    assertProblem(ended, 401, "token_expired");
    assertThat(queue().getInteger("waiting")).isZero();
  }

  @Test
  void aGatewayThatShutsDownLetsWaitingCallsGo() throws InterruptedException {
    CompletableFuture<Answer> waits;
    try (EdgeFixture closing = EdgeFixture.start()) {
      byte[] none = null;
      assertThat(
              RawHttp.once(closing.port(), "POST", lock + "?ttl=1h", EdgeFixture.OWNER, none)
                  .status())
          .isEqualTo(200);
      String target = lock + "?ttl=1h&wait=20s";
      waits =
          CompletableFuture.supplyAsync(
              () -> RawHttp.once(closing.port(), "POST", target, EdgeFixture.OWNER, none),
              Thread.ofPlatform().daemon()::start);
      until(() ->
          RawHttp.once(closing.port(), "GET", lock, EdgeFixture.OWNER, none)
              .text()
              .contains("\"waiting\":1"));
    }
    assertProblem(of(waits), 503, "unavailable");
  }
}
