package io.quorate.gateway.server;

import io.netty.channel.epoll.EpollSocketChannel;
import io.quorate.proto.vertx.NettyChannels;
import io.vertx.core.http.HttpConnection;

/**
 * Bounds the unsent bytes in the kernel's send buffer of a connection (TCP_NOTSENT_LOWAT): else it
 * would hold megabytes for each client that does not read, outside of our own limits. Bytes in
 * flight do not count, so fast clients lose nothing.
 */
final class SendBufferLimit {
  private static final long MOST_BYTES = 128 << 10;

  private SendBufferLimit() {}

  /**
   * Sets the limit, from the server's connection handler, which is also called for connections that
   * closed before their first request head was complete. Only Linux's epoll transport supports it.
   */
  static void bound(HttpConnection connection) {
    if (NettyChannels.of(connection) instanceof EpollSocketChannel channel && channel.isOpen()) {
      channel.config().setTcpNotSentLowAt(MOST_BYTES);
    }
  }
}
