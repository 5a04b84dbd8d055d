package io.quorate.storage.node;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.RaftHello;
import io.quorate.model.catalog.CatalogAge;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.Memberships;
import io.quorate.proto.grpc.NodeConnections;
import io.quorate.proto.grpc.ProbedClient;
import io.quorate.proto.tls.LiveCredentials;
import io.quorate.runtime.admission.MachineList;
import io.quorate.runtime.admission.PeerAdmission;
import io.quorate.runtime.link.LinkMonitor;
import io.quorate.runtime.link.RelayingClient;
import io.quorate.runtime.metrics.ProcessMeters;
import io.quorate.storage.cluster.client.NodeAddresses;
import io.quorate.storage.cluster.client.NodeDiscovery;
import io.quorate.storage.cluster.client.PeerCalls;
import io.quorate.storage.cluster.client.PeerClient;
import io.quorate.storage.cluster.health.StatusLongPolls;
import io.quorate.storage.data.raft.transport.RaftTransport;
import io.quorate.storage.data.raft.transport.RaftTransportOptions;
import io.quorate.storage.platform.config.NodeAccess;
import io.quorate.storage.platform.identity.ClusterKey;
import io.quorate.storage.platform.identity.MessageFile;
import io.quorate.storage.platform.identity.NodeIdentity;
import io.quorate.storage.platform.identity.PeerIdentities;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import java.util.HashSet;
import java.util.Set;

/** Wires the connections to other nodes: the Raft transport and the clients of their services. */
final class NetworkWiring {
  private static final int LINK_PING_INTERVAL_MS = 1_000;

  final PeerAdmission machines;
  final NodeDiscovery discovery;
  final NodeAddresses addresses;
  final LinkMonitor links;
  final PeerIdentities peers;
  final StatusLongPolls longPolls = new StatusLongPolls();

  /** For all small calls, since each connection costs its pings. */
  final PeerCalls calls;

  private final ProcessWiring process;

  NetworkWiring(ProcessWiring process) {
    this.process = process;
    this.machines = followMachines(process);
    this.discovery =
        new NodeDiscovery(
            process.vertx,
            process.config.cluster().name(),
            process.config.sources(),
            client(newDirectClient())::status,
            () ->
                process.feed.current().isEmpty()
                    || !process.feed.age().isWithin(CatalogAge.PROMISED_MS));
    this.addresses =
        new NodeAddresses(process.config, process.feed, process.directory::identity, discovery);
    this.peers =
        new PeerIdentities(process.directory.identity(), Set.copyOf(process.config.initialNodes()));
    this.links =
        new LinkMonitor(
            process.vertx,
            clientOptions(),
            LINK_PING_INTERVAL_MS,
            process.config.cluster().secret().reveal(),
            addresses::othersInCatalog,
            machines::guard);
    this.calls = new PeerCalls(process.vertx, newClient(), addresses::of);
    process.everySecond("ending long polls of the status", 1, longPolls::tick);
    ProcessMeters.bindLinks(process.registry, links);
  }

  private static PeerAdmission followMachines(ProcessWiring process) {
    // With the saved list, a node rejects a removed machine before it has a catalog.
    MessageFile<CatalogView> file =
        new MessageFile<>(
            process.directory.path().resolve("machines"),
            CatalogView.getDefaultInstance(),
            CatalogView.parser());
    PeerAdmission machines =
        new PeerAdmission(
            new MachineList(file.read()), process.config.cluster().admitsUnknownMachines());
    var _ = process.feed.subscribe(machines::follow);
    process.saveEverySecond(
        "saving the list of machines", () -> file.saveIfChanged(() -> machines.list().content()));
    return machines;
  }

  /** The client of a command that runs beside a node, with that node's credentials. */
  static PeerClient commandClient(Vertx vertx, NodeAccess node) {
    HttpClientOptions http = RaftTransportOptions.httpClientOptions();
    node.tls().ifPresent(tls -> LiveCredentials.open(vertx, tls).client(http));
    return new PeerClient(vertx, http, node.secret().reveal());
  }

  HttpClient newDirectClient() {
    return machines.guard(
        new ProbedClient(process.vertx, clientOptions(), NodeConnections.PING_INTERVAL_MS));
  }

  PeerClient newClient() {
    return client(new RelayingClient(newDirectClient(), links));
  }

  private PeerClient client(HttpClient http) {
    return new PeerClient(
        process.vertx,
        http,
        process.config.cluster().secret().reveal(),
        process::clusterId,
        "node " + process.nodeId);
  }

  /**
   * Closes the streams of removed nodes. A node with a replica of {@code meta} keeps a stream to
   * each other node, so that as leader it can tell a node that has moved from a copy of one.
   */
  void followCatalog(RaftTransport transport) {
    CatalogView view = process.feed.current().orElse(null);
    if (view == null) {
      return;
    }
    Set<String> others = new HashSet<>(Memberships.nodeIds(view));
    if (!others.remove(process.nodeId)) {
      others.clear();
    }
    transport.retain(others);
    if (process.directory.identity().replicas().containsKey(CatalogKeys.GROUP)) {
      others.forEach(transport::connect);
    }
  }

  RaftTransportOptions transportOptions() {
    return new RaftTransportOptions(
        process.vertx,
        () -> hello(process.directory.identity()),
        new ClusterKey(process.config.cluster().secret().reveal()),
        peers::refusal,
        addresses::of,
        clientOptions(),
        machines::guard);
  }

  private RaftHello hello(NodeIdentity identity) {
    return RaftHello.newBuilder()
        .setClusterName(identity.clusterName())
        .setClusterId(identity.clusterId())
        .setNodeId(identity.nodeId())
        .setNodeIncarnation(identity.incarnation())
        .setProcessId(process.processId)
        .setAddress(process.config.node().advertise().toString())
        .build();
  }

  private HttpClientOptions clientOptions() {
    HttpClientOptions options = RaftTransportOptions.httpClientOptions();
    process.tls.ifPresent(credentials -> credentials.client(options));
    return options;
  }
}
