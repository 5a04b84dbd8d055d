package io.quorate.runtime.grpc;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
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
public final class GracefulGoAway {
  private static final long ROUND_TRIP_MS = 2_000;

  private GracefulGoAway() {}

  /** Completes when the shutdown can begin; at once for an HTTP/1 connection. */
  public static Future<?> announce(HttpConnection connection) {
    Http2ConnectionHandler http2 = NettyChannels.http2(connection);
    if (http2 == null || !NettyChannels.of(connection).isOpen()) {
      return Future.succeededFuture();
    }
    ChannelHandlerContext context = NettyChannels.handlerContext(connection);
    // The frame bypasses the connection's state, since Vert.x closes an idle connection at any
    // GOAWAY.
    var _ =
        http2
            .encoder()
            .frameWriter()
            .writeGoAway(
                context,
                Integer.MAX_VALUE,
                Http2Error.NO_ERROR.code(),
                Unpooled.EMPTY_BUFFER,
                context.newPromise());
    // A client may acknowledge the first ping before it has sent the requests that it had queued.
    return ping(connection)
        .compose(first -> ping(connection))
        .timeout(ROUND_TRIP_MS, TimeUnit.MILLISECONDS)
        .otherwiseEmpty();
  }

  private static Future<Buffer> ping(HttpConnection connection) {
    return connection.ping(Buffer.buffer(new byte[Long.BYTES]));
  }
}
