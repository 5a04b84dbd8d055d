package io.quorate.storage.node;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.NodeRecord;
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
import io.quorate.storage.raft.transport.RaftTransport;
import io.quorate.storage.raft.transport.RaftTransportOptions;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.net.SocketAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Addresses and connection options of other nodes. Addresses come from the catalog once it is
 * known, and until then from the configuration and from the catalog of the previous run.
 * Thread-safe.
 *
 * @param processId tells this process from another one with the same data directory
 */
record Network(
    NodeConfig config,
    String processId,
    CatalogFeed feed,
    Supplier<NodeIdentity> identity,
    Optional<LiveCredentials> tls,
    ServiceRecords services) {

  /**
   * A node's candidate addresses, from the catalog and the configuration: either may be stale if
   * nodes moved while the catalog had no leader.
   */
  List<SocketAddress> addresses(String nodeId) {
    if (nodeId.equals(config.node().id())) {
      // The catalog of a copied cluster still has the original's address.
      return List.of(config.node().advertise().socketAddress());
    }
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

  /** Whether a catalog has listed this node, and no recovery of the catalog has undone that. */
  boolean hasJoined() {
    NodeIdentity self = identity.get();
    return self.peers().containsKey(self.nodeId())
        && feed.current().filter(self::isForgottenBy).isEmpty();
  }

  /**
   * Closes the streams of removed nodes. A node with a replica of {@code meta} keeps a stream to
   * each other node, so that as leader it can tell a node that has moved from a copy of one.
   */
  void followCatalog(RaftTransport transport) {
    CatalogView view = feed.current().orElse(null);
    if (view == null) {
      return;
    }
    Set<String> others =
        view.getNodesList().stream()
            .map(NodeRecord::getNodeId)
            .collect(Collectors.toCollection(HashSet::new));
    if (!others.remove(config.node().id())) {
      others.clear();
    }
    transport.retain(others);
    if (identity.get().replicas().containsKey(CatalogKeys.GROUP)) {
      others.forEach(transport::connect);
    }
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

  private RaftHello self(NodeIdentity identity) {
    return RaftHello.newBuilder()
        .setClusterName(identity.clusterName())
        .setClusterId(identity.clusterId())
        .setNodeId(identity.nodeId())
        .setNodeIncarnation(identity.incarnation())
        .setProcessId(processId)
        .setAddress(config.node().advertise().toString())
        .build();
  }

  /** For connections to other nodes. */
  HttpClientOptions clientOptions() {
    HttpClientOptions options = RaftTransportOptions.httpClientOptions();
    tls.ifPresent(credentials -> credentials.client(options));
    return options;
  }
}
