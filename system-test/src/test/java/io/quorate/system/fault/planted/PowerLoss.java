package io.quorate.system.fault.planted;

import io.quorate.system.fault.damage.NodeFiles;
import io.quorate.system.fault.planted.agent.Plant;
import io.quorate.system.fault.planted.agent.UnsyncedWrites;
import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.ServerProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/**
 * Simulates a power loss of all nodes. The write-ahead log loses its unsynced writes, and the
 * watermark file, which is deliberately never synced, returns to its state before the writes.
 */
final class PowerLoss implements Scenario {
  private static final int WRITES = 10;

  @Override
  public Findings run(PlantedCluster planted, String run, Set<Plant> bugs, Random random)
      throws Exception {
    DevCluster cluster = planted.cluster();
    List<ServerProcess> nodes = cluster.nodeIds().stream().map(cluster::node).toList();
    cluster.awaitServing();
    Findings findings = new Findings();
    try (Ledger ledger = new Ledger(cluster, run)) {
      ledger.write("before", 2);
      Map<Path, byte[]> watermarks = new LinkedHashMap<>();
      for (ServerProcess node : nodes) {
        Path file = new NodeFiles(cluster.data().resolve(node.id())).watermark();
        watermarks.put(file, Files.readAllBytes(file));
      }
      planted.arm(bugs);
      ledger.write("during", WRITES);
      for (ServerProcess node : nodes) {
        node.kill();
      }
      for (ServerProcess node : nodes) {
        UnsyncedWrites.lose(planted.directory(), node.pid());
      }
      for (Map.Entry<Path, byte[]> old : watermarks.entrySet()) {
        Path fresh = old.getKey().resolveSibling("watermark.restored");
        Files.write(fresh, old.getValue());
        Files.move(fresh, old.getKey(), StandardCopyOption.ATOMIC_MOVE);
      }
      planted.disarm();
      for (ServerProcess node : nodes) {
        planted.restart(node);
      }
      cluster.awaitServing();
      ledger.judge(findings);
    }
    ReplicaComparison.judge(cluster, findings);
    return findings;
  }
}
