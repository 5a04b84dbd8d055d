package io.quorate.gateway.admin.health;

import io.quorate.client.admin.Finding;
import io.quorate.internal.v1.NodeStatus;
import io.quorate.model.catalog.Memberships;
import io.quorate.model.health.ClusterObservation;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Findings about broken links between servers that are both running. Pure. */
final class LinkAssessment {
  private static final String CODE = "link_broken";

  private LinkAssessment() {}

  /** One finding for each pair of nodes, whichever of the two reports it. */
  static Map<List<String>, Finding> betweenNodes(ClusterObservation observation) {
    Map<List<String>, Finding> links = new LinkedHashMap<>();
    for (String nodeId : Memberships.nodeIds(observation.catalog())) {
      observation
          .statusOf(nodeId)
          .map(NodeStatus::getBrokenLinksMap)
          .orElse(Map.of())
          .forEach((other, relay) ->
              links.computeIfAbsent(pair(nodeId, other), ends -> between(ends, relay)));
    }
    return links;
  }

  static List<String> pair(String one, String other) {
    return Stream.of(one, other).sorted().toList();
  }

  private static Finding between(List<String> ends, String relay) {
    String both = String.join(" and ", ends);
    return new Finding(
        FindingCollector.WARNING,
        CODE,
        ClusterView.named(ends),
        "the link between %s is broken. Both are running, and their calls go through %s, but replication between them has stopped"
            .formatted(both, relay),
        "Fix the network between %s. Neither needs a restart or a replacement.".formatted(both));
  }

  /** The findings of this gateway's own broken links, given as the relay of each node. */
  static List<Finding> ofGateway(Map<String, String> relays) {
    return relays.entrySet().stream()
        .map(link ->
            new Finding(
                FindingCollector.WARNING,
                CODE,
                link.getKey(),
                "the link between this gateway and %s is broken. The node is running, and requests go through %s"
                    .formatted(link.getKey(), link.getValue()),
                "Fix the network between the gateway and %s. The metric quorate_broken_links shows which gateways are affected."
                    .formatted(link.getKey())))
        .toList();
  }
}
