package io.quorate.storage.data.raft.transport;

import io.quorate.internal.v1.RaftHello;
import io.quorate.proto.grpc.NodeConnections;
import io.quorate.proto.grpc.ProbedClient;
import io.quorate.proto.vertx.VertxGrpc;
import io.quorate.storage.platform.identity.ClusterKey;
import io.vertx.core.Vertx;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.net.SocketAddress;
import io.vertx.grpc.client.GrpcClient;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The transport's configuration and dependencies.
 *
 * @param self this node's hello; fetched at each handshake, since the cluster id is only known
 *     after bootstrap
 * @param verifier returns why a peer is rejected, for streams in both directions; the reason is
 *     sent to the peer. Called on event loops: must not block
 * @param addressBook a node's addresses, the likeliest first; empty when none is known (yet)
 * @param http options for streams to peers, such as TLS; see {@link #httpClientOptions}
 * @param guard keeps the streams away from nodes that are not admitted
 */
public record RaftTransportOptions(
    Vertx vertx,
    Supplier<RaftHello> self,
    ClusterKey clusterKey,
    Function<RaftHello, Optional<String>> verifier,
    Function<String, List<SocketAddress>> addressBook,
    HttpClientOptions http,
    UnaryOperator<HttpClient> guard) {

  /** The largest gRPC message that both sides accept. */
  public static final int MAX_MESSAGE_BYTES = 16 << 20;

  private static final int STREAM_WINDOW_BYTES = 4 << 20;
  private static final int CONNECTION_WINDOW_BYTES = 8 << 20;

  /** Lets a large message arrive in one frame: several are joined in a growing buffer. */
  private static final int MAX_HTTP_FRAME_BYTES = 2 << 20;

  /** Returns client options without TLS, which the caller may add. */
  public static HttpClientOptions httpClientOptions() {
    return new HttpClientOptions()
        .setProtocolVersion(HttpVersion.HTTP_2)
        .setHttp2ClearTextUpgrade(false)
        .setTcpNoDelay(true)
        .setConnectTimeout(1_000)
        .setInitialSettings(settings(new Http2Settings()))
        .setHttp2ConnectionWindowSize(CONNECTION_WINDOW_BYTES);
  }

  /** Applies the settings that peer streams need to the node's server options. */
  public static HttpServerOptions tuneServer(HttpServerOptions server) {
    server.getInitialSettings().setMaxConcurrentStreams(100_000);
    settings(server.getInitialSettings());
    return server.setTcpNoDelay(true).setHttp2ConnectionWindowSize(CONNECTION_WINDOW_BYTES);
  }

  private static Http2Settings settings(Http2Settings settings) {
    return settings.setInitialWindowSize(STREAM_WINDOW_BYTES).setMaxFrameSize(MAX_HTTP_FRAME_BYTES);
  }

  /** Returns why the sender of this hello is rejected, or null if it is accepted. */
  @Nullable String refusal(RaftHello hello) {
    if (hello.getFrameFormat() != RaftFrames.FORMAT) {
      return "frames of format "
          + hello.getFrameFormat()
          + " are not known to this version, which has format "
          + RaftFrames.FORMAT;
    }
    return verifier.apply(hello).orElse(null);
  }

  /** The first message of each stream, in both directions. */
  RaftHello.Builder hello() {
    return self.get().toBuilder().setFrameFormat(RaftFrames.FORMAT);
  }

  GrpcClient newClient() {
    // Only this constructor takes both options and an HTTP client.
    return VertxGrpc.client(
        vertx,
        MAX_MESSAGE_BYTES,
        guard.apply(new ProbedClient(vertx, http, NodeConnections.PING_INTERVAL_MS)));
  }
}
