package io.quorate.gateway.upstream;

import io.quorate.model.catalog.ClusterIds;
import io.quorate.proto.config.HostPort;
import io.quorate.proto.grpc.NodeConnections;
import io.quorate.proto.grpc.ProbedClient;
import io.quorate.proto.tls.LiveCredentials;
import io.quorate.proto.vertx.VertxGrpc;
import io.quorate.runtime.admission.MachineList;
import io.quorate.runtime.admission.PeerAdmission;
import io.quorate.runtime.link.LinkMonitor;
import io.quorate.runtime.link.RelayingClient;
import io.quorate.runtime.link.Relays;
import io.vertx.core.MultiMap;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.grpc.client.GrpcClient;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * How to reach storage nodes.
 *
 * @param clusterKey the credential of the cluster's own processes, sent with every call
 * @param tls the gateway's client certificate, which nodes require, and the CA of the nodes
 * @param connectTimeoutMs after which a node that accepts no connection counts as down
 * @param pingIntervalMs how often each connection is probed; a ping without a response for two
 *     intervals closes it and fails its calls in flight
 * @param relays for the nodes that this gateway can't reach directly
 * @param cluster stated with every call; all options that are derived from these share it
 * @param machines checks the nodes; it is shared likewise
 */
public record UpstreamOptions(
    String clusterKey,
    Optional<LiveCredentials> tls,
    int connectTimeoutMs,
    int pingIntervalMs,
    Relays relays,
    ClusterBinding cluster,
    PeerAdmission machines) {

  /** The metadata key of the cluster's credential. */
  private static final String CLUSTER_KEY_HEADER = "quorate-cluster-key";

  /** Fits a large message into one frame: several frames are joined in a growing buffer. */
  private static final int MAX_HTTP_FRAME_BYTES = 2 << 20;

  public UpstreamOptions(
      String clusterKey, Optional<LiveCredentials> tls, int connectTimeoutMs, int pingIntervalMs) {
    this(clusterKey, tls, connectTimeoutMs, pingIntervalMs, false);
  }

  public UpstreamOptions(
      String clusterKey,
      Optional<LiveCredentials> tls,
      int connectTimeoutMs,
      int pingIntervalMs,
      boolean admitsUnknownMachines) {
    this(
        clusterKey,
        tls,
        connectTimeoutMs,
        pingIntervalMs,
        Relays.NONE,
        new ClusterBinding(),
        new PeerAdmission(MachineList.EMPTY, admitsUnknownMachines));
  }

  /** Adds the headers by which a node admits a call of this gateway. */
  public void identify(MultiMap headers) {
    headers.set(CLUSTER_KEY_HEADER, clusterKey).set(ClusterIds.HEADER, cluster.stated());
  }

  public HttpClientOptions toHttpClientOptions() {
    HttpClientOptions options = NodeConnections.options(connectTimeoutMs);
    options.setHttp2KeepAliveTimeout(0);
    options.getInitialSettings().setMaxFrameSize(MAX_HTTP_FRAME_BYTES);
    tls.ifPresent(credentials -> credentials.client(options));
    return options;
  }

  /** A client for streams to storage nodes. */
  public GrpcClient grpcClient(Vertx vertx, long maxMessageBytes) {
    // Only this constructor takes both options and an HTTP client.
    return VertxGrpc.client(vertx, maxMessageBytes, httpClient(vertx));
  }

  HttpClient httpClient(Vertx vertx) {
    return new RelayingClient(
        machines.guard(new ProbedClient(vertx, toHttpClientOptions(), pingIntervalMs)), relays);
  }

  /** A monitor of the links to these nodes, which are given by their ids. */
  public LinkMonitor linkMonitor(Vertx vertx, Supplier<Map<String, HostPort>> nodes) {
    return new LinkMonitor(
        vertx, toHttpClientOptions(), pingIntervalMs, clusterKey, nodes, machines::guard);
  }

  public UpstreamOptions withRelays(Relays others) {
    return new UpstreamOptions(
        clusterKey, tls, connectTimeoutMs, pingIntervalMs, others, cluster, machines);
  }

  public UpstreamOptions withTls(Optional<LiveCredentials> credentials) {
    return new UpstreamOptions(
        clusterKey, credentials, connectTimeoutMs, pingIntervalMs, relays, cluster, machines);
  }

  @Override
  public String toString() {
    return "UpstreamOptions[clusterKey=***, connectTimeoutMs="
        + connectTimeoutMs
        + ", pingIntervalMs="
        + pingIntervalMs
        + "]";
  }
}
