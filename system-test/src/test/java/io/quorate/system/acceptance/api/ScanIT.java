package io.quorate.system.acceptance.api;

import static io.quorate.system.acceptance.api.ProblemAssertions.expectProblem;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.system.harness.Cli;
import io.quorate.system.harness.Command;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.KvApi;
import io.quorate.system.harness.SharedCluster;
import io.quorate.system.harness.http.Response;
import io.quorate.system.harness.http.Targets;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Scans over all shards of a real cluster, including their consistency under writes. */
@Order(12)
@ExtendWith(SharedCluster.class)
final class ScanIT {
  private static final int KEYS = 2_500;
  private static final byte[] NONE = {};

  private final DevCluster cluster;
  @AutoClose private final KvApi http;
  private final String prefix = "scan/" + UUID.randomUUID() + "/";

  ScanIT(DevCluster cluster) {
    this.cluster = cluster;
    this.http = new KvApi(cluster);
  }

  private Map<String, String> fill(int count) throws IOException {
    Map<String, String> rows = new TreeMap<>();
    for (int i = 0; i < count; i++) {
      rows.put(prefix + String.format(Locale.ROOT, "%05d", i), "value " + i);
    }
    http.putAll(rows);
    return rows;
  }

  private List<String> keys(String query) throws IOException {
    return http.items("/v1/kv?" + query).stream().map(i -> i.required("key").textValue()).toList();
  }

  @Test
  void pagesAreOfOneRevisionWhileOthersWrite() throws Exception {
    Map<String, String> rows = fill(KEYS);
    String scan = "/v1/kv?limit=50&prefix=" + prefix;
    JsonNode first = http.page(scan);
    Map<String, String> seen = new TreeMap<>();
    collect(first, seen);

    JsonNode page = first;
    for (int i = 0; page.has("next_page_token"); i++) {
      // Both keys belong to a page that has not been read yet.
      String ahead = prefix + String.format(Locale.ROOT, "%05d", Math.min(i * 70 + 60, KEYS - 1));
      http.put(ahead, "changed");
      http.put(ahead + "+new", "new");
      page =
          http.page(
              scan + "&page_token=" + Targets.percentEncode(page.get("next_page_token").asText()));
      assertThat(page.required("revisions")).isEqualTo(first.required("revisions"));
      collect(page, seen);
    }

    assertThat(seen).isEqualTo(rows);
  }

  /** The writer counts up in keys of all groups, in key order, each write after the one before. */
  @Test
  void aSnapshotScanHasNoWriteWithoutTheOnesBeforeIt() throws Exception {
    List<String> keys = IntStream.range(10, 26).mapToObj(i -> prefix + i).toList();
    http.putAll(keys.stream().collect(Collectors.toMap(key -> key, key -> "0")));
    AtomicBoolean isStopped = new AtomicBoolean();
    FutureTask<Long> writer =
        new FutureTask<>(() -> {
          long count = 0;
          try (KvApi other = new KvApi(cluster)) {
            while (!isStopped.get()) {
              count++;
              for (String key : keys) {
                other.put(key, Long.toString(count));
              }
            }
          }
          return count;
        });
    new Thread(writer).start();
    try {
      for (int scan = 0; scan < 100; scan++) {
        List<Long> counts =
            http
                .items(
                    "/v1/kv?limit=9&prefix="
                        + prefix
                        + (scan % 2 == 0 ? "" : "&consistency=snapshot"))
                .stream()
                .map(item -> Long.valueOf(item.required("value").textValue()))
                .toList();

        assertThat(counts).hasSameSizeAs(keys).isSortedAccordingTo(Comparator.reverseOrder());
        assertThat(counts.get(0) - counts.get(keys.size() - 1)).isLessThanOrEqualTo(1);
      }
    } finally {
      isStopped.set(true);
    }
    assertThat(writer.get()).isGreaterThan(1);
  }

