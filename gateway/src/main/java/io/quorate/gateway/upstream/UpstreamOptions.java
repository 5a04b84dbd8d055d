package io.quorate.gateway.upstream;

import io.quorate.proto.tls.LiveCredentials;
import io.vertx.core.Vertx;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpVersion;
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

  private static final int STREAM_WINDOW_BYTES = 4 << 20;
  private static final int CONNECTION_WINDOW_BYTES = 16 << 20;

  /** Fits a large message into one frame: several frames are joined in a growing buffer. */
  private static final int MAX_HTTP_FRAME_BYTES = 2 << 20;

  public HttpClientOptions toHttpClientOptions() {
    HttpClientOptions options =
        new HttpClientOptions()
            .setProtocolVersion(HttpVersion.HTTP_2)
            .setHttp2ClearTextUpgrade(false)
            .setConnectTimeout(connectTimeoutMs)
            .setTcpNoDelay(true)
            .setHttp2KeepAliveTimeout(0)
            .setHttp2ConnectionWindowSize(CONNECTION_WINDOW_BYTES)
            .setInitialSettings(
                new Http2Settings()
                    .setInitialWindowSize(STREAM_WINDOW_BYTES)
                    .setMaxFrameSize(MAX_HTTP_FRAME_BYTES)
                    .setPushEnabled(false));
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
