package io.quorate.storage.cluster.client;

import io.quorate.internal.v1.NodeRecord;
import io.quorate.internal.v1.NodeStatus;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.Memberships;
import io.quorate.proto.config.HostPort;
import io.quorate.storage.cluster.catalog.CatalogFeed;
import io.quorate.storage.platform.config.NodeConfig;
import io.quorate.storage.platform.identity.NodeIdentity;
import io.vertx.core.net.SocketAddress;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the addresses of other nodes. They come from the catalog once it is known, and until then
 * from the configuration, from discovery and from the catalog of the previous run. Thread-safe.
 */
public record NodeAddresses(
    NodeConfig config, CatalogFeed feed, Supplier<NodeIdentity> identity, NodeDiscovery discovery) {
  /** Stands in the catalog for a founder that was never discovered, until that node reports. */
  private static final HostPort UNKNOWN = new HostPort("0.0.0.0", 0);

  /**
   * A node's candidate addresses, from the catalog and the configuration: either may be stale if
   * nodes moved while the catalog had no leader.
   */
  public List<SocketAddress> of(String nodeId) {
    if (nodeId.equals(config.node().id())) {
      // The catalog of a copied cluster still has the original's address.
      return List.of(config.node().advertise().socketAddress());
    }
    Stream<HostPort> recorded =
        feed.current().stream()
            .flatMap(view -> view.getNodesList().stream())
            .filter(node -> node.getNodeId().equals(nodeId))
            .map(node -> HostPort.parse(node.getAddress()));
    Stream<HostPort> configured = configured(nodeId);
    // Last, since a copied data directory has the original's addresses.
    Stream<HostPort> remembered =
        Stream.ofNullable(identity.get().addresses().get(nodeId))
            .filter(any -> !mayBeDiscoveredCopy())
            .map(HostPort::parse);
    return Stream.of(recorded, configured, remembered)
        .flatMap(addresses -> addresses)
        .distinct()
        .map(HostPort::socketAddress)
        .toList();
  }

  /** Until discovery has an answer, a copy would have only the original's addresses to try. */
  private boolean mayBeDiscoveredCopy() {
    String former = identity.get().addresses().get(config.node().id());
    return config.founders().isPresent()
        && former != null
        && !former.equals(config.node().advertise().toString());
  }

  /** The address with which the first catalog records an initial node. */
  public HostPort initial(String nodeId) {
    return configured(nodeId)
        .findFirst()
        .orElse(nodeId.equals(config.node().id()) ? config.node().advertise() : UNKNOWN);
  }

  private Stream<HostPort> configured(String nodeId) {
    return Stream.concat(
        Stream.ofNullable(config.peers().get(nodeId)),
        discovered(node -> node.getNodeId().equals(nodeId)));
  }

  private Stream<HostPort> discovered(Predicate<NodeStatus> which) {
    return discovery.current().advertised(identity.get().clusterId(), which);
  }

  /** Addresses of the other replicas of {@code meta}; of all other nodes if none is known. */
  public List<SocketAddress> catalogNodes() {
    List<SocketAddress> members =
        feed.current().stream()
            .flatMap(view -> Memberships.group(view, CatalogKeys.GROUP).stream())
            .flatMap(group -> group.getReplicasList().stream())
            .filter(nodeId -> !nodeId.equals(config.node().id()))
            .flatMap(nodeId -> of(nodeId).stream())
            .toList();
    return members.isEmpty() ? otherNodes() : members;
  }

  /** The addresses that the catalog has for the other nodes, by node id. */
  public Map<String, HostPort> othersInCatalog() {
    return feed.current().stream()
        .flatMap(view -> view.getNodesList().stream())
        .filter(node -> !node.getNodeId().equals(config.node().id()))
        .collect(
            Collectors.toMap(NodeRecord::getNodeId, node -> HostPort.parse(node.getAddress())));
  }

  /** The ids of the cluster's nodes, including this one, with the members of {@code meta} first. */
  public List<String> allNodeIds() {
    Set<String> nodeIds = new LinkedHashSet<>();
    feed.current()
        .ifPresentOrElse(
            view -> {
              Memberships.group(view, CatalogKeys.GROUP)
                  .ifPresent(meta -> nodeIds.addAll(meta.getReplicasList()));
              nodeIds.addAll(Memberships.nodeIds(view));
            },
            () -> nodeIds.addAll(identity.get().addresses().keySet()));
    nodeIds.add(config.node().id());
    return List.copyOf(nodeIds);
  }

  public List<SocketAddress> otherNodes() {
    Set<String> nodeIds = new TreeSet<>(config.peers().keySet());
    nodeIds.addAll(identity.get().addresses().keySet());
    feed.current().ifPresent(view -> view.getNodesList().forEach(n -> nodeIds.add(n.getNodeId())));
    nodeIds.remove(config.node().id());
    Stream<SocketAddress> members =
        discovered(node ->
                !node.getClusterId().isEmpty() && !node.getNodeId().equals(config.node().id()))
            .map(HostPort::socketAddress);
    List<SocketAddress> known =
        Stream.concat(nodeIds.stream().flatMap(nodeId -> of(nodeId).stream()), members)
            .distinct()
            .toList();
    return known.isEmpty() && config.join().isPresent() ? joinAddresses() : known;
  }

  /** Where a join is tried while no member is known, so that its failures say what is wrong. */
  private List<SocketAddress> joinAddresses() {
    Stream<HostPort> addresses =
        config.discovers()
            ? discovery.current().silent()
            : config.sources().stream().flatMap(source -> source.fixed().stream());
    return addresses.map(HostPort::socketAddress).toList();
  }
}
