package io.quorate.system.fault.planted;

import static io.quorate.system.harness.Await.PATIENCE;

import io.quorate.system.fault.planted.agent.Plant;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.ServerProcess;
import io.quorate.system.workload.history.Operation;
import io.quorate.system.workload.history.Result;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;

/**
 * A leader no longer hears of the others, nor they of it, and does not notice. The others elect and
 * write; a service that has a connection to the old leader reads there, as it is allowed to.
 */
final class CutOffLeader implements Scenario {
  private static final int READS = 3;

  @Override
  public Findings run(PlantedCluster planted, String run, Set<Plant> bugs, Random random) throws Exception {
    DevCluster cluster = planted.cluster();
    ServerProcess old = Leaders.leader(cluster, random);
    Set<Plant> armed = EnumSet.of(Plant.CUT_OFF);
    armed.addAll(bugs);
    Findings found = new Findings();
    try (Ledger ledger = new Ledger(cluster, run);
        NodeReader reader =
            new NodeReader(1, cluster.address(old.id()), cluster.session().authorization(), ledger.recorder())) {
      String key = ledger.keys("register").get(0);
      Result unused = ledger.write(key);
      // From now on, the connection is open and the node knows the token.
Await.until("the leader serves a read", () -> reader.read(key).result(), Result.Found.class::isInstance);
      planted.armOnly(old, armed);
      Await.until("a new leader writes", () -> ledger.write(key), Result.Written.class::isInstance);
      for (int i = 0; i < READS; i++) {
        Operation unusedRead = reader.read(key);
      }
      planted.disarm();
      cluster.awaitServing();
      ledger.judge(found);
    }
    ReplicaComparison.judge(cluster, found);
    return found;
  }
}
