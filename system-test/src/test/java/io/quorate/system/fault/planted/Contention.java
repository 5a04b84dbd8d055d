package io.quorate.system.fault.planted;

import io.quorate.system.fault.planted.agent.Plant;
import io.quorate.system.harness.AdminApi;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.KvApi;
import io.quorate.system.workload.LoadKeys;
import io.quorate.system.workload.RegisterLoad;
import io.quorate.system.workload.history.Operation;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/** Runs the register workload, optionally with a planted fault. */
final class Contention implements Scenario {
  private static final int OPERATIONS = 800;

  private final Set<Plant> faults;

  Contention(Set<Plant> faults) {
    this.faults = faults;
  }

  @Override
  public Findings run(PlantedCluster planted, String run, Set<Plant> bugs, Random random)
      throws Exception {
    DevCluster cluster = planted.cluster();
    LoadKeys keys = LoadKeys.of(cluster, run, 1);
    Set<Plant> armed = EnumSet.noneOf(Plant.class);
    armed.addAll(faults);
    armed.addAll(bugs);
    planted.arm(armed);
    RegisterLoad load = new RegisterLoad(cluster.url(), cluster.session(), keys, random.nextLong());
    try (load) {
      load.recorder().awaitMore(OPERATIONS);
    }
    List<Operation> history = load.recorder().all();
    awaitAppliedEverywhere(cluster);
    planted.disarm();
    Findings findings = new Findings();
    findings.judgeOrder(history);
    try (KvApi kv = new KvApi(cluster)) {
      Map<String, String> stored = kv.scan(keys.prefix());
      findings.judgeFinalState(history, stored);
    }
    return findings;
  }

  /** What one replica applies with a bug and another without it would make them differ. */
  static void awaitAppliedEverywhere(DevCluster cluster) throws InterruptedException {
    Await.until(
        "all replicas have applied everything",
        cluster.admin()::groups,
        groups -> groups.stream().allMatch(Contention::isAppliedEverywhere));
  }

  private static boolean isAppliedEverywhere(AdminApi.Group group) {
    return group.members().stream()
        .allMatch(member -> member.appliedIndex() == group.committedIndex());
  }
}
