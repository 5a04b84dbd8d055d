package io.quorate.system.fault.planted;

import io.quorate.system.fault.planted.agent.Plant;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.ServerProcess;
import java.util.Random;
import java.util.Set;

/**
 * One node stops cleanly, starts, applies more and is killed: what it finds at its next start is
 * not what the clean stop left.
 */
final class CrashAfterCleanStop implements Scenario {
  @Override
  public Findings run(PlantedCluster planted, String run, Set<Plant> bugs, Random random)
      throws Exception {
    DevCluster cluster = planted.cluster();
    ServerProcess node = Leaders.follower(cluster, random);
    Findings findings = new Findings();
    try (Ledger ledger = new Ledger(cluster, run)) {
      ledger.write("key", 10);
      planted.arm(bugs);
      node.terminate();
      planted.restart(node);
      cluster.awaitServing();
      ledger.write("other", 10);
      cluster.awaitAgreement();
      node.kill();
      planted.restart(node);
      ReplicaComparison.judge(cluster, findings);
      if (findings.isNothing()) {
        Leaders.everything(cluster, node);
      }
      ledger.judge(findings);
      planted.disarm();
      if (!findings.isNothing()) {
        node.kill();
        planted.restart(node);
        cluster.awaitServing();
        cluster.awaitAgreement();
      }
    }
    return findings;
  }
}
