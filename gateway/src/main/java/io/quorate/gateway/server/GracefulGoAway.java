package io.quorate.gateway.server;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.quorate.proto.vertx.NettyChannels;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpConnection;
import java.util.concurrent.TimeUnit;

/**
 * Announces the shutdown of an HTTP/2 connection one round trip before Vert.x begins it (RFC 9113
 * §6.8). Requests that are on the wire would otherwise fail, and etcd's clients don't retry writes.
 */
final class GracefulGoAway extends ChannelInboundHandlerAdapter {
  private static final long ROUND_TRIP_MS = 2_000;

  private final HttpConnection connection;
  private final ChannelHandlerContext http2;

  private GracefulGoAway(HttpConnection connection, ChannelHandlerContext http2) {
    this.connection = connection;
    this.http2 = http2;
  }

  /** Installs this from a server's connection handler. Ignores HTTP/1 connections. */
  static void install(HttpConnection connection) {
    if (NettyChannels.isHttp2(connection)) {
      ChannelHandlerContext http2 = NettyChannels.handlerContext(connection);
      http2.pipeline().addBefore(http2.name(), null, new GracefulGoAway(connection, http2));
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (!NettyChannels.isShutdown(event)) {
      context.fireUserEventTriggered(event);
      return;
    }
    // The frame bypasses the connection's state, since Vert.x closes an idle connection at any
    // GOAWAY.
    var unused =
        ((Http2ConnectionHandler) http2.handler())
            .encoder()
            .frameWriter()
            .writeGoAway(
                http2,
                Integer.MAX_VALUE,
                Http2Error.NO_ERROR.code(),
                Unpooled.EMPTY_BUFFER,
                http2.newPromise());
    // A client may acknowledge the first ping before it has sent the requests that it had queued.
    ping()
        .compose(first -> ping())
        .timeout(ROUND_TRIP_MS, TimeUnit.MILLISECONDS)
        .onComplete(waited -> context.fireUserEventTriggered(event));
  }

  private Future<Buffer> ping() {
    return connection.ping(Buffer.buffer(new byte[Long.BYTES]));
  }
}
