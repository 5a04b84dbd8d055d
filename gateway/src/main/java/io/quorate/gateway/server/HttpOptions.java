package io.quorate.gateway.server;

import io.quorate.proto.config.HostPort;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpServerOptions;
import java.util.concurrent.TimeUnit;

/** Options of the HTTP servers, with the limits that Vert.x enforces before any route runs. */
final class HttpOptions {
  /** Fits both bounds of a scan, percent-encoded at three characters a byte, and a page token. */
  static final int MAX_REQUEST_LINE_BYTES = 40 << 10;

  static final int MAX_HEADER_BYTES = 16 << 10;

  /** As much as one read from a socket returns. The default cuts a large body into 8 KiB pieces. */
  private static final int MAX_CHUNK_BYTES = 64 << 10;

  private static final int MAX_CONCURRENT_STREAMS = 256;

  /** In effect none: the memory of open requests is bounded for each tenant instead. */
  private static final int MAX_ETCD_STREAMS = 1 << 20;

  /** In 30 seconds. Each cancelled call and each expired deadline of a client resets a stream. */
  private static final int MAX_RESETS = 20_000;

  private static final int STREAM_WINDOW_BYTES = 1 << 20;
  private static final int CONNECTION_WINDOW_BYTES = 8 << 20;

  private HttpOptions() {}

  /** etcd's clients use one connection for all their calls. */
  static HttpServerOptions etcd(HostPort address, GatewayConfig config) {
    HttpServerOptions options = edge(address, config);
    options
        .getInitialSettings()
        .setMaxConcurrentStreams(MAX_ETCD_STREAMS)
        .setMaxHeaderListSize(MAX_HEADER_BYTES);
    return options;
  }

  static HttpServerOptions edge(HostPort address, GatewayConfig config) {
    return listening(address, config)
        .setMaxInitialLineLength(MAX_REQUEST_LINE_BYTES)
        .setMaxHeaderSize(MAX_HEADER_BYTES)
        .setMaxChunkSize(MAX_CHUNK_BYTES)
        .setTcpNoDelay(true)
        .setTcpKeepAlive(true)
        .setHandle100ContinueAutomatically(false)
        // WebSockets are not used, and their compression handler would inspect every message.
        .setPerFrameWebSocketCompressionSupported(false)
        .setPerMessageWebSocketCompressionSupported(false)
        .setHttp2RstFloodMaxRstFramePerWindow(MAX_RESETS)
        .setHttp2ConnectionWindowSize(CONNECTION_WINDOW_BYTES)
        .setInitialSettings(
            new Http2Settings()
                .setMaxConcurrentStreams(MAX_CONCURRENT_STREAMS)
                .setInitialWindowSize(STREAM_WINDOW_BYTES)
                .setMaxHeaderListSize(MAX_REQUEST_LINE_BYTES + MAX_HEADER_BYTES));
  }

  static HttpServerOptions listening(HostPort address, GatewayConfig config) {
    return new HttpServerOptions()
        .setHost(address.host())
        .setPort(address.port())
        .setIdleTimeout(config.limits().idleTimeoutMs())
        .setIdleTimeoutUnit(TimeUnit.MILLISECONDS);
  }
}
