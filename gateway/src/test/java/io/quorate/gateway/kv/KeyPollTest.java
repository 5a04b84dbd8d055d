package io.quorate.gateway.kv;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.gateway.fake.EdgeFixture;
import io.quorate.gateway.fake.Eventually;
import io.quorate.gateway.fake.FakeCluster;
import io.quorate.gateway.fake.RawHttp;
import io.quorate.gateway.fake.RawHttp.Answer;
import io.quorate.proto.key.Shards;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Long polls of a key, through a gateway. */
final class KeyPollTest {
  private static final String KEY = "/v1/kv/flag";

  @AutoClose private final EdgeFixture edge = EdgeFixture.start(EdgeFixture.limits(20_000));

  @AutoClose("shutdownNow")
  private final ExecutorService clients = Executors.newCachedThreadPool();

  @Test
  void aKeyThatDiffersIsReturnedAtOnce() {
    long old = put("1");
    put("2");
    assertThat(get("20s", "If-None-Match: " + old).text()).isEqualTo("2");
    assertThat(get("20s").text()).isEqualTo("2");
    delete();
    assertThat(get("20s", "If-None-Match: " + old).status()).isEqualTo(404);
  }

  @Test
  void aTagThatAProxyHasRewrittenIsRejected() {
    long revision = put("1");
    String tag = "\"" + revision + "-gzip\"";
    Answer poll = get("20s", "If-None-Match: " + tag);
    assertThat(poll.status()).isEqualTo(400);
    assertThat(poll.text()).contains("a proxy rewrites");
    assertThat(send("PUT", KEY, EdgeFixture.OWNER, "2", "If-Match: " + tag).text())
        .contains("precondition_failed", "a proxy rewrites");
    assertThat(send("GET", KEY, EdgeFixture.OWNER, null, "If-None-Match: " + tag).status())
        .isEqualTo(200);
    assertThat(get("0", "If-None-Match: W/\"" + revision + '"').status()).isEqualTo(304);
  }

  @Test
  void aFirstPollCanSendAPlaceholderAsItsTag() {
    put("1");
    for (String tag : new String[] {"\"\"", "\"none\"", "\"-1\""}) {
      assertThat(get("20s", "If-None-Match: " + tag).status()).as(tag).isEqualTo(200);
    }
  }

  @Test
  void aPutEndsTheWait() throws Exception {
    CompletableFuture<Answer> poll =
        waiting(EdgeFixture.READER, "If-None-Match: \"" + put("1") + '"');
    long revision = send("PUT", KEY + "?ttl=1h", EdgeFixture.OWNER, "2").etag();
    Answer answer = poll.join();
    assertThat(answer.status()).isEqualTo(200);
    assertThat(answer.text()).isEqualTo("2");
    assertThat(answer.etag()).isEqualTo(revision);
    assertThat(answer.header("Quorate-Version")).isEqualTo("2");
    Eventually.until(() -> polls() == 0 && watches() == 0);
  }

  @Test
  void aDeletionEndsTheWait() throws Exception {
    CompletableFuture<Answer> ofRevision =
        waiting(EdgeFixture.READER, "If-None-Match: " + put("1"));
    delete();
    assertThat(ofRevision.join().status()).isEqualTo(404);
  }

  @Test
  void aStarWaitsThroughPutsForTheDeletion() throws Exception {
    put("1");
    CompletableFuture<Answer> poll = waiting(EdgeFixture.READER, "If-None-Match: *");
    put("2");
    delete();
    assertThat(poll.join().status()).isEqualTo(404);
  }

  @Test
  void anAbsentKeyIsAwaited() throws Exception {
    CompletableFuture<Answer> plain = waiting(EdgeFixture.READER);
    CompletableFuture<Answer> zero = waiting(EdgeFixture.READER, "If-None-Match: \"0\"");
    send("PUT", KEY, EdgeFixture.STRANGER, "of another tenant");
    send("PUT", KEY + "s", EdgeFixture.OWNER, "of another key");
    put("1");
    assertThat(plain.join().text()).isEqualTo("1");
    assertThat(zero.join().text()).isEqualTo("1");
  }

  @Test
  void theTimeoutGivesWhatAPlainReadGives() {
    long begun = System.nanoTime();
    assertThat(get("300ms").status()).isEqualTo(404);
    long revision = put("1");
    Answer same = get("300ms", "If-None-Match: " + revision);
    assertThat(System.nanoTime() - begun).isGreaterThan(TimeUnit.MILLISECONDS.toNanos(600));
    assertThat(same.status()).isEqualTo(304);
    assertThat(same.etag()).isEqualTo(revision);
    assertThat(get("0", "If-None-Match: " + revision).status()).isEqualTo(304);
  }

  /** A missed change would show only at the timeout, which is later than the socket's. */
  @Test
  void aPutThatRacesWithThePollIsNotMissed() {
    long revision = put("0");
    for (int i = 1; i <= 200; i++) {
      CompletableFuture<Answer> poll = poll(EdgeFixture.READER, "If-None-Match: " + revision);
      revision = put("v" + i);
      assertThat(poll.join().etag()).isEqualTo(revision);
    }
  }

