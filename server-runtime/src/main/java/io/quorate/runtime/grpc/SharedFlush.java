package io.quorate.runtime.grpc;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.flush.FlushConsolidationHandler;
import io.quorate.proto.vertx.NettyChannels;
import io.vertx.core.http.HttpConnection;

/**
 * Coalesces the flushes of all calls on one HTTP/2 connection into one system call.
 *
 * <p>Vert.x flushes each frame of a response separately, unless it is written during a read of its
 * own connection. Ours are written while an upstream reply is read, so the headers, message and
 * trailers of a call would each cost a system call: more than half of the gateway's cost of a small
 * gRPC get.
 */
public final class SharedFlush {
  /** This many deferred flushes force an immediate one, which bounds memory and latency. */
  private static final int MOST_PUT_OFF = 256;

  private SharedFlush() {}

  /** Installs this from a server's connection handler. Ignores HTTP/1, which does not multiplex. */
  public static void install(HttpConnection connection) {
    if (NettyChannels.isHttp2(connection)) {
      // Between the HTTP/2 handler and TLS, so that TLS also writes larger records.
      ChannelHandlerContext http2 = NettyChannels.handlerContext(connection);
      http2
          .pipeline()
          .addBefore(http2.name(), null, new FlushConsolidationHandler(MOST_PUT_OFF, true));
    }
  }
}
