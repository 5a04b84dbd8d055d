package io.quorate.system.acceptance.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.KvApi;
import io.quorate.testreport.LongTest;
import java.io.IOException;
import java.time.Instant;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Scans with {@code before} at a leader that was paused, and after a crash of all nodes. */
final class PastReadsIT {
  /** The counter's values by the time at which each was acknowledged. */
  private final NavigableMap<Long, Long> acknowledged = new TreeMap<>();

  @Test
  @LongTest
  void thePastIsExactOnAnyLeader() throws Exception {
    DevCluster.Options options = new DevCluster.Options(1, Map.of()).forBusyMachine();
    try (DevCluster cluster = DevCluster.start("past-reads", options)) {
      String first = cluster.admin().group("g1").leader();
      count(cluster, 2_000);
      cluster.node(first).suspend();
      cluster.awaitServingWithout(first);
      long pausedMs = count(cluster, 12_000);
      cluster.node(first).resume();
      long resumedMs = count(cluster, 7_000);
      Await.untilTrue(first + " leads again", () -> cluster.admin().transferLeader("g1", first));
      assertExact(cluster, resumedMs - 6_000);
      assertExact(cluster, pausedMs - 6_000);

      cluster.killAll();
      cluster.startAgain();
      cluster.awaitServing();
      assertExact(cluster, resumedMs - 6_000);
      assertExact(cluster, pausedMs - 6_000);
    }
  }

  /** Counts up for some time, and returns the time afterwards. */
  private long count(DevCluster cluster, long forMs) throws IOException {
    long untilMs = System.currentTimeMillis() + forMs;
    try (KvApi kv = new KvApi(cluster)) {
      while (System.currentTimeMillis() < untilMs) {
        long next = acknowledged.isEmpty() ? 1 : acknowledged.lastEntry().getValue() + 1;
        kv.put("counter", Long.toString(next));
        acknowledged.put(System.currentTimeMillis(), next);
      }
    }
    return System.currentTimeMillis();
  }

  private void assertExact(DevCluster cluster, long timeMs) throws IOException {
    try (KvApi kv = new KvApi(cluster)) {
      kv.scan("connected");
      JsonNode page = kv.page("/v1/kv?before=" + (System.currentTimeMillis() - timeMs) + "ms");
      long value = page.required("items").required(0).required("value").asLong();
      assertThat(value).isBetween(valueAt(timeMs - 1_000), valueAt(timeMs + 1_000));
      long asOfMs = Instant.parse(page.required("as_of").asText()).toEpochMilli();
      assertThat(asOfMs).isBetween(timeMs - 1_000, timeMs + 1_000);
      // One write may have been in flight.
      assertThat(value).isBetween(valueAt(asOfMs - 1), valueAt(asOfMs) + 1);
    }
  }

  private long valueAt(long timeMs) {
    return acknowledged.floorEntry(timeMs).getValue();
  }
}
