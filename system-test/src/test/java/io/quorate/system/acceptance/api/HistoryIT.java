package io.quorate.system.acceptance.api;

import static io.quorate.system.acceptance.api.ProblemAssertions.expectProblem;
import static io.quorate.system.harness.Await.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.KvApi;
import io.quorate.system.harness.SharedCluster;
import io.quorate.system.harness.http.Response;
import io.quorate.system.harness.http.Targets;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Reads of past revisions, compaction and history windows, as docs/reference/API.md describes them.
 */
@Order(16)
@ExtendWith(SharedCluster.class)
final class HistoryIT {
  private static final byte[] NONE = {};

  private final DevCluster cluster;
  @AutoClose private final KvApi http;
  private String prefix = "";
  private String group = "";

  HistoryIT(DevCluster cluster) {
    this.cluster = cluster;
    this.http = new KvApi(cluster);
  }

  /** Keys of one shard, and the group that has it. */
  @BeforeEach
  void chooseShard() throws IOException {
    Map.Entry<String, String> chosen =
        http.tagsOfGroups(cluster.admin().groups().size() - 1, 1).entrySet().iterator().next();
    prefix = "history/" + UUID.randomUUID() + "{" + chosen.getKey() + "}";
    group = chosen.getValue();
  }

  private Response compact(String body) throws IOException {
    return cluster.admin().send("POST", "/admin/v1/groups/" + group + "/compact", body);
  }

  private Response compact(long revision) throws IOException {
    return compact("{\"revision\":" + revision + "}");
  }

  private Response at(long revision) throws IOException {
    return http.send("GET", Targets.kv(prefix + "a") + "?revision=" + revision, NONE);
  }

  @Test
  void whatIsBelowACompactionIsGoneAndWhatIsAtItIsNot() throws IOException {
    long first = http.put(prefix + "a", "one");
    long second = http.put(prefix + "a", "two");
    long last = http.put(prefix + "b", "other");
    assertThat(at(first).text()).isEqualTo("one");

    JsonNode done = compact(second).expect(200).json();
    assertThat(done.required("group_id").asText()).isEqualTo(group);
    assertThat(done.required("compact_revision").asLong()).isEqualTo(second);
    assertThat(done.required("revision").asLong()).isGreaterThanOrEqualTo(last);

    String detail = expectProblem(at(first), 410, "revision_compacted");
    assertThat(detail).contains(Long.toString(second));
    assertThat(at(second).text()).isEqualTo("two");
    assertThat(compact(first).expect(200).json().required("compact_revision").asLong())
        .isEqualTo(second);
  }

  @Test
  void withoutARevisionAllThePastIsGivenUp() throws IOException {
    http.put(prefix + "a", "one");
    http.put(prefix + "b", "one");
    long past = http.put(prefix + "a", "two");
    String scan = "/v1/kv?limit=1&prefix=" + Targets.percentEncode(prefix);
    String token = http.page(scan).required("next_page_token").asText();
    long present = http.put(prefix + "a", "three");

    assertThat(compact("{}").expect(200).json().required("compact_revision").asLong())
        .isGreaterThanOrEqualTo(present);
    expectProblem(at(past), 410, "revision_compacted");
    expectProblem(
        http.send("GET", scan + "&page_token=" + Targets.percentEncode(token), NONE),
        410,
        "revision_compacted");
    assertThat(at(present).text()).isEqualTo("three");
  }

  /** A revert restores changed and deleted keys without a backup. */
  @Test
  void deletedKeysAreRestored() throws Exception {
    http.put(prefix + "a", "one");
    http.put(prefix + "b", "two");
    // The command counts back from its own start, which comes later than this test's last look at
    // the clock. The old state must have lasted longer than that delay.
    String then = "/v1/kv?before=8s&prefix=" + Targets.percentEncode(prefix);
    Await.until(
        "the group knows its revision of that time",
        Duration.ofSeconds(60),
        () -> http.send("GET", then, NONE),
        page -> page.status() == 200 && page.json().required("items").size() == 2);
    long seenNanos = System.nanoTime();
    http.put(prefix + "a", "changed");
    http.put(prefix + "c", "new");
    assertThat(http.send("DELETE", Targets.kv(prefix + "b"), NONE).status()).isEqualTo(204);

    long agoMs = 8_000 + (System.nanoTime() - seenNanos) / 1_000_000;
    Command.Ended reverted =
        new Cli(cluster, cluster.session())
            .runInProcess("kv", "revert", "--prefix", prefix, "--before", agoMs + "ms", "--yes");
    assertThat(reverted.orFail().out())
        .contains("2 restored, 1 deleted that were created since, 0 left alone; as of ");
    assertThat(http.scan(prefix)).isEqualTo(Map.of(prefix + "a", "one", prefix + "b", "two"));
  }

  private Response window(String value) throws IOException {
    return cluster
        .admin()
        .send("PATCH", "/admin/v1/tenants/default", "{\"history_window\":" + value + "}");
  }

  @Test
  @SlowTest
  @Tag(Suite.CLIENTS)
  void aTenantCanHaveLessHistoryThanTheCluster() throws Exception {
    long past = http.put(prefix + "a", "one");
    assertThat(window("\"10s\"").expect(200).json().required("history_window").asText())
        .isEqualTo("10s");
    try {
      Await.until(
          "the window is known",
          () -> cluster.admin().get("/admin/v1/tenants/default"),
          tenant -> tenant.path("history_window").asText().equals("10s"));
      // A little more than the window: replicas look at the time every ten seconds.
      Await.until(
          "the past is closed",
          PATIENCE,
          () -> {
            long next = http.put(prefix + "a", "two");
            assertThat(at(next).text()).isEqualTo("two");
            Response then = at(past);
            return then.status() == 410 ? Optional.empty() : Optional.of(then.toString());
          });
      expectProblem(at(past), 410, "revision_compacted");
    } finally {
      window("null").expect(200);
    }
    Await.until(
        "what is still there can be read again", () -> at(past), again -> again.status() == 200);
  }

  @Test
  void theFutureIsNotCompacted() throws IOException {
    long present = http.put(prefix + "a", "one");
    expectProblem(compact(present + 1_000), 400, "revision_in_future");
  }

  @Test
  void aWindowBeyondThatOfTheClusterIsRejected() throws IOException {
    expectProblem(window("\"1000h\""), 422, "history_window_too_long");
    expectProblem(window("\"1s\""), 400, "invalid_argument");
    expectProblem(
        cluster.admin().send("PATCH", "/admin/v1/tenants/nobody", "{\"history_window\":\"1m\"}"),
        404,
        "not_found");
  }
}
