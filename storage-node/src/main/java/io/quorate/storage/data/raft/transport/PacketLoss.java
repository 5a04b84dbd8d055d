package io.quorate.storage.data.raft.transport;

import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.unix.RawUnixChannelOption;
import io.quorate.proto.vertx.NettyChannels;
import io.vertx.core.http.HttpConnection;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects a connection that loses packets, by the kernel's count of retransmissions. Round trips
 * would not do, because they also grow with the load of either process. It finds nothing without
 * Linux's epoll transport. For one thread.
 */
final class PacketLoss {
  private static final Logger LOG = LoggerFactory.getLogger(PacketLoss.class);

  /** A connection is lossy if it loses one segment in so many. */
  private static final int LOSSY_PARTS = 10;

  /** Netty's own class for this option lacks the later fields. */
  private static final RawUnixChannelOption TCP_INFO =
      new RawUnixChannelOption("TCP_INFO", /* level= */ 6, /* optname= */ 11, /* length= */ 228);

  private final Channel channel;
  private @Nullable Counters before;

  /**
   * Fields of Linux's {@code struct tcp_info}. Those that an old kernel lacks are 0. A counter may
   * overflow, which its differences survive.
   *
   * @param duplicates the retransmitted segments that the peer already had
   * @param outOfOrder the segments that have arrived after a gap
   */
  record Counters(int timeoutMicros, int sent, int retransmitted, int duplicates, int outOfOrder) {

    /**
     * A busy or paused process replies late, so its kernel delays the acknowledgement, and ours
     * sends the last segment again. Such duplicates are no loss. One lost segment can put any
     * number of later ones out of order.
     */
    boolean isLossySince(Counters earlier) {
      int lostOutbound = retransmitted - earlier.retransmitted - (duplicates - earlier.duplicates);
      long lost = Math.max(0, lostOutbound) + (outOfOrder == earlier.outOfOrder ? 0L : 1L);
      return lost > 0 && LOSSY_PARTS * lost >= sent - earlier.sent;
    }
  }

  PacketLoss(Channel channel) {
    this.channel = channel;
  }

  static PacketLoss of(HttpConnection connection) {
    return new PacketLoss(NettyChannels.of(connection));
  }

  /** The retransmission timeout if many packets were lost since the last call, and else 0. */
  long takeDelayMs() {
    Counters earlier = before;
    Counters now = counters();
    before = now;
    return now != null && earlier != null && now.isLossySince(earlier)
        ? TimeUnit.MICROSECONDS.toMillis(now.timeoutMicros)
        : 0;
  }

  @Nullable Counters counters() {
    if (!(channel instanceof EpollSocketChannel) || !channel.isOpen()) {
      return null;
    }
    try {
      ByteBuffer info = channel.config().getOption(TCP_INFO).order(ByteOrder.nativeOrder());
      return new Counters(
          /* timeoutMicros= */ info.getInt(8),
          /* sent= */ info.getInt(156),
          /* retransmitted= */ info.getInt(100),
          /* duplicates= */ info.getInt(216),
          /* outOfOrder= */ info.getInt(224));
    } catch (ChannelException e) {
      LOG.debug("a connection has closed while it was measured", e);
      return null;
    }
  }
}
