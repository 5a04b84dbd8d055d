package io.quorate.proto.grpc;

import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpVersion;

/** The HTTP/2 connections on which gateways and direct clients call storage nodes. */
public final class NodeConnections {
  /**
   * For nodes and direct clients, which then close a connection after 3 to 4.5 seconds of silence.
   */
  public static final int PING_INTERVAL_MS = 1_500;

  private static final int STREAM_WINDOW_BYTES = 4 << 20;
  private static final int CONNECTION_WINDOW_BYTES = 16 << 20;

  private NodeConnections() {}

  /** Returns new client options without TLS, which the caller may add. */
  public static HttpClientOptions options(int connectTimeoutMs) {
    return new HttpClientOptions()
        .setProtocolVersion(HttpVersion.HTTP_2)
        .setHttp2ClearTextUpgrade(false)
        .setConnectTimeout(connectTimeoutMs)
        .setTcpNoDelay(true)
        .setHttp2ConnectionWindowSize(CONNECTION_WINDOW_BYTES)
        .setInitialSettings(
            new Http2Settings().setInitialWindowSize(STREAM_WINDOW_BYTES).setPushEnabled(false));
  }
}
