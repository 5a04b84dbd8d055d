package io.quorate.system.acceptance.lock;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.client.QuorateClient;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.KvApi;
import io.quorate.system.harness.SharedCluster;
import io.quorate.system.harness.http.Json;
import io.quorate.system.harness.http.Session;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Who holds a lock and since when, and who may see that. */
@ExtendWith(SharedCluster.class)
final class LockHoldersIT {
  private static final byte[] NONE = {};
  private static final String PASSWORD = "a staple for the horse";

  private final DevCluster cluster;
  @AutoClose private final KvApi http;
  private final String name = "holders-" + UUID.randomUUID().toString().substring(0, 8);
  private final String lock = "/v1/locks/" + name;

  LockHoldersIT(DevCluster cluster) {
    this.cluster = cluster;
    this.http = new KvApi(cluster);
  }

  private JsonNode post(String target, int status) throws IOException {
    return http.send("POST", target, NONE).expect(status).json();
  }

  private JsonNode shown() throws IOException {
    return http.send("GET", lock + "?queue=true", NONE).expect(200).json();
  }

  private void release(JsonNode holder) throws IOException {
    String target = lock + "?lease=" + holder.required("lease").asText();
    assertThat(http.send("DELETE", target, NONE).status()).isEqualTo(204);
  }

  private static Instant since(JsonNode place) {
    return Instant.parse(place.required("since").asText());
  }

  /** Waits until a write can't get the same time as a place has. */
  private static Instant after(JsonNode place) throws InterruptedException {
    Instant later = since(place).plusMillis(20);
    Await.untilTrue("the clock has advanced", () -> Instant.now().isAfter(later.plusMillis(20)));
    return later;
  }

  private JsonNode awaitHolderWithTime() throws InterruptedException {
    return Await.until(
        "the holder has a time", () -> shown().path("holder"), holder -> holder.has("since"));
  }

  @Test
  void repeatedCallsKeepTheTimeOfTheWaitAndOfTheLock() throws Exception {
    JsonNode first = post(lock + "?ttl=5m", 200);
    String lease = http.postJson("/v1/leases", "{\"ttl\":\"5m\"}").json().required("id").asText();
    String poll = lock + "?keep=true&lease=" + lease;
    JsonNode held = post(poll, 409);
    assertThat(held.required("holder")).isEqualTo(shown().required("holder"));
    assertThat(held.required("detail").asText())
        .isEqualTo(
            "held by admin with lease %s from 127.0.0.1 since %s",
            first.required("lease").asText(), held.at("/holder/since").asText());

    JsonNode waiter = shown().at("/queue/0");
    assertThat(waiter.required("user").asText()).isEqualTo("admin");
    Instant later = after(waiter);
    post(poll, 409);
    assertThat(shown().at("/queue/0")).isEqualTo(waiter);

    release(first);
    assertThat(shown().required("holder").has("since")).isFalse();
    assertThat(post(poll, 200).required("fencing_token"))
        .isEqualTo(waiter.required("fencing_token"));
    JsonNode holder = awaitHolderWithTime();
    assertThat(since(holder)).isAfter(later);

    after(holder);
    post(poll, 200);
    assertThat(shown().required("holder")).isEqualTo(holder);
    release(holder);
  }

  @Test
  void aCallThatWaitedHoldsTheLockSinceItsTurn() throws Exception {
    JsonNode first = post(lock + "?ttl=5m", 200);
    try (KvApi other = new KvApi(cluster)) {
      FutureTask<JsonNode> waits =
          new FutureTask<>(
              () -> other.send("POST", lock + "?ttl=5m&wait=25s", NONE).expect(200).json());
      new Thread(waits).start();
      Instant later =
          after(Await.until("it waits", () -> shown().at("/queue/0"), JsonNode::isObject));
      release(first);
      JsonNode second = waits.get();

      JsonNode holder =
          Await.until(
              "the time is that of its turn",
              this::awaitHolderWithTime,
              place -> since(place).isAfter(later));
      assertThat(holder.required("fencing_token")).isEqualTo(second.required("fencing_token"));
      assertThat(holder.required("user").asText()).isEqualTo("admin");
      release(holder);
    }
  }

  @Test
  void aListRevealsNothingAboutLocksThatTheCallerMayNotRead() throws Exception {
    Cli owner = new Cli(cluster, cluster.session());
    String keys = "locks/{" + name;
    // Of the queue of "d", it may read only a part.
    owner
        .runInProcess(
            "role",
            "create",
            name,
            "--read",
            keys + "b",
            "--read",
            keys + "d}/4",
            "--read",
            keys + "e}/")
        .orFail();
    try (QuorateClient client = cluster.client("default")) {
      var _ = client.identities().createUser(name, List.of(name), PASSWORD);
    }
    List<String> suffixes = List.of("a", "b", "c", "d", "e", "f");
    String lease = http.postJson("/v1/leases", "{\"ttl\":\"5m\"}").json().required("id").asText();
    for (String suffix : suffixes) {
      post(lock + suffix + "?lease=" + lease, 200);
    }

    Session session = new Session(cluster.url(), "default", name, PASSWORD);
    try (KvApi limited = new KvApi(cluster.url(), session)) {
      assertThat(limited.items("/v1/locks?limit=1"))
          .extracting(item -> item.required("name").asText())
          .containsExactly(name + "b", name + "e");
      assertThat(limited.send("GET", "/v1/locks?limit=2", NONE).json().has("next_page_token"))
          .isFalse();
      assertThat(limited.items("/v1/elections")).isEmpty();
    }
    JsonNode listed = Json.parse(owner.runInProcess("lock", "list", "-o", "json").orFail().out());
    assertThat(listed.findValuesAsText("name"))
        .containsAll(suffixes.stream().map(name::concat).toList());
    assertThat(listed.findValuesAsText("address")).contains("127.0.0.1");
    assertThat(http.send("DELETE", "/v1/leases/" + lease, NONE).status()).isEqualTo(204);
  }
}
