package io.quorate.gateway.upstream;

import io.quorate.proto.grpc.NodeConnections;
import io.quorate.proto.tls.LiveCredentials;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.grpc.client.GrpcClient;
import io.vertx.grpc.client.GrpcClientOptions;
import java.util.Optional;

/**
 * How to reach storage nodes.
 *
 * @param clusterKey the credential of the cluster's own processes, sent with every call
 * @param tls the gateway's client certificate, which nodes require, and the CA of the nodes
 * @param connectTimeoutMs after which a node that accepts no connection counts as down
 * @param pingIntervalMs how often each connection is probed; a ping without a response for two
 *     intervals closes it and fails its calls in flight
 */
public record UpstreamOptions(
    String clusterKey, Optional<LiveCredentials> tls, int connectTimeoutMs, int pingIntervalMs) {

  /** The metadata key of the cluster's credential. */
  public static final String CLUSTER_KEY_HEADER = "quorate-cluster-key";

  /** Fits a large message into one frame: several frames are joined in a growing buffer. */
  private static final int MAX_HTTP_FRAME_BYTES = 2 << 20;

  public HttpClientOptions toHttpClientOptions() {
    HttpClientOptions options = NodeConnections.options(connectTimeoutMs);
    options.setHttp2KeepAliveTimeout(0);
    options.getInitialSettings().setMaxFrameSize(MAX_HTTP_FRAME_BYTES);
    tls.ifPresent(credentials -> credentials.client(options));
    return options;
  }

  /** A client for streams to storage nodes. */
  public GrpcClient grpcClient(Vertx vertx, long maxMessageBytes) {
    return GrpcClient.builder(vertx)
        .with(new GrpcClientOptions().setMaxMessageSize(maxMessageBytes))
        .with(toHttpClientOptions())
        .build();
  }

  public UpstreamOptions withTls(Optional<LiveCredentials> credentials) {
    return new UpstreamOptions(clusterKey, credentials, connectTimeoutMs, pingIntervalMs);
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
