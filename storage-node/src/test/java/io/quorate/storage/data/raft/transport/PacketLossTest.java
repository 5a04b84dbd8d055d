package io.quorate.storage.data.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollSocketChannel;
import io.quorate.storage.data.raft.transport.PacketLoss.Counters;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PacketLossTest {
  private static final int TIMEOUT_MICROS = 200_000;

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "an idle link,                        0, 0, 0,   0, false",
    "a tenth is lost,                    20, 2, 0,   0, true",
    "a hundredth is lost,               200, 2, 0,   0, false",
    "a paused peer gets duplicates,       6, 3, 3,   0, false",
    "a duplicate is reported later,       6, 0, 1,   0, false",
    "losses beside duplicates,            9, 3, 2,   0, true",
    "only inbound packets are lost,       6, 1, 1,   2, true",
    "one gap in a large inbound transfer, 50, 0, 0, 300, false"
  })
  void onlyRealLossesCount(
      String name, int sent, int retransmitted, int duplicates, int outOfOrder, boolean isLossy) {
    int from = Integer.MAX_VALUE - 1;
    Counters earlier = new Counters(TIMEOUT_MICROS, from, from, from, from);
    Counters now =
        new Counters(
            TIMEOUT_MICROS,
            from + sent,
            from + retransmitted,
            from + duplicates,
            from + outOfOrder);

    assertThat(now.isLossySince(earlier)).as(name).isEqualTo(isLossy);
  }

  @Test
  void theCountersAreThoseOfTheKernel() throws Exception {
    assumeTrue(Epoll.isAvailable(), "this machine has no epoll");
    EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Channel channel =
          new Bootstrap()
              .group(loop)
              .channel(EpollSocketChannel.class)
              .handler(new ChannelInboundHandlerAdapter())
              .connect(server.getLocalSocketAddress())
              .sync()
              .channel();
      try (Socket peer = server.accept()) {
        for (int i = 0; i < 5; i++) {
          channel.writeAndFlush(Unpooled.wrappedBuffer(new byte[1])).sync();
          assertThat(peer.getInputStream().read()).isZero();
        }

        Counters counters = Objects.requireNonNull(new PacketLoss(channel).counters());
        assertThat(counters.sent() - counters.retransmitted()).isEqualTo(5);
        assertThat(counters.timeoutMicros()).isBetween(1_000, 120_000_000);
      }
      channel.close().sync();
      assertThat(new PacketLoss(channel).takeDelayMs()).isZero();
    } finally {
      loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).sync();
    }
  }
}
