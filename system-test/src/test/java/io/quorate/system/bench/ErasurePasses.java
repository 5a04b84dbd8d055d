package io.quorate.system.bench;

import io.quorate.system.harness.DevCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Reads from the nodes' logs when each has first erased purged data of the group g1. */
final class ErasurePasses {
  private static final String BEGIN = "erasing purged data group=g1";
  private static final String END = "purged data erased group=g1";

  record Pass(String nodeId, Instant begin, Instant end) {}

  private ErasurePasses() {}

  static boolean haveBegun(DevCluster cluster) throws IOException {
    for (String nodeId : cluster.nodeIds()) {
      if (firstTime(cluster, nodeId, BEGIN).isPresent()) {
        return true;
      }
    }
    return false;
  }

  /** In the order in which they began. */
  static List<Pass> ended(DevCluster cluster) throws IOException {
    List<Pass> passes = new ArrayList<>();
    for (String nodeId : cluster.nodeIds()) {
      Optional<Instant> end = firstTime(cluster, nodeId, END);
      if (end.isPresent()) {
        passes.add(new Pass(nodeId, firstTime(cluster, nodeId, BEGIN).orElseThrow(), end.get()));
      }
    }
    passes.sort(Comparator.comparing(Pass::begin));
    return passes;
  }

  private static Optional<Instant> firstTime(DevCluster cluster, String nodeId, String message)
      throws IOException {
    return Files.readAllLines(cluster.node(nodeId).log()).stream()
        .filter(line -> line.contains(message))
        .findFirst()
        .map(line -> Instant.parse(line.substring(0, line.indexOf(' '))));
  }
}