  @Test
  void aPollOutlivesItsLeader() throws Exception {
    CompletableFuture<Answer> poll = waiting(EdgeFixture.READER, "If-None-Match: " + put("1"));
    String group = "g" + (1 + shard() % 3);
    String leader = edge.cluster().leaderOf(group);
    edge.cluster().lead(group, leader.equals("n1") ? "n2" : "n1");
    edge.cluster().node(leader).kill();
    // The gateway may send it to the dead node first, and resends only a write with a key.
    assertThat(send("PUT", KEY, EdgeFixture.OWNER, "2", "Idempotency-Key: second").status())
        .isEqualTo(200);
    assertThat(poll.join().text()).isEqualTo("2");
  }

  @Test
  void aPollFollowsAMove() throws Exception {
    CompletableFuture<Answer> poll = waiting(EdgeFixture.READER, "If-None-Match: " + put("1"));
    edge.cluster()
        .move(
            FakeCluster.TENANT,
            shard(),
            "g" + (1 + shard() % 3),
            "g" + (1 + (shard() + 1) % 3),
            true);
    put("2");
    assertThat(poll.join().text()).isEqualTo("2");
  }

  @Test
  void aPollEndsWithItsConnection() throws Exception {
    try (RawHttp http = new RawHttp(edge.port())) {
      http.write(
          ("GET "
                  + KEY
                  + "?wait=24s HTTP/1.1\r\nHost: test\r\nAuthorization: "
                  + EdgeFixture.READER
                  + "\r\n\r\n")
              .getBytes(UTF_8));
      Eventually.until(() -> watches() == 1);
    }
    long closed = System.nanoTime();
    Eventually.until(() -> polls() == 0 && watches() == 0);
    assertThat(System.nanoTime() - closed).isLessThan(TimeUnit.SECONDS.toNanos(15));
  }

  @Test
  void aShutdownEndsThePoll() throws Exception {
    CompletableFuture<Answer> poll = waiting(EdgeFixture.READER);
    Future<?> stopped = edge.gateway().shutdown();
    assertThat(poll.join().status()).isEqualTo(503);
    assertThat(poll.join().text()).contains("shutting down");
    stopped.await();
  }

  @Test
  void aCallerWhoLosesAccessLearnsNothing() {
    assertThat(send("GET", KEY + "?wait=20s", EdgeFixture.STAFF, null).status()).isEqualTo(403);
    CompletableFuture<Answer> denied = poll(EdgeFixture.fading());
    CompletableFuture<Answer> expired = poll(EdgeFixture.fleeting());
    assertThat(denied.join().status()).isEqualTo(403);
    assertThat(expired.join().text()).contains("token_expired");
  }

  /** The put comes before the first periodic check, which is three seconds after the start. */
  @Test
  void rightsAreCheckedAgainBeforeTheResponse() throws Exception {
    String token = EdgeFixture.fading();
    CompletableFuture<Answer> poll = poll(token);
    Eventually.until(() -> send("GET", KEY, token, null).status() == 403);
    put("secret");
    assertThat(poll.join().status()).isEqualTo(403);
    assertThat(poll.join().header("ETag")).isNull();
  }

  @Test
  void aWaitIsShorterThanTheIdleTimeoutAndOfThePresent() {
    for (String wait : List.of("25s", "soon", "1s&revision=1", "1s&consistency=stale")) {
      Answer answer = get(wait);
      assertThat(answer.status()).as(wait).isEqualTo(400);
      assertThat(new JsonObject(answer.text()).getString("field")).isEqualTo("wait");
    }
  }

  private static int shard() {
    return Shards.shardOf("flag".getBytes(UTF_8), 8);
  }

  /** Starts a poll, and returns once its watch is open. */
  private CompletableFuture<Answer> waiting(String token, String... headers)
      throws InterruptedException {
    double before = watches();
    CompletableFuture<Answer> poll = poll(token, headers);
    Eventually.until(() -> watches() > before || poll.isDone());
    assertThat(poll).isNotDone();
    return poll;
  }

  private CompletableFuture<Answer> poll(String token, String... headers) {
    return CompletableFuture.supplyAsync(
        () -> send("GET", KEY + "?wait=24s", token, null, headers), clients);
  }

  private double polls() {
    return edge.meters()
        .get("quorate.gateway.queue.depth")
        .tag("queue", "long_poll")
        .gauge()
        .value();
  }

  private double watches() {
    return edge.meters().get("quorate.gateway.watches").tag("state", "live").gauge().value();
  }

  private Answer get(String wait, String... headers) {
    return send("GET", KEY + "?wait=" + wait, EdgeFixture.READER, null, headers);
  }

  private long put(String value) {
    return send("PUT", KEY, EdgeFixture.OWNER, value).etag();
  }

  private void delete() {
    assertThat(send("DELETE", KEY, EdgeFixture.OWNER, null).status()).isEqualTo(204);
  }

  private Answer send(
      String method, String target, String token, @Nullable String body, String... headers) {
    return RawHttp.once(
        edge.port(), method, target, token, body == null ? null : body.getBytes(UTF_8), headers);
  }
}
