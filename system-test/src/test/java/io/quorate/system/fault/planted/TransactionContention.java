package io.quorate.system.fault.planted;

import io.quorate.system.checker.transaction.Anomaly;
import io.quorate.system.checker.transaction.CounterChecker;
import io.quorate.system.checker.transaction.TransactionChecker;
import io.quorate.system.fault.planted.agent.Plant;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.KvApi;
import io.quorate.system.workload.LoadKeys;
import io.quorate.system.workload.RegisterLoad.SignedInGateway;
import io.quorate.system.workload.transaction.TransactionLoad;
import io.quorate.system.workload.transaction.TransactionRecorder;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/** Runs list-append transactions and increments while some responses are lost. */
final class TransactionContention implements Scenario {
  private static final int TRANSACTIONS = 300;
  private static final int INCREMENTS = 200;

  @Override
  public Findings run(PlantedCluster planted, String run, Set<Plant> bugs, Random random)
      throws Exception {
    DevCluster cluster = planted.cluster();
    LoadKeys keys = LoadKeys.of(cluster, run, 1);
    Set<Plant> armed = EnumSet.of(Plant.LOST_ANSWER);
    armed.addAll(bugs);
    planted.arm(armed);
    List<SignedInGateway> endpoints =
        List.of(new SignedInGateway(cluster.url(), cluster.session()));
    TransactionLoad load = new TransactionLoad(endpoints, keys, random.nextLong());
    TransactionRecorder recorder = load.recorder();
    try (load) {
      Await.until("transactions", () -> recorder.transactions().size(), n -> n >= TRANSACTIONS);
      Await.until("increments", () -> recorder.increments().size(), n -> n >= INCREMENTS);
    }
    Contention.awaitAppliedEverywhere(cluster);
    planted.disarm();
    Findings findings = new Findings();
    try (KvApi kv = new KvApi(cluster)) {
      Map<String, String> stored = kv.scan(recorder.prefix());
      for (Anomaly anomaly : new TransactionChecker().anomalies(recorder.with(stored))) {
        findings.add(Detector.TRANSACTIONS, anomaly.toString());
      }
      CounterChecker.contradictions(recorder.increments(), stored)
          .forEach(text -> findings.add(Detector.COUNTERS, text));
    }
    return findings;
  }
}
