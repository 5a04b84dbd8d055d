package io.quorate.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Locks and elections: what is sent while one waits, and what is left behind. */
class LocksTest {
  private static final Duration TTL = Duration.ofHours(1);
  private static final String GRANTED = "{\"id\":\"7312\",\"ttl_ms\":3600000}";
  private static final String TAKEN =
      "{\"name\":\"deploy\",\"key\":\"k\",\"lease\":\"7312\",\"fencing_token\":41}";

  private ScriptedServer server;

  @BeforeEach
  void start() throws IOException {
    server = new ScriptedServer();
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private QuorateClient client() {
    return server
        .client()
        .retries(new RetryPolicy(1, Duration.ofMillis(1), Duration.ofMillis(1)))
        .build();
  }

  private List<String> asked() {
    return server.requests().stream()
        .map(request -> request.method() + " " + request.target())
        .toList();
  }

  @Test
  void aLockIsHeldUnderALeaseOfItsShardUntilItIsClosed() {
    server.then(201, GRANTED).then(200, TAKEN).then(204, "").then(204, "");
    try (Lock lock = client().locks().tryLock("deploy", TTL).orElseThrow()) {
      assertThat(lock.fencingToken()).isEqualTo(41);
      assertThat(lock.name()).isEqualTo("deploy");
      assertThat(new String(lock.key(), UTF_8)).isEqualTo("locks/{deploy}/0000000000001c90");
      assertThat(new String(lock.whileHeld().then().delete("{deploy}/x").build().toJson(), UTF_8))
          .contains("\"create_revision\":41", new String(lock.key(), UTF_8));
    }
    assertThat(asked())
        .containsExactly(
            "POST /v1/leases",
            "POST /v1/locks/deploy?lease=7312&wait=0ms",
            "DELETE /v1/locks/deploy?lease=7312",
            "DELETE /v1/leases/7312");
    assertThat(server.requests().get(0).body()).contains("\"scope\":\"locks/{deploy}/\"");
  }

  @Test
  void aLockThatIsHeldLeavesNoLeaseBehind() {
    server.then(201, GRANTED).thenProblem(409, "lock_held").then(204, "");
    assertThat(client().locks().tryLock("deploy", TTL)).isEmpty();
    assertThat(asked()).last().isEqualTo("DELETE /v1/leases/7312");
  }

  @Test
  void aLongWaitIsMadeOfRequestsThatKeepThePlace() {
    server
        .then(201, GRANTED)
        .thenProblem(409, "lock_held")
        .thenProblem(503, "unavailable")
        .thenDrop()
        .then(200, TAKEN);
    assertThat(client().locks().lock("a/b c", TTL).fencingToken()).isEqualTo(41);
    assertThat(asked().subList(1, 5))
        .containsOnly("POST /v1/locks/a/b%20c?lease=7312&wait=20000ms&keep=true");
  }

  @Test
  void aWaitContinuesAfterAPollHasOutlivedItsAccessToken() {
    server.then(201, GRANTED).thenProblem(401, "token_expired").then(200, TAKEN);
    assertThat(client().locks().lock("deploy", TTL).fencingToken()).isEqualTo(41);
  }

  @Test
  void aPollThatIsTooLongForTheGatewayIsShortened() {
    String tooLong = "{\"code\":\"invalid_argument\",\"detail\":\"invalid wait: at most 12s\"}";
    server
        .then(201, GRANTED)
        .then(400, tooLong, "Content-Type", "application/problem+json")
        .thenProblem(409, "lock_held")
        .then(200, TAKEN);
    assertThat(client().locks().tryLock("deploy", TTL, Duration.ofSeconds(20))).isPresent();
    assertThat(asked().subList(2, 4))
        .containsOnly("POST /v1/locks/deploy?lease=7312&wait=10000ms&keep=true");
  }

  @Test
  void theEndOfTheLeaseIsTheEndOfTheWait() {
    server
        .then(201, GRANTED)
        .thenProblem(404, "lease_not_found")
        .thenProblem(404, "lock_not_held")
        .thenProblem(404, "lease_not_found");
    assertThatThrownBy(() -> client().locks().lock("deploy", TTL))
        .isInstanceOfSatisfying(
            QuorateException.class,
            error -> assertThat(error.code()).isEqualTo(ErrorCode.LEASE_NOT_FOUND));
  }

  @Test
  void underALeaseOfTheCallersOnlyThePlaceIsGivenUp() {
    server.then(201, GRANTED).then(200, TAKEN).then(204, "").then(204, "");
    try (Lease lease = client().leases().hold(TTL)) {
      Optional<Lock> lock = client().locks().tryLock("deploy", lease, Duration.ofSeconds(5));
      lock.orElseThrow().close();
      assertThat(asked()).last().isEqualTo("DELETE /v1/locks/deploy?lease=7312");
    }
  }

  @Test
  void closingALockOrATermThatWasLostFailsOnce() {
    server.then(201, GRANTED).then(200, TAKEN).then(201, GRANTED).then(200, TAKEN);
    Held lock = client().locks().lock("deploy", TTL);
    Held term = client().elections().campaign("s", new byte[0], TTL);
    for (Held held : List.of(lock, term)) {
      ErrorCode loss = held instanceof Lock ? ErrorCode.LOCK_NOT_HELD : ErrorCode.NOT_A_CANDIDATE;
      server.thenProblem(404, loss.code()).then(204, "");
      assertThat(RetryTest.failure(held::close).code()).isEqualTo(loss);
      assertThat(asked()).endsWith("DELETE /v1/leases/7312");
      server.thenProblem(404, loss.code()).thenProblem(404, "lease_not_found");
      held.close();
    }
  }

  @Test
  void aReleaseThatHasFailedCanBeRepeated() {
    server.then(201, GRANTED).then(200, TAKEN);
    server.thenProblem(503, "unavailable").thenProblem(503, "unavailable");
    Lock lock = client().locks().lock("deploy", TTL);
    assertThat(RetryTest.failure(lock::close).code()).isEqualTo(ErrorCode.UNAVAILABLE);
    server.then(204, "").then(204, "");
    lock.close();
    assertThat(asked()).filteredOn("DELETE /v1/leases/7312"::equals).hasSize(2);
  }

  @Test
  void closingALockThatAnotherClientHasReleasedFails() {
    server.then(201, GRANTED).then(200, TAKEN).thenProblem(404, "lock_not_held").then(204, "");
    try (Lease lease = client().leases().hold(TTL)) {
      Lock lock = client().locks().tryLock("deploy", lease, Duration.ZERO).orElseThrow();
      assertThat(RetryTest.failure(lock::close).code()).isEqualTo(ErrorCode.LOCK_NOT_HELD);
    }
  }

  @Test
  void aQueueIsItsHolderAndThoseWhoWait() {
    server
        .then(
            200,
            "{\"name\":\"d\",\"holder\":{\"key\":\"a\",\"lease\":\"1\",\"fencing_token\":5},"
                + "\"waiting\":1,\"queue\":[{\"key\":\"b\",\"lease\":\"2\",\"fencing_token\":6}]}")
        .then(200, "{\"name\":\"d\",\"waiting\":0,\"queue\":[]}");
    assertThat(client().locks().queue("d"))
        .containsExactly(new Locks.LockHolder(1, 5), new Locks.LockHolder(2, 6));
    assertThat(client().locks().queue("d")).isEmpty();
    assertThat(asked()).containsOnly("GET /v1/locks/d?queue=true");
  }

  @Test
  void aListContinuesAfterAnEmptyPage() {
    server
        .then(200, "{\"items\":[],\"next_page_token\":\"t\"}")
        .then(
            200,
            """
            {"items":[{"name":"d","waiting":2,"holder":{"lease":"1","fencing_token":5,"user":"ada",
            "api_key":"k1","address":"::1","since":"2026-01-31T09:00:00.123Z"}}]}\
            """);
    Instant since = Instant.parse("2026-01-31T09:00:00.123Z");
    assertThat(client().locks().list())
        .containsExactly(
            new Locks.LockInfo("d", new Locks.LockHolder(1, 5, "ada", "k1", "::1", since), 2));
    assertThat(asked()).last().isEqualTo("GET /v1/locks?limit=1000&page_token=t");
  }

  @Test
  void aNameThatIsNoneIsRefusedHere() {
    for (String name : List.of("", "a}b", "x".repeat(513))) {
      assertThatThrownBy(() -> client().locks().tryLock(name, TTL))
          .isInstanceOfSatisfying(
              QuorateException.class,
              error -> assertThat(error.code()).isEqualTo(ErrorCode.INVALID_ARGUMENT));
    }
    assertThat(asked()).isEmpty();
  }

  @Test
  void aTermFromCampaignToResignation() {
    server
        .then(201, GRANTED)
        .then(200, TAKEN)
        .then(200, TAKEN)
        .then(
            200,
            "{\"name\":\"s\",\"leader\":{\"key\":\"k\",\"lease\":\"7312\",\"fencing_token\":41,"
                + "\"value\":{\"base64\":\"/w==\"},\"mod_revision\":44},\"candidates\":1}")
        .then(204, "")
        .then(204, "")
        .then(200, "{\"name\":\"s\",\"candidates\":0}");
    Elections elections = client().elections();
    try (Leadership term = elections.campaign("s", "me".getBytes(UTF_8), TTL)) {
      assertThat(term.fencingToken()).isEqualTo(41);
      term.proclaim(new byte[] {(byte) 0xff});
      Leader leader = elections.leader("s").orElseThrow();
      assertThat(leader.value()).containsExactly(0xff);
      assertThat(leader.modRevision()).isEqualTo(44);
    }
    assertThat(elections.leader("s")).isEmpty();
    assertThat(asked().subList(1, 7))
        .containsExactly(
            "POST /v1/elections/s?lease=7312&wait=20000ms&keep=true",
            "PUT /v1/elections/s?lease=7312",
            "GET /v1/elections/s",
            "DELETE /v1/elections/s?lease=7312",
            "DELETE /v1/leases/7312",
            "GET /v1/elections/s");
    assertThat(server.requests().get(1).body()).isEqualTo("me");
  }

  @Test
  void anObserverIsToldLeadersAndValuesButNotCandidates() {
    String first = "elections/{s}/0000000000000001";
    String second = "elections/{s}/0000000000000002";
    server
        .then(200, "{\"items\":[" + record(first, "one", 5, 5) + "],\"revisions\":{\"g1\":7}}")
        .then(
            200,
            change("g1:8", "{\"type\":\"put\"," + record(second, "two", 8, 8).substring(1))
                + change("g1:9", "{\"type\":\"put\"," + record(first, "uno", 9, 5).substring(1))
                + change(
                    "g1:10", "{\"type\":\"delete\",\"key\":\"" + first + "\",\"mod_revision\":10}")
                + change(
                    "g1:11",
                    "{\"type\":\"delete\",\"key\":\"" + second + "\",\"mod_revision\":11}"),
            "Content-Type",
            "text/event-stream");
    try (Observation observed = client().elections().observe("s")) {
      assertThat(List.of(told(observed), told(observed), told(observed), told(observed)))
          .containsExactly("5 one", "5 uno", "8 two", "nobody");
    }
    assertThat(asked().get(1))
        .contains("/v1/watch?start=elections%2F%7Bs%7D%2F")
        .endsWith("&after=g1%3A7");
  }

  private static String record(String key, String value, long mod, long create) {
    return "{\"key\":\"%s\",\"value\":\"%s\",\"mod_revision\":%s,\"create_revision\":%s,\"version\":1}"
        .formatted(key, value, mod, create);
  }

  private static String change(String id, String change) {
    String revision = id.substring(3);
    return "id: %s\nevent: change\ndata: {\"group\":\"g1\",\"revision\":%s,\"changes\":[%s]}\n\n"
        .formatted(id, revision, change);
  }

  private static String told(Observation observed) {
    return observed
        .next()
        .map(leader -> leader.fencingToken() + " " + new String(leader.value(), UTF_8))
        .orElse("nobody");
  }
}
