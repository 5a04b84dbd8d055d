package io.quorate.storage.node;

import io.quorate.internal.v1.RaftHello;
import io.quorate.proto.catalog.CatalogKeys;
import io.quorate.proto.config.HostPort;
import io.quorate.proto.rpc.ServiceRecords;
import io.quorate.proto.tls.LiveCredentials;
import io.quorate.storage.catalog.CatalogFeed;
import io.quorate.storage.config.NodeConfig;
import io.quorate.storage.identity.ClusterKey;
import io.quorate.storage.identity.NodeIdentity;
import io.quorate.storage.identity.PeerIdentities;
import io.quorate.storage.raft.transport.RaftTransportOptions;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.net.SocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Addresses and connection options of other nodes. Addresses come from the catalog once it is
 * known, and until then from the configuration and from the catalog of the previous run.
 * Thread-safe.
 */
record Network(
    NodeConfig config,
    CatalogFeed feed,
    Supplier<NodeIdentity> identity,
    Optional<LiveCredentials> tls,
    ServiceRecords services) {

  /**
   * A node's candidate addresses, from the catalog and the configuration: either may be stale if
   * nodes moved while the catalog had no leader.
   */
  List<SocketAddress> addresses(String nodeId) {
    Stream<HostPort> recorded =
        feed.current().stream()
            .flatMap(view -> view.getNodesList().stream())
            .filter(node -> node.getNodeId().equals(nodeId))
            .map(node -> HostPort.parse(node.getAddress()));
    Stream<HostPort> configured = Stream.ofNullable(config.peers().get(nodeId));
    // Last, since a copied data directory has the original's addresses.
    Stream<HostPort> remembered =
        Stream.ofNullable(identity.get().addresses().get(nodeId)).map(HostPort::parse);
    return Stream.of(recorded, configured, remembered)
        .flatMap(addresses -> addresses)
        .distinct()
        .map(HostPort::socketAddress)
        .toList();
  }

  /** Addresses of the other replicas of {@code meta}; of all other nodes if none is known. */
  List<SocketAddress> catalogNodes() {
    List<SocketAddress> members =
        feed.current().stream()
            .flatMap(view -> view.getGroupsList().stream())
            .filter(group -> group.getGroupId().equals(CatalogKeys.GROUP))
            .flatMap(group -> group.getReplicasList().stream())
            .filter(nodeId -> !nodeId.equals(config.node().id()))
            .flatMap(nodeId -> addresses(nodeId).stream())
            .toList();
    return members.isEmpty() ? otherNodes() : members;
  }

  List<SocketAddress> otherNodes() {
    Set<String> nodeIds = new TreeSet<>(config.peers().keySet());
    nodeIds.addAll(identity.get().addresses().keySet());
    feed.current().ifPresent(view -> view.getNodesList().forEach(n -> nodeIds.add(n.getNodeId())));
    nodeIds.remove(config.node().id());
    List<SocketAddress> known =
        nodeIds.stream().flatMap(nodeId -> addresses(nodeId).stream()).toList();
    return known.isEmpty()
        ? config.join().stream()
            .flatMap(join -> services.resolve(join.addresses()).stream())
            .map(HostPort::socketAddress)
            .toList()
        : known;
  }

  RaftTransportOptions transportOptions(Vertx vertx, PeerIdentities peers) {
    return new RaftTransportOptions(
        vertx,
        () -> self(identity.get()),
        new ClusterKey(config.cluster().secret().reveal()),
        peers::refusal,
        this::addresses,
        clientOptions());
  }

  private static RaftHello self(NodeIdentity identity) {
    return RaftHello.newBuilder()
        .setClusterName(identity.clusterName())
        .setClusterId(identity.clusterId())
        .setNodeId(identity.nodeId())
        .setNodeIncarnation(identity.incarnation())
        .build();
  }

  /** For connections to other nodes. */
  HttpClientOptions clientOptions() {
    HttpClientOptions options = RaftTransportOptions.httpClientOptions();
    tls.ifPresent(credentials -> credentials.client(options));
    return options;
  }
}
