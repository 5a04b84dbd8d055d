package io.quorate.system.fault;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.KvApi;
import io.quorate.system.harness.ServerProcess;
import io.quorate.system.harness.http.Response;
import io.quorate.testreport.SlowTest;
import io.quorate.testreport.Suite;
import java.io.IOException;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Writes without an idempotency key succeed, and apply once, while their leader dies or hangs. */
@SlowTest
@Tag(Suite.RAFT)
final class LeaderChangeIT {
  private static final int WRITERS = 8;
  private static final byte[] INCREMENT =
      "{\"success\":[{\"increment\":{\"key\":\"count\",\"by\":1}}]}".getBytes(UTF_8);

  private final AtomicLong acknowledged = new AtomicLong();
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();
  private volatile boolean isOver;

  @Test
  void noWriteFailsOrAppliesTwice() throws Exception {
    var options = new DevCluster.Options(1, Map.of("QUORATE_LIMITS_REQUEST_TIMEOUT_MS", "14000"));
    try (DevCluster cluster = DevCluster.start("leader-change", options);
        KvApi kv = new KvApi(cluster)) {
      try (ExecutorService writers = Executors.newVirtualThreadPerTaskExecutor()) {
        for (int i = 0; i < WRITERS; i++) {
          writers.execute(() -> increment(cluster));
        }
        try {
          for (int round = 0; round < 4; round++) {
            replaceLeader(cluster, round % 2 == 0);
          }
        } finally {
          isOver = true;
        }
      }
      assertThat(failures).isEmpty();
      assertThat(kv.scan("count")).containsEntry("count", acknowledged.toString());
      cluster.discard();
    }
  }

  private void replaceLeader(DevCluster cluster, boolean kills) throws Exception {
    awaitProgress();
    ServerProcess leader = cluster.node(cluster.admin().group("g1").leader());
    if (kills) {
      leader.kill();
      awaitProgress();
      leader.restart();
    } else {
      leader.suspend();
      awaitProgress();
      leader.resume();
    }
    var _ = cluster.awaitServing();
  }

  private void awaitProgress() throws InterruptedException {
    long before = acknowledged.get();
    Await.untilTrue("writes succeed", () -> acknowledged.get() > before + 25 * WRITERS);
  }

  private void increment(DevCluster cluster) {
    try (KvApi kv = new KvApi(cluster.url(), cluster.session())) {
      while (!isOver) {
        Response response =
            kv.send("POST", "/v1/txn", INCREMENT, "Content-Type", "application/json");
        if (response.status() == 200) {
          var _ = acknowledged.incrementAndGet();
        } else {
          failures.add(response.toString());
        }
      }
    } catch (IOException e) {
      failures.add(e.toString());
    }
  }
}
