package io.quorate.system.fault.planted;

import io.quorate.system.fault.planted.agent.Plant;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.ServerProcess;
import io.quorate.system.workload.history.Operation;
import io.quorate.system.workload.history.Result;
import java.util.EnumSet;
import java.util.Random;
import java.util.Set;

/**
 * Partitions a leader from its followers without its noticing. The others elect a new leader and
 * write, while a client with direct access reads from the old one.
 */
final class CutOffLeader implements Scenario {
  private static final int READS = 3;

  @Override
  public Findings run(PlantedCluster planted, String run, Set<Plant> bugs, Random random)
      throws Exception {
    DevCluster cluster = planted.cluster();
    ServerProcess old = Leaders.leader(cluster, random);
    Set<Plant> armed = EnumSet.of(Plant.CUT_OFF);
    armed.addAll(bugs);
    Findings findings = new Findings();
    try (Ledger ledger = new Ledger(cluster, run);
        NodeReader reader =
            new NodeReader(
                1,
                cluster.address(old.id()),
                cluster.session().authorization(),
                ledger.recorder())) {
      String key = ledger.keys("register").get(0);
      var _ = ledger.write(key);
      // From now on, the connection is open and the node knows the token.
      Await.until(
          "the leader serves a read",
          () -> reader.read(key).result(),
          Result.Found.class::isInstance);
      planted.armOnly(old, armed);
      Await.until("a new leader writes", () -> ledger.write(key), Result.Written.class::isInstance);
      for (int i = 0; i < READS; i++) {
        Operation unusedRead = reader.read(key);
      }
      planted.disarm();
      cluster.awaitServing();
      ledger.judge(findings);
    }
    ReplicaComparison.judge(cluster, findings);
    return findings;
  }
}
