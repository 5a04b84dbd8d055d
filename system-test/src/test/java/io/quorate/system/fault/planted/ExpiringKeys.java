package io.quorate.system.fault.planted;

import io.quorate.system.checker.watch.WatchJudge;
import io.quorate.system.fault.planted.agent.Plant;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.KvApi;
import io.quorate.system.workload.LoadKeys;
import io.quorate.system.workload.RegisterLoad.SignedInGateway;
import io.quorate.system.workload.expiry.ExpiryLoad;
import io.quorate.system.workload.expiry.ExpiryRecorder;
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
  /**
   * An ignored keep-alive shows only in a lease that is held for longer than its TTL, which is
   * about one in three. So the load runs for a number of leases, however fast the requests are.
   */
  private static final int LEASES_PER_LEADER = 9;

  /** A clock that is ahead shows only if a key has time left when the new leader starts. */
  private static final int LEADER_CHANGES = 3;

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
      try (endings) {
        awaitMoreLeases(endings.recorder());
        for (int change = 0; change < LEADER_CHANGES; change++) {
          Leaders.everything(cluster, Leaders.follower(cluster, random));
          awaitMoreLeases(endings.recorder());
        }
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

  private static void awaitMoreLeases(ExpiryRecorder recorder) throws InterruptedException {
    int wanted = recorder.leases().size() + LEASES_PER_LEADER;
    Await.until(wanted + " leases", () -> recorder.leases().size(), granted -> granted >= wanted);
  }
}
