package io.quorate.system.fault.planted;

import io.quorate.system.checker.watch.WatchJudge;
import io.quorate.system.fault.planted.agent.Plant;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.KvApi;
import io.quorate.system.workload.LoadKeys;
import io.quorate.system.workload.RegisterLoad.SignedInGateway;
import io.quorate.system.workload.expiry.ExpiryLoad;
import io.quorate.system.workload.history.Recorder;
import io.quorate.system.workload.transaction.ListKeys;
import io.quorate.system.workload.transaction.TransactionRecorder;
import io.quorate.system.workload.watch.WatchHistory;
import io.quorate.system.workload.watch.WatchLoad;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/** Keys with times to live and leases, and watchers of them, while all groups change leaders. */
final class ExpiringKeys implements Scenario {
  private static final int OPERATIONS = 300;

  @Override
  public Findings run(PlantedCluster planted, String run, Set<Plant> bugs, Random random)
      throws Exception {
    DevCluster cluster = planted.cluster();
    LoadKeys keys = LoadKeys.of(cluster, run, 1);
    planted.arm(bugs);
    SignedInGateway endpoint = new SignedInGateway(cluster.url(), cluster.session());
    long seed = random.nextLong();
    Findings findings = new Findings();
    try (WatchLoad watchers = new WatchLoad(List.of(endpoint), keys, seed)) {
      ExpiryLoad endings = new ExpiryLoad(List.of(endpoint), keys, seed);
      Recorder operations = endings.recorder().operations();
      try (endings) {
        operations.awaitMore(OPERATIONS);
        // Where a new leader takes time up is part of what is tried.
        Leaders.everything(cluster, Leaders.follower(cluster, random));
        operations.awaitMore(OPERATIONS);
      }
      endings.awaitEnds(endpoint);
      Contention.awaitAppliedEverywhere(cluster);
      planted.disarm();
      Recorder marks = new Recorder();
      List<WatchHistory> told = watchers.finish(marks);
      findings.judgeExpiry(endings.recorder(), keys);
      TransactionRecorder none = new TransactionRecorder(new ListKeys(keys));
      try (KvApi kv = new KvApi(cluster)) {
        Map<String, String> stored = new HashMap<>(kv.scan(keys.prefix()));
        stored.putAll(kv.scan(endings.recorder().prefix()));
        WatchJudge.Histories histories = new WatchJudge.Histories(marks, none, endings.recorder());
        WatchJudge.contradictions(told, histories, keys, stored, Map.of())
            .forEach(text -> findings.add(Detector.WATCHES, text));
      }
    }
    return findings;
  }
}
