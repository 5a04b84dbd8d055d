package io.quorate.runtime.grpc;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.quorate.proto.vertx.NettyChannels;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpConnection;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Keepalive of a server's HTTP/2 connections: pings those with open streams, so that neither an
 * idle timeout nor a proxy closes a stream on which both sides are silent. A connection without
 * streams is left to the idle timeout unless it is wanted, and one that acknowledges no pings is
 * closed.
 *
 * <p>Runs on the connection's event loop.
 */
public final class ConnectionKeepAlive {
  private static final Buffer PING = Buffer.buffer(new byte[Long.BYTES]);

  /**
   * Unacknowledged pings before the connection is closed, which takes one idle timeout in total.
   */
  private static final int MAX_UNACKNOWLEDGED = 3;

  private final HttpConnection connection;
  private final Http2ConnectionHandler http2;
  private final BooleanSupplier isWanted;
  private int unacknowledged;

  private ConnectionKeepAlive(
      HttpConnection connection, Http2ConnectionHandler http2, BooleanSupplier isWanted) {
    this.isWanted = isWanted;
    this.connection = connection;
    this.http2 = http2;
  }

  /**
   * Installs the keepalive from a server's connection handler. Ignores HTTP/1 connections.
   *
   * @param isWanted whether the connection stays open without streams
   */
  public static void install(
      HttpConnection connection, long idleTimeoutMs, BooleanSupplier isWanted) {
    Http2ConnectionHandler http2 = NettyChannels.http2(connection);
    if (http2 != null) {
      ChannelHandlerContext context = NettyChannels.handlerContext(connection);
      ConnectionKeepAlive keepAlive = new ConnectionKeepAlive(connection, http2, isWanted);
      long intervalMs = Math.max(1, idleTimeoutMs / (MAX_UNACKNOWLEDGED + 1));
      var pings =
          context
              .executor()
              .scheduleWithFixedDelay(
                  keepAlive::ping, intervalMs, intervalMs, TimeUnit.MILLISECONDS);
      var _ = context.channel().closeFuture().addListener(closed -> pings.cancel(false));
    }
  }

  private void ping() {
    if (http2.connection().numActiveStreams() == 0 && !isWanted.getAsBoolean()) {
      unacknowledged = 0;
    } else if (unacknowledged >= MAX_UNACKNOWLEDGED) {
      connection.close();
    } else {
      unacknowledged++;
      connection.ping(PING).onSuccess(acknowledged -> unacknowledged = 0);
    }
  }
}
