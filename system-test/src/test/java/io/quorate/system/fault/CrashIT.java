package io.quorate.system.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.checker.HistoryJudge;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.KvApi;
import io.quorate.system.harness.LostStores;
import io.quorate.system.harness.SharedCluster;
import io.quorate.system.workload.LoadKeys;
import io.quorate.system.workload.RegisterLoad;
import io.quorate.system.workload.history.Operation;
import io.quorate.system.workload.history.Recorder;
import io.quorate.system.workload.history.Result;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/**
 * Kills processes with SIGKILL under load: a group's leader, any node that also loses its stores,
 * and then all at once. It checks the clients' history against the stored data. Unlike {@link
 * FaultIT}, it needs no root and runs in every build.
 *
 * <p>{@code -Dcrash.rounds=5} runs more rounds, and {@code -Dcrash.seed=N} replays the choices.
 */
@Order(40)
final class CrashIT {
  private static final int ROUNDS = Integer.getInteger("crash.rounds", 1);
  private static final long SEED = Long.getLong("crash.seed", System.nanoTime());
  private static final int TAGS_PER_GROUP = 2;

  private final DevCluster cluster = SharedCluster.get();
  private final Random random = new Random(SEED);

  @Test
  void nothingAcknowledgedIsLostAndNothingIsMisreported() throws Exception {
    System.out.println("crash.seed=" + SEED);
    LoadKeys keys = LoadKeys.of(cluster, "crash-" + SEED, TAGS_PER_GROUP);
    RegisterLoad load = new RegisterLoad(cluster.url(), cluster.session(), keys, SEED);
    Recorder recorder = load.recorder();
    try (load) {
      for (int round = 0; round < ROUNDS; round++) {
        awaitSteadyLoad(recorder, keys);
        killAndRestart(pick(cluster.admin().dataGroups()).leader(), false, recorder, keys);
        killAndRestart(pick(cluster.nodeIds()), true, recorder, keys);
        long reopened = reopened();
        cluster.killAll();
        cluster.startAgain();
        assertThat(reopened()).as("stores that were used again").isGreaterThan(reopened);
      }
      awaitSteadyLoad(recorder, keys);
    }

    try (KvApi kv = new KvApi(cluster)) {
      assertThat(HistoryJudge.judge(recorder, keys, kv.scan(keys.prefix())))
          .as("seed " + SEED)
          .isEqualTo(HistoryJudge.Findings.none());
    }
    assertThat(cluster.awaitAgreement())
        .allSatisfy(group -> assertThat(group.members()).hasSameSizeAs(cluster.nodeIds()));
  }

  private long reopened() throws IOException {
    long count = 0;
    for (String nodeId : cluster.nodeIds()) {
      String log = Files.readString(cluster.node(nodeId).log(), StandardCharsets.ISO_8859_1);
      count += log.lines().filter(line -> line.contains("opened at its checkpoint")).count();
    }
    return count;
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private void killAndRestart(String nodeId, boolean losesStores, Recorder recorder, LoadKeys keys)
      throws Exception {
    cluster.node(nodeId).kill();
    if (losesStores) {
      LostStores.simulate(cluster.data().resolve(nodeId));
    }
    awaitSteadyLoad(recorder, keys);
    cluster.node(nodeId).restart();
    cluster.awaitServing();
    awaitSteadyLoad(recorder, keys);
  }

  /** Waits until every client has completed 20 more writes, and every group at least one. */
  private static void awaitSteadyLoad(Recorder recorder, LoadKeys keys)
      throws InterruptedException {
    int start = recorder.size();
    long since = System.nanoTime();
    Supplier<Stream<Operation>> writes =
        () ->
            recorder.from(start).stream()
                .filter(o -> o.calledNanos() - since > 0 && o.result() instanceof Result.Written);
    Await.until(
        "every client writes",
        () -> writes.get().collect(Collectors.groupingBy(Operation::client, Collectors.counting())),
        counts ->
            counts.size() == RegisterLoad.writers() && Collections.min(counts.values()) >= 20);
    Await.until(
        "every group is written",
        () -> writes.get().map(o -> keys.groupOf(o.key())).collect(Collectors.toSet()),
        groups -> groups.containsAll(keys.groupByTag().values()));
  }
}
