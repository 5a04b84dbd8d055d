package io.quorate.system.fault.planted;

import io.quorate.system.fault.planted.agent.Plant;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.ServerProcess;
import java.util.List;
import java.util.Random;
import java.util.Set;

/**
 * Both followers are killed; the leader is written to before it notices, and is killed too. The
 * followers come back without it, and then the old leader.
 */
final class DeadFollowers implements Scenario {

  @Override
  public Findings run(PlantedCluster planted, String run, Set<Plant> bugs, Random random)
      throws Exception {
    DevCluster cluster = planted.cluster();
    ServerProcess leader = Leaders.leader(cluster, random);
    List<ServerProcess> followers = Leaders.others(cluster, leader);
    Findings findings = new Findings();
    try (Ledger ledger = new Ledger(cluster, run)) {
      ledger.write("before", 2);
      planted.arm(bugs);
      for (ServerProcess follower : followers) {
        follower.kill();
      }
      var _ = ledger.write(ledger.keys("alone").get(0));
      leader.kill();
      planted.disarm();
      for (ServerProcess follower : followers) {
        planted.restart(follower);
      }
      cluster.awaitServingWithout(leader.id());
      planted.restart(leader);
      cluster.awaitServing();
      ledger.judge(findings);
    }
    ReplicaComparison.judge(cluster, findings);
    return findings;
  }
}
