package io.quorate.storage.cluster.client;

import io.quorate.internal.v1.NodeStatus;
import io.quorate.proto.config.HostPort;
import io.quorate.runtime.discovery.ProbedAddress;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One round of discovery, as a node sees it. Nodes with another {@code cluster.name} are only
 * described. Immutable.
 *
 * @param problems of the sources
 */
public record DiscoveredNodes(
    String clusterName, List<ProbedAddress> probed, List<String> problems) {
  static final DiscoveredNodes NONE = new DiscoveredNodes("", List.of(), List.of());

  /** A description is sent in the header of a rejection, whose size is limited. */
  private static final int MAX_DESCRIBED = 12;

  /** The nodes that have replied; one that has several addresses appears once for each. */
  public Stream<NodeStatus> nodes() {
    return probed.stream()
        .filter(one -> one.mayBeOf(clusterName))
        .flatMap(one -> one.status().stream());
  }

  /** The addresses at which no node has replied. */
  public Stream<HostPort> silent() {
    return probed.stream().filter(one -> one.status().isEmpty()).map(ProbedAddress::address);
  }

  /**
   * The advertised addresses of the nodes that may belong to a cluster, or to any if its id is
   * empty.
   */
  Stream<HostPort> advertised(String clusterId, Predicate<NodeStatus> which) {
    return nodes()
        .filter(which)
        .filter(node ->
            clusterId.isEmpty()
                || node.getClusterId().isEmpty()
                || node.getClusterId().equals(clusterId))
        .map(NodeStatus::getAddress)
        .filter(address -> !address.isEmpty())
        .distinct()
        .map(HostPort::parse);
  }

  /** Describes the round for an operator. */
  public String describe() {
    String found =
        probed.stream()
            .map(one -> one.address() + " (" + one.state() + ")")
            .sorted()
            .limit(MAX_DESCRIBED)
            .collect(Collectors.joining(", "));
    return "Discovery found "
        + (found.isEmpty() ? "nothing" : found)
        + (probed.size() > MAX_DESCRIBED ? " and more, which --discover lists" : "")
        + problems.stream().map(problem -> "; " + problem).collect(Collectors.joining());
  }
}
