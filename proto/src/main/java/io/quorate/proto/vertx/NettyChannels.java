package io.quorate.proto.vertx;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.group.ChannelGroup;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.vertx.core.Future;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.impl.tcp.TcpHttpClientTransport;
import io.vertx.core.internal.CloseableResource;
import io.vertx.core.internal.http.HttpClientInternal;
import io.vertx.core.net.impl.ConnectionBase;
import io.vertx.core.net.impl.tcp.NetClientImpl;
import io.vertx.core.net.impl.tcp.NetServerImpl;
import org.jspecify.annotations.Nullable;

/** The channels and handlers of Netty below the connections, servers and clients of Vert.x. */
public final class NettyChannels {
  private NettyChannels() {}

  public static Channel of(HttpConnection connection) {
    return ((ConnectionBase) connection).channel();
  }

  /** The place of Vert.x's own handler in a connection's pipeline. */
  public static ChannelHandlerContext handlerContext(HttpConnection connection) {
    return ((ConnectionBase) connection).channelHandlerContext();
  }

  /** Returns null unless the connection uses HTTP/2. */
  public static @Nullable Http2ConnectionHandler http2(HttpConnection connection) {
    return connection instanceof ConnectionBase base
            && base.channelHandlerContext().handler() instanceof Http2ConnectionHandler handler
        ? handler
        : null;
  }

  public static boolean isHttp2(HttpConnection connection) {
    return http2(connection) != null;
  }

  /**
   * The channel that accepts a bound server's connections. Vert.x reports a connection only after
   * its TLS handshake, or else after its first request head.
   */
  public static Channel listening(HttpServer server) {
    Object http =
        PrivateField.read("io.vertx.core.http.impl.CleanableHttpServer", "server", server);
    Object tcp = PrivateField.read("io.vertx.core.http.impl.tcp.TcpHttpServer", "tcpServer", http);
    String net = NetServerImpl.class.getName();
    Object shared = ((CloseableResource<?>) PrivateField.read(net, "resource", tcp)).get();
    return (Channel)
        ((Future<?>) PrivateField.read(net + "$TcpServer", "bindFuture", shared)).result();
  }

  /** A live view of a client's channels. Vert.x reports a connection only after its handshake. */
  public static ChannelGroup openedBy(HttpClient client) {
    var transport = (TcpHttpClientTransport) ((HttpClientInternal) client).tcpTransport();
    return ((NetClientImpl) transport.client()).channelGroup;
  }
}
