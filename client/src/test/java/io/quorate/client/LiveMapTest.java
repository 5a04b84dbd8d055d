package io.quorate.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.proto.error.ErrorCode;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class LiveMapTest {
  @AutoClose private final ScriptedServer server;
  @AutoClose private final QuorateClient client;

  LiveMapTest() throws IOException {
    server = new ScriptedServer();
    client = server.client().retries(RetryPolicy.NONE).build();
  }

  private static String record(String name) {
    return "{\"type\":\"put\",\"key\":\"p/%s\",\"value\":\"v\",\"mod_revision\":1,\"create_revision\":1,\"version\":1}"
        .formatted(name);
  }

  private void scan(String name) {
    server.then(200, "{\"items\":[%s],\"revisions\":{\"g1\":1}}".formatted(record(name)));
  }

  private static String put(String name) {
    return "id: g1:2\nevent: change\ndata: {\"changes\":[%s]}\n\n".formatted(record(name));
  }

  private static String progress(String state, String dataId) {
    return "id: g1:2\nevent: progress\ndata: {\"state\":\"%s\",\"data_id\":\"%s\",\"lag_ms\":60000}\n\n"
        .formatted(state, dataId);
  }

  /** After its script, the server responds with this error. */
  private static void awaitEndOfScript(LiveMap map) throws InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
    while (map.failure().filter(why -> why.code() == ErrorCode.INTERNAL).isEmpty()) {
      assertThat(deadline - System.nanoTime()).isPositive();
      Thread.sleep(5);
    }
  }

  @Test
  void showsOnlyConfirmedStatesAndResumesWithoutAScan() throws InterruptedException {
    scan("a");
    server.then(200, progress("current", "x") + put("b"));
    server.then(200, progress("current", "x") + put("c") + progress("restoring", "y"));
    try (LiveMap map = client.kv().liveMap("p/")) {
      awaitEndOfScript(map);
      assertThat(map.snapshot()).containsOnlyKeys("a", "b");
      assertThat(map.age()).isGreaterThan(Duration.ofMinutes(1));
      assertThat(server.requests().get(2).target()).endsWith("atomic=true&after=g1%3A2");
    }
  }

  @Test
  void scansAgainIfTheDataWasReplaced() throws InterruptedException {
    scan("a");
    server.then(200, progress("current", "x")).then(200, progress("behind", "y"));
    scan("b");
    server.then(200, progress("current", "y"));
    try (LiveMap map = client.kv().liveMap("p/")) {
      awaitEndOfScript(map);
      assertThat(map.snapshot()).containsOnlyKeys("b");
    }
  }

  @Test
  void aMapThatIsClosedAtOnceEndsItsWatch() throws InterruptedException {
    int maps = 5;
    CountDownLatch open = new CountDownLatch(maps);
    server.serve(
        "/v1/watch",
        exchange -> {
          try (exchange) {
            exchange.sendResponseHeaders(200, 0);
            // A write fails once the client has disconnected.
            while (!Thread.currentThread().isInterrupted()) {
              exchange.getResponseBody().write(progress("current", "x").getBytes(UTF_8));
              exchange.getResponseBody().flush();
              LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
            }
          } finally {
            open.countDown();
          }
        });
    for (int i = 0; i < maps; i++) {
      scan("a");
      client.kv().liveMap("p/").close();
    }
    assertThat(open.await(30, TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void saysWhyItCannotStart() {
    scan("a");
    server.thenProblem(400, "invalid_argument");
    assertThatThrownBy(() -> client.kv().liveMap("p/")).hasMessageContaining("upgrade it");
    scan("a");
    assertThatThrownBy(() -> client.kv().liveMap("p/", LiveMapOptions.DEFAULT.withMaxBytes(3)))
        .hasMessageContaining("more than 3 bytes");
  }

  @Test
  void statesAndDifferencesAgreeWithAPlainMap() {
    Random random = new Random(1);
    LiveMapDraft draft = new LiveMapDraft(0, new LiveMapOptions(50, 150));
    Map<String, KeyValue> model = new HashMap<>();
    LiveMapState state = LiveMapState.EMPTY;
    for (int step = 0; step < 500; step++) {
      String name = Integer.toString(random.nextInt(50));
      byte[] key = name.getBytes(UTF_8);
      KeyValue after = random.nextInt(4) == 0 ? null : new KeyValue(key, new byte[1], step, 1, 1);
      draft.set(key, after);
      draft.requireWithinBounds();
      assertThat(draft.differencesFrom(state))
          .hasSize(model.containsKey(name) == (after != null) ? 0 : 1);
      LiveMapState next = draft.commit();
      assertThat(state.snapshot()).isEqualTo(model);
      model.compute(name, (same, before) -> after);
      assertThat(next.get(name)).isEqualTo(after);
      state = next;
    }
    assertThat(new LiveMapDraft(0, LiveMapOptions.DEFAULT).differencesFrom(state))
        .map(LiveMap.Difference::name)
        .containsExactlyInAnyOrderElementsOf(model.keySet());
  }

  @Test
  void binaryKeysHaveDistinctNames() {
    LiveMapDraft draft = new LiveMapDraft(0, LiveMapOptions.DEFAULT);
    for (byte[] key : List.of(new byte[] {-1}, new byte[] {-2})) {
      draft.set(key, new KeyValue(key, key, 1, 1, 1));
    }
    assertThat(draft.commit().snapshot()).hasSize(2);
  }

  @Test
  void aRestoreIsAFailureOfItsOwnType() throws InterruptedException {
    scan("a");
    server.serve(
        "/v1/watch",
        exchange -> {
          exchange.sendResponseHeaders(200, 0);
          exchange
              .getResponseBody()
              .write((progress("current", "x") + progress("restoring", "x")).getBytes(UTF_8));
          exchange.getResponseBody().flush();
        });
    try (LiveMap map = client.withTimeout(Duration.ofMinutes(1)).kv().liveMap("p/")) {
      long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
      while (map.failure().isEmpty()) {
        assertThat(deadline - System.nanoTime()).isPositive();
        Thread.sleep(5);
      }
      assertThat(map.failure().orElseThrow().thrownHere())
          .isInstanceOf(RestoreInProgressException.class);
    }
  }

  @Test
  void leavesAGatewayThatStaysUnavailable() throws Exception {
    scan("a");
    server.then(
        200,
        progress("current", "x")
            + progress("unavailable", "x")
            + put("b")
            + progress("unavailable", "x"));
    try (ScriptedServer other =
            new ScriptedServer().then(200, put("c") + progress("current", "x"));
        QuorateClient both = ScriptedServer.patientClient(server.url(), other.url()).build();
        LiveMap map = both.kv().liveMap("p/")) {
      awaitEndOfScript(map);
      assertThat(map.snapshot()).containsOnlyKeys("a", "b", "c");
    }
  }
}
