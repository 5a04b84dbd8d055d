package io.quorate.proto.vertx;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.group.ChannelGroup;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.vertx.core.Future;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServer;
import io.vertx.core.internal.http.HttpClientInternal;
import io.vertx.core.net.impl.ConnectionBase;
import java.lang.reflect.Field;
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
    Object bound = field(field(field(server, "tcpServer"), "actualServer"), "bindFuture");
    return (Channel) ((Future<?>) bound).result();
  }

  /** A live view of a client's channels. Vert.x reports a connection only after its handshake. */
  public static ChannelGroup openedBy(HttpClient client) {
    return (ChannelGroup) field(((HttpClientInternal) client).netClient(), "channelGroup");
  }

  private static Object field(Object owner, String name) {
    try {
      Field field = owner.getClass().getDeclaredField(name);
      field.setAccessible(true);
      return field.get(owner);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError(
          "this version of Vert.x has no field " + name + " in " + owner.getClass().getName(), e);
    }
  }
}
