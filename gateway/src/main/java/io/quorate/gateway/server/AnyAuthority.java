package io.quorate.gateway.server;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListener;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.quorate.proto.vertx.NettyChannels;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.net.HostAndPort;

/**
 * Drops an {@code :authority} that is no host and port, for which Vert.x would reset the stream.
 * Some clients of etcd send their list of endpoints there.
 */
final class AnyAuthority extends Http2FrameListenerDecorator {
  private AnyAuthority(Http2FrameListener next) {
    super(next);
  }

  /** Installs this from a server's connection handler. Ignores HTTP/1 connections. */
  static void install(HttpConnection connection) {
    Http2ConnectionHandler http2 = NettyChannels.http2(connection);
    if (http2 != null) {
      http2.decoder().frameListener(new AnyAuthority(http2.decoder().frameListener()));
    }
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
    CharSequence authority = headers.authority();
    if (authority != null && !isHostAndPort(authority.toString())) {
      headers.remove(Http2Headers.PseudoHeaderName.AUTHORITY.value());
    }
    super.onHeadersRead(context, id, headers, dependency, weight, isExclusive, padding, isLast);
  }

  private static boolean isHostAndPort(String text) {
    // Vert.x's parser indexes a table by character, and reads past a percent sign.
    return text.chars().allMatch(c -> c < 128 && c != '%')
        && HostAndPort.parseAuthority(text, -1) != null;
  }
}
