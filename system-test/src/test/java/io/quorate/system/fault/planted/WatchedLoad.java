package io.quorate.system.fault.planted;

import io.quorate.system.checker.watch.WatchJudge;
import io.quorate.system.fault.planted.agent.Plant;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.KvApi;
import io.quorate.system.workload.LoadKeys;
import io.quorate.system.workload.RegisterLoad;
import io.quorate.system.workload.RegisterLoad.SignedInGateway;
import io.quorate.system.workload.expiry.ExpiryRecorder;
import io.quorate.system.workload.history.Recorder;
import io.quorate.system.workload.transaction.TransactionLoad;
import io.quorate.system.workload.watch.Compactions;
import io.quorate.system.workload.watch.WatchHistory;
import io.quorate.system.workload.watch.WatchLoad;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/**
 * Watches all keys of the workloads. One variant then writes more than a connection buffers, so
 * that slow watchers fall behind. The other compacts the history while some watchers are
 * disconnected.
 */
final class WatchedLoad implements Scenario {
  private static final int OPERATIONS = 800;
  private static final int OPERATIONS_GIVEN_UP = 8_000;
  private static final int LARGE_ROWS = 8_000;
  private static final int LARGE_BYTES = 1_000;

  private final History history;

  /** What becomes of the history that is watched. */
  enum History {
    KEPT,
    GIVEN_UP
  }

  WatchedLoad(History history) {
    this.history = history;
  }

  @Override
  public Findings run(PlantedCluster planted, String run, Set<Plant> bugs, Random random)
      throws Exception {
    DevCluster cluster = planted.cluster();
    LoadKeys keys = LoadKeys.of(cluster, run, 1);
    planted.arm(bugs);
    List<SignedInGateway> endpoints =
        List.of(new SignedInGateway(cluster.url(), cluster.session()));
    Findings findings = new Findings();
    long seed = random.nextLong();
    try (WatchLoad watchers = new WatchLoad(endpoints, keys, seed)) {
      RegisterLoad load = new RegisterLoad(endpoints, keys, seed, RegisterLoad.Mix.ALL);
      TransactionLoad transactions = new TransactionLoad(endpoints, keys, seed);
      Map<String, Long> givenUp;
      try (load;
          transactions) {
        givenUp = awaitOperations(cluster, watchers, load.recorder(), seed);
      }
      if (history == History.KEPT) {
        writeMuch(cluster, run);
      }
      Contention.awaitAppliedEverywhere(cluster);
      planted.disarm();
      List<WatchHistory> told = watchers.finish(load.recorder());
      try (KvApi kv = new KvApi(cluster)) {
        Map<String, String> stored = new HashMap<>(kv.scan(keys.prefix()));
        stored.putAll(kv.scan(transactions.recorder().prefix()));
        WatchJudge.Histories histories =
            new WatchJudge.Histories(
                load.recorder(), transactions.recorder(), new ExpiryRecorder(keys));
        WatchJudge.contradictions(told, histories, keys, stored, givenUp)
            .forEach(text -> findings.add(Detector.WATCHES, text));
      }
    }
    return findings;
  }

  /** Returns, by group, the revision up to which history was compacted meanwhile. */
  private Map<String, Long> awaitOperations(
      DevCluster cluster, WatchLoad watchers, Recorder recorder, long seed)
      throws InterruptedException {
    if (history == History.KEPT) {
      recorder.awaitMore(OPERATIONS);
      return Map.of();
    }
    Compactions compactions = new Compactions(watchers, List.of(cluster.admin()), seed);
    try (compactions) {
      recorder.awaitMore(OPERATIONS_GIVEN_UP);
    }
    return compactions.givenUp();
  }

  /** Under the watched prefix, and apart from the load's keys. */
  private static void writeMuch(DevCluster cluster, String run) throws IOException {
    Map<String, String> rows = new HashMap<>();
    for (int i = 0; i < LARGE_ROWS; i++) {
      rows.put(run + "-large/" + i, "x".repeat(LARGE_BYTES));
    }
    try (KvApi kv = new KvApi(cluster)) {
      kv.putAll(rows);
    }
  }
}