  @Test
  void aSnapshotScanStatesItsTimeAndContinuesOnlyItself() throws Exception {
    fill(3);
    String scan = "/v1/kv?limit=1&prefix=" + prefix;
    String snapshot = scan + "&consistency=snapshot";
    String token = Targets.percentEncode(http.page(scan).required("next_page_token").asText());

    Response lines = http.send("GET", snapshot, NONE, "Accept", "application/x-ndjson");
    Command.Ended exported =
        new Cli(cluster, cluster.session())
            .runInProcess("kv", "export", "--prefix", prefix, "--consistency", "snapshot");

    assertThat(http.page(snapshot).has("as_of")).isTrue();
    assertThat(http.page(scan).has("as_of")).as("the default over several groups").isTrue();
    assertThat(lines.header("Quorate-As-Of")).isPresent();
    assertThat(exported.orFail().out().lines()).hasSize(3);
    expectProblem(
        http.send("GET", snapshot + "&page_token=" + token, NONE), 400, "page_token_invalid");
    expectProblem(http.send("GET", snapshot + "&before=1s", NONE), 400, "invalid_argument");
    expectProblem(http.send("GET", scan + "&consistency=stale", NONE), 400, "invalid_argument");
  }

  private static void collect(JsonNode page, Map<String, String> rows) {
    for (JsonNode item : page.required("items")) {
      String key = item.required("key").textValue();
      assertThat(rows.put(key, item.required("value").textValue())).as(key).isNull();
    }
  }

  @Test
  void keysAscendOverAllShardsAndDescendInReverse() throws IOException {
    List<String> expected = new ArrayList<>(fill(700).keySet());
    assertThat(keys("prefix=" + prefix + "&limit=64")).isEqualTo(expected);
    assertThat(keys("prefix=" + prefix + "&limit=10000&keys_only=true")).isEqualTo(expected);
    Collections.reverse(expected);
    assertThat(keys("prefix=" + prefix + "&limit=64&reverse=true")).isEqualTo(expected);
  }

  @Test
  void rangesIncludeTheirStartAndExcludeTheirEnd() throws IOException {
    fill(20);
    String range = "start=" + prefix + "00005&end=" + prefix + "00009";
    assertThat(keys(range))
        .containsExactly(prefix + "00005", prefix + "00006", prefix + "00007", prefix + "00008");
    JsonNode keysOnly = http.items("/v1/kv?keys_only=true&" + range).get(0);
    assertThat(keysOnly.has("value")).isFalse();
    assertThat(keysOnly.required("mod_revision").asLong()).isPositive();
    assertThat(keysOnly.required("version").asLong()).isEqualTo(1);
  }

  @Test
  void bytesThatAreNoTextComeInBase64() throws IOException {
    String target = "/v1/kv/" + prefix + "%FF";
    assertThat(http.send("PUT", target, new byte[] {-1, 1}).status()).isEqualTo(201);
    JsonNode item = http.page("/v1/kv?prefix=" + prefix).required("items").get(0);
    assertThat(item.required("value").required("base64").asText()).isEqualTo("/wE=");
    assertThat(item.required("key").required("base64").binaryValue()).endsWith((byte) 0xff);
  }

  @Test
  void prefixesAreDeletedOnlyWhenConfirmed() throws IOException {
    fill(300);
    Response unconfirmed = http.send("DELETE", "/v1/kv?prefix=" + prefix, NONE);
    assertThat(unconfirmed.status()).isEqualTo(400);
    assertThat(unconfirmed.text()).contains("confirmation_needed");
    Response deleted = http.send("DELETE", "/v1/kv?prefix=" + prefix + "&confirm=" + prefix, NONE);
    assertThat(deleted.status()).as("%s", deleted).isEqualTo(200);
    assertThat(deleted.json().required("deleted").asInt()).isEqualTo(300);
    assertThat(http.scan(prefix)).isEmpty();
  }
}
