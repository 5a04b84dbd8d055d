package io.quorate.system.fault.planted;

import static io.quorate.system.harness.Await.PATIENCE;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.system.fault.planted.agent.Plant;
import io.quorate.system.harness.AdminApi;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.ServerProcess;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;

/**
 * Changes leaders a few times, and then kills and restarts all nodes. Each new leader must have a
 * higher term than all leaders before it.
 */
final class FullRestart implements Scenario {
  private static final int CHANGES = 5;

  @Override
  public Findings run(PlantedCluster planted, String run, Set<Plant> bugs, Random random)
      throws Exception {
    DevCluster cluster = planted.cluster();
    List<ServerProcess> nodes = cluster.nodeIds().stream().map(cluster::node).toList();
    cluster.awaitServing();
    Findings findings = new Findings();
    try (Ledger ledger = new Ledger(cluster, run)) {
      planted.arm(bugs);
      for (int change = 0; change < CHANGES; change++) {
        changeLeaders(cluster);
        ledger.write("change" + change + "-", 1);
      }
      Map<String, Long> before = terms(cluster);
      for (ServerProcess node : nodes) {
        node.kill();
      }
      planted.disarm();
      for (ServerProcess node : nodes) {
        planted.restart(node);
      }
      cluster.awaitServing();
      terms(cluster)
          .forEach((group, term) -> {
            long old = before.getOrDefault(group, 0L);
            if (term <= old) {
              findings.add(
                  Detector.TERMS,
                  group + ": a leader of term " + old + ", and after it one of term " + term);
            }
          });
      ledger.judge(findings);
    }
    ReplicaComparison.judge(cluster, findings);
    return findings;
  }

  private static void changeLeaders(DevCluster cluster) throws Exception {
    for (AdminApi.Group group : cluster.admin().dataGroups()) {
      ServerProcess leader = cluster.node(group.leader());
      ServerProcess next = Leaders.others(cluster, leader).get(0);
      cluster.admin().makeLeader(group.groupId(), next.id());
    }
  }

  /** Of each group's leader; the catalog's elections were not provoked. */
  private static Map<String, Long> terms(DevCluster cluster) throws InterruptedException {
    Map<String, Long> terms = new TreeMap<>();
    Await.until(
        "every group has a leader",
        PATIENCE,
        () -> {
          terms.clear();
          return read(cluster, terms);
        });
    return terms;
  }

  private static Optional<String> read(DevCluster cluster, Map<String, Long> terms)
      throws IOException {
    for (JsonNode group : cluster.admin().get("/admin/v1/groups").required("items")) {
      if (group.path("leader").asText("").isEmpty()) {
        return Optional.of(group.toString());
      }
      if (!group.required("group_id").asText().equals("meta")) {
        terms.put(group.required("group_id").asText(), group.required("term").asLong());
      }
    }
    return Optional.empty();
  }
}
