package io.quorate.system.fault.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import io.quorate.testreport.LongTest;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * 64 busy groups keep serving on three nodes with the default heap, while a node is paused every
 * two minutes and then catches up. {@code -Dmemory.seconds} sets the duration, and {@code
 * -Dmemory.jvm} adds JVM options for the nodes.
 */
@LongTest
final class BusyGroupsIT {
  private static final int GROUPS = 64;
  private static final long SECONDS = Long.getLong("memory.seconds", 300);
  private static final long CYCLE_SECONDS = Math.min(120, SECONDS);
  private static final long PAUSE_SECONDS = Math.min(20, CYCLE_SECONDS / 4);

  /** A group that applies no write for this long has stopped serving. */
  private static final Duration STALL = Duration.ofSeconds(Math.min(60, SECONDS * 2 / 3));

  private static final long SAMPLE_MS = 2_000;

  /**
   * The gateway's limits are raised so that the load reaches the nodes. Short logs and histories
   * keep the data within a few gigabytes of disk.
   */
  private static final Map<String, String> SETTINGS =
      Map.of(
          "QUORATE_NODE_OPTS",
          "-Xlog:gc " + System.getProperty("memory.jvm", ""),
          "QUORATE_GATEWAY_OPTS",
          "-Xmx1536m",
          "QUORATE_LIMITS_BUFFERED_BYTES",
          Long.toString(256L << 20),
          "QUORATE_LIMITS_BODY_TIMEOUT_MS",
          Integer.toString(MemoryLoad.TIMEOUT_MS),
          "QUORATE_LIMITS_TENANT_BYTES",
          Long.toString(64L << 20),
          "QUORATE_RAFT_SNAPSHOT_LOG_BYTES",
          Long.toString(16L << 20),
          "QUORATE_RAFT_HISTORY_MS",
          "10000");

  private final List<NodeMemory> nodes = new ArrayList<>();
  private final Map<String, Progress> progress = new HashMap<>();
  private DevCluster cluster;
  private MemoryLoad load;

  private record Progress(long revision, long sinceNanos) {}

  @AfterEach
  void stop() throws IOException, InterruptedException {
    if (load != null) {
      load.stop();
    }
    if (cluster != null) {
      cluster.discard();
      cluster.close();
    }
  }

  @Test
  void allGroupsKeepServing() throws Exception {
    cluster =
        DevCluster.start("busy-groups", new DevCluster.Options(GROUPS, SETTINGS).forBusyMachine());
    for (String nodeId : cluster.nodeIds()) {
      nodes.add(new NodeMemory(cluster, nodeId));
    }
    nodes.get(0).collect();
    System.out.println("idle heap: " + nodes.get(0).peakHeapMib() + " MiB");

    load = new MemoryLoad(cluster, GROUPS);
    long start = System.nanoTime();
    for (int cycle = 0; cycle < SECONDS / CYCLE_SECONDS; cycle++) {
      runCycle(nodes.get(cycle % nodes.size()));
    }
    observe(SECONDS % CYCLE_SECONDS, nodes);
    load.stop();
    report((System.nanoTime() - start) / 1e9);

    assertThat(progress).hasSize(GROUPS);
    Stream.of(
            MemoryLoad.SMALL_WRITES,
            MemoryLoad.LARGE_WRITES,
            MemoryLoad.SCANS,
            MemoryLoad.WATCHED_BYTES)
        .forEach(name -> assertThat(load.count(name)).as(name).isPositive());
    load.awaitEnd();
    cluster.awaitServing();
    cluster.awaitAgreement();
    for (NodeMemory node : nodes) {
      assertRuns(node);
      Await.until(node.process.id() + " releases its buffers", () -> buffered(node), b -> b == 0);
    }
  }

  /** Pauses a node and lets it catch up. The heaps are measured while it does. */
  private void runCycle(NodeMemory paused) throws IOException, InterruptedException {
    long before = CYCLE_SECONDS / 4;
    long catchingUp = PAUSE_SECONDS / 4;
    observe(before, nodes);
    paused.process.suspend();
    observe(PAUSE_SECONDS, nodes.stream().filter(node -> node != paused).toList());
    paused.process.resume();
    observe(catchingUp, nodes);
    for (NodeMemory node : nodes) {
      assertRuns(node);
      node.collect();
    }
    observe(CYCLE_SECONDS - before - PAUSE_SECONDS - catchingUp, nodes);
  }

  private void observe(long seconds, List<NodeMemory> running)
      throws IOException, InterruptedException {
    long end = System.nanoTime() + Duration.ofSeconds(seconds).toNanos();
    while (System.nanoTime() - end < 0) {
      Thread.sleep(SAMPLE_MS);
      long now = System.nanoTime();
      for (NodeMemory node : running) {
        assertRuns(node);
        node.sample();
        node.values("quorate_group_revision_total")
            .forEach((group, revision) ->
                progress.merge(
                    group,
                    new Progress(revision, now),
                    (old, next) -> next.revision() > old.revision() ? next : old));
      }
      progress.remove("meta");
      progress.forEach((group, last) ->
          assertThat(Duration.ofNanos(now - last.sinceNanos()))
              .as("time since group %s applied a write", group)
              .isLessThan(STALL));
    }
  }

  private static void assertRuns(NodeMemory node) throws IOException {
    assertThat(node.log().lines().filter(line -> line.matches(".*OutOf\\w*MemoryError.*")))
        .as("errors of %s", node.process)
        .isEmpty();
    assertThat(node.process.isAlive()).as("%s runs", node.process).isTrue();
  }

  /** The bytes that a node without load must have released. */
  private static long buffered(NodeMemory node) throws IOException {
    node.sample();
    Map<String, Long> used = node.values("quorate_memory_used_bytes");
    return Stream.of("writes", "replication", "log", "responses").mapToLong(used::get).sum();
  }

  private void report(double seconds) throws IOException {
    System.out.printf(
        "in %.0f s: %.0f small writes/s, %.1f large writes/s (%.1f MiB/s), %.1f scans/s,"
            + " %.1f MiB/s watched%nfailed: %s%n",
        seconds,
        load.count(MemoryLoad.SMALL_WRITES) / seconds,
        load.count(MemoryLoad.LARGE_WRITES) / seconds,
        load.count(MemoryLoad.WRITTEN_BYTES) / seconds / (1 << 20),
        load.count(MemoryLoad.SCANS) / seconds,
        load.count(MemoryLoad.WATCHED_BYTES) / seconds / (1 << 20),
        load.errors());
    for (NodeMemory node : nodes) {
      System.out.println(node.summary());
    }
  }
}
