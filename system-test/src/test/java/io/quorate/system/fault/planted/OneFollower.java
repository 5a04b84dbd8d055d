package io.quorate.system.fault.planted;

import static io.quorate.system.harness.Await.PATIENCE;

import io.quorate.system.fault.planted.agent.Plant;
import io.quorate.system.harness.AdminApi.Group;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.ServerProcess;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;

/**
 * Plants the bug into one follower only. The replicas must notice the divergence when they compare
 * their checksums through the log.
 */
final class OneFollower implements Scenario {
  private static final int WRITES = 3;

  @Override
  public Findings run(PlantedCluster planted, String run, Set<Plant> bugs, Random random)
      throws Exception {
    DevCluster cluster = planted.cluster();
    ServerProcess leader = Leaders.leader(cluster, random);
    ServerProcess follower = Leaders.others(cluster, leader).get(0);
    Findings findings = new Findings();
    try (Ledger ledger = new Ledger(cluster, run)) {
      planted.armOnly(follower, bugs);
      // The listing may be half a second old: what was written is added to what nobody changes now.
      Map<String, Long> written = new HashMap<>();
      for (Group group : cluster.admin().dataGroups()) {
        written.put(group.groupId(), group.revision() + WRITES);
      }
      ledger.write("during", WRITES);
      Await.until("replicas compare their states", PATIENCE, () -> uncompared(cluster, written));
      ReplicaComparison.judge(cluster, findings);
      planted.disarm();
      follower.kill();
      planted.restart(follower);
      cluster.awaitServing();
      ledger.judge(findings);
    }
    return findings;
  }

  private static Optional<String> uncompared(DevCluster cluster, Map<String, Long> written)
      throws Exception {
    for (Group group : cluster.admin().groups()) {
      Long revision = written.get(group.groupId());
      // Each member: a follower compares, and stops, a moment after its leader has.
      if (revision != null
          && group.members().stream()
              .anyMatch(member ->
                  !member.state().equals("failed") && member.verifiedRevision() < revision)) {
        return Optional.of(group + ", written up to " + revision);
      }
    }
    return Optional.empty();
  }
}
