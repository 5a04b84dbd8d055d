package io.quorate.gateway.server;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListener;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import io.quorate.proto.vertx.NettyChannels;
import io.quorate.runtime.guard.GuardedConnection;
import io.vertx.core.http.HttpConnection;
import java.util.concurrent.TimeUnit;

/**
 * Closes an HTTP/2 connection that resets many streams before its first authenticated request
 * (CVE-2023-44487), or makes the gateway reset them (CVE-2025-55163). Netty's own limit is the same
 * for all connections, so it must allow for the cancellations of signed-in clients. On the
 * connection's event loop only.
 */
final class AnonymousResetLimit extends Http2FrameListenerDecorator {
  static final int MAX_RESETS = 200;
  private static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final GuardedConnection guard;
  private long windowStartNanos = System.nanoTime();
  private int resets;

  private AnonymousResetLimit(Http2FrameListener next, GuardedConnection guard) {
    super(next);
    this.guard = guard;
  }

  /** Installs this from a server's connection handler. Ignores HTTP/1 connections. */
  static void install(HttpConnection connection) {
    Http2ConnectionHandler http2 = NettyChannels.http2(connection);
    if (http2 != null) {
      AnonymousResetLimit limit =
          new AnonymousResetLimit(
              http2.decoder().frameListener(), GuardedConnection.of(connection));
      http2.decoder().frameListener(limit);
      http2
          .connection()
          .addListener(
              new Http2ConnectionAdapter() {
                @Override
                public void onStreamClosed(Http2Stream stream) {
                  if (stream.isResetSent()) {
                    limit.count();
                  }
                }
              });
    }
  }

  @Override
  public void onRstStreamRead(ChannelHandlerContext context, int id, long errorCode)
      throws Http2Exception {
    count();
    super.onRstStreamRead(context, id, errorCode);
  }

  /** Netty's decoder passes all header frames to this overload. */
  @Override
  public void onHeadersRead(
      ChannelHandlerContext context,
      int id,
      Http2Headers headers,
      int dependency,
      short weight,
      boolean isExclusive,
      int padding,
      boolean isLast)
      throws Http2Exception {
    // Vert.x must know all open streams to report the error.
    super.onHeadersRead(context, id, headers, dependency, weight, isExclusive, padding, isLast);
    if (resets > MAX_RESETS && guard.isAnonymous()) {
      throw Http2Exception.connectionError(
          Http2Error.ENHANCE_YOUR_CALM, "too many streams were reset before a sign-in");
    }
  }

  private void count() {
    long nowNanos = System.nanoTime();
    if (nowNanos - windowStartNanos >= WINDOW_NANOS) {
      windowStartNanos = nowNanos;
      resets = 0;
    }
    resets++;
  }
}
