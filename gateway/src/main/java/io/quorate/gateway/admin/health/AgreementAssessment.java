package io.quorate.gateway.admin.health;

import io.quorate.client.admin.Finding;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.model.health.ClusterObservation;
import io.quorate.model.health.ClusterObservation.NodeAnswer.Answered;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Health checks that compare nodes: their shared settings, their clocks, and their identities.
 * Pure.
 */
final class AgreementAssessment {
  /** Restores to a time are exact to a second. */
  private static final long MAX_CLOCK_SKEW_MS = 1_000;

  private final ClusterObservation observation;

  /** The nodes that replied, in the catalog's order. */
  private final Map<String, Answered> nodes = new LinkedHashMap<>();

  private final FindingCollector findings = new FindingCollector();

  private AgreementAssessment(ClusterObservation observation) {
    this.observation = observation;
    for (NodeRecord node : observation.catalog().getNodesList()) {
      if (observation.nodes().get(node.getNodeId()) instanceof Answered answered) {
        nodes.put(node.getNodeId(), answered);
      }
    }
  }

  static List<Finding> assess(ClusterObservation observation) {
    AgreementAssessment assessment = new AgreementAssessment(observation);
    assessment.settings();
    assessment.clocks();
    assessment.duplicates();
    return assessment.findings.worstFirst();
  }

  /**
   * Names each node that differs from the most common value; of equally common ones the first
   * counts.
   */
  private void settings() {
    Map<String, Map<String, List<String>>> byNameAndValue = new TreeMap<>();
    nodes.forEach((nodeId, answered) ->
        answered
            .status()
            .getSharedSettingsMap()
            .forEach((name, value) ->
                byNameAndValue
                    .computeIfAbsent(name, any -> new LinkedHashMap<>())
                    .computeIfAbsent(value, any -> new ArrayList<>())
                    .add(nodeId)));
    Map<String, List<String>> differences = new TreeMap<>();
    byNameAndValue.forEach((name, byValue) -> differences(name, byValue, differences));
    differences.forEach((nodeId, found) ->
        findings.warning(
            "settings_differ",
            nodeId,
            "%s has other settings than other nodes: %s"
                .formatted(nodeId, String.join("; ", found)),
            "Give all nodes the same values and key files, and run quorate cluster reload,"
                + " which names the nodes that need a restart. Until then, backups and restores can fail,"
                + " depending on which node leads a group."));
  }

  private static void differences(
      String name, Map<String, List<String>> byValue, Map<String, List<String>> byNode) {
    Map.Entry<String, List<String>> usual =
        Collections.max(
            byValue.entrySet(), Comparator.comparingInt(value -> value.getValue().size()));
    byValue.forEach((value, nodeIds) -> {
      if (!value.equals(usual.getKey())) {
        String difference =
            "%s is %s, but %s on %s"
                .formatted(name, value, usual.getKey(), ClusterView.named(usual.getValue()));
        nodeIds.forEach(id -> byNode.computeIfAbsent(id, any -> new ArrayList<>()).add(difference));
      }
    });
  }

  /**
   * Bounds of how far a node's clock is ahead of the gateway's: the node read it at some time
   * during the round trip.
   */
  private record Offset(String nodeId, long leastMs, long mostMs) {
    long middleMs() {
      return (leastMs + mostMs) / 2;
    }

    /** How far the two clocks differ at least. */
    long distanceMs(Offset other) {
      return Math.max(leastMs - other.mostMs, other.leastMs - mostMs);
    }
  }

  /** Of two clocks that differ, names the one that is farther from the median. */
  private void clocks() {
    List<Offset> offsets = new ArrayList<>();
    nodes.forEach((nodeId, answered) -> {
      if (answered.status().getTimeMs() != 0) {
        long mostMs = answered.status().getTimeMs() - answered.sentAtMs();
        offsets.add(new Offset(nodeId, mostMs - answered.roundTripMs(), mostMs));
      }
    });
    if (offsets.isEmpty()) {
      return;
    }
    // The gateway's clock decides a tie.
    List<Long> middles = new ArrayList<>(offsets.stream().map(Offset::middleMs).toList());
    if (middles.size() % 2 == 0) {
      middles.add(0L);
    }
    Collections.sort(middles);
    long medianMs = middles.get(middles.size() / 2);
    offsets.sort(Comparator.comparingLong(offset -> Math.abs(offset.middleMs() - medianMs)));
    List<Offset> agreeing = new ArrayList<>();
    for (Offset offset : offsets) {
      agreeing.stream()
          .filter(other -> offset.distanceMs(other) > MAX_CLOCK_SKEW_MS)
          .findFirst()
          .ifPresentOrElse(other -> skewed(offset, other), () -> agreeing.add(offset));
    }
    Offset gateway = new Offset("gateway", 0, 0);
    if (gateway.distanceMs(offsets.get(0)) > MAX_CLOCK_SKEW_MS) {
      skewed(gateway, offsets.get(0));
    }
  }

  private void skewed(Offset offset, Offset other) {
    findings.warning(
        "clock_skew",
        offset.nodeId(),
        String.format(
            Locale.ROOT,
            "the clock of %s is at least %.1f s %s that of %s",
            offset.nodeId(),
            offset.distanceMs(other) / 1_000.0,
            offset.middleMs() > other.middleMs() ? "ahead of" : "behind",
            other.nodeId()),
        "Synchronize the clocks of all nodes and gateways, for example by NTP. Gateways issue and"
            + " check tokens by their own clocks, and most nodes' clocks decide the cluster time.");
  }

  private void duplicates() {
    Map<String, Set<String>> addresses = new TreeMap<>();
    observation
        .answers()
        .flatMap(status -> status.getDuplicatesList().stream())
        .forEach(process ->
            addresses
                .computeIfAbsent(process.getNodeId(), any -> new TreeSet<>())
                .add(process.getAddress()));
    addresses.forEach((nodeId, at) ->
        findings.error(
            "duplicate_node",
            nodeId,
            "a second process claims to be %s, and is rejected; it advertises %s"
                .formatted(nodeId, String.join(", ", at)),
            "Stop that process: it runs on a copy of the node's data directory. Delete the copy,"
                + " which lacks what the node has acknowledged since. A new node needs an empty"
                + " data directory and a join token."));
  }
}
