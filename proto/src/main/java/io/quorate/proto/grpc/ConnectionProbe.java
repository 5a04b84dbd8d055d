package io.quorate.proto.grpc;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.util.AttributeKey;
import io.quorate.proto.time.AlignedTimer;
import io.quorate.proto.vertx.NettyChannels;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpConnection;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keep-alive pings for an HTTP/2 connection: closes it when nothing arrives for two intervals after
 * a ping. A stopped or partitioned peer does not reset its connections, so their calls would wait
 * for TCP, whose retransmissions back off for minutes.
 *
 * <p>An acknowledgement queues behind large responses, so any received bytes count as liveness.
 * Pings are slow behind large requests or on a busy machine, so the timeout grows to several times
 * the recent round-trip time.
 *
 * <p>On the connection's event loop.
 */
public final class ConnectionProbe {
  private static final Logger log = LoggerFactory.getLogger(ConnectionProbe.class);

  private static final AttributeKey<ConnectionProbe> KEY = AttributeKey.valueOf("quorate.probe");

  private final HttpConnection connection;
  private final Runnable abort;
  private final long intervalNanos;
  private final boolean isPassive;
  private long askedAtNanos;
  private long arrivedAtNanos;
  private long tickedAtNanos;

  /** Decaying maximum of recent ping round-trip times. */
  private long slowestNanos;

  private boolean waiting;
  private boolean closing;

  ConnectionProbe(HttpConnection connection, int intervalMs, boolean isPassive, Runnable abort) {
    this.isPassive = isPassive;
    this.abort = abort;
    this.connection = connection;
    this.intervalNanos = intervalMs * 1_000_000L;
  }

  /** Starts probing, unless the connection is already probed or uses HTTP/1. */
  public static void start(HttpConnection connection, int intervalMs) {
    start(connection, intervalMs, false);
  }

  /**
   * As {@link #start}, for a server whose clients ping: it pings only after half an interval of
   * silence.
   */
  public static void startPassive(HttpConnection connection, int intervalMs) {
    start(connection, intervalMs, true);
  }

  private static void start(HttpConnection connection, int intervalMs, boolean isPassive) {
    if (NettyChannels.isHttp2(connection) && !isProbed(NettyChannels.of(connection))) {
      Channel channel = NettyChannels.of(connection);
      ConnectionProbe probe =
          new ConnectionProbe(connection, intervalMs, isPassive, () -> abort(channel));
      channel.attr(KEY).set(probe);
      channel.pipeline().addFirst(probe.new Arrivals());
      AlignedTimer ticks =
          AlignedTimer.start(
              channel.eventLoop(),
              AlignedTimer.delayMs(intervalMs),
              intervalMs,
              () -> probe.tick(System.nanoTime()));
      var _ = channel.closeFuture().addListener(closed -> ticks.cancel());
    }
  }

  static boolean isProbed(Channel channel) {
    return channel.hasAttr(KEY);
  }

  /**
   * Resets a connection. After an orderly close, the kernel would still deliver the requests in its
   * buffer when the peer is back, long after their callers have given up.
   */
  public static void abort(Channel channel) {
    if (channel.isOpen()) {
      channel.config().setOption(ChannelOption.SO_LINGER, 0);
      // The handlers of HTTP/2 and TLS would first wait for their writes.
      var _ = channel.pipeline().firstContext().close();
    }
  }

  private final class Arrivals extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      arrived(System.nanoTime());
      context.fireChannelRead(message);
    }
  }

  void arrived(long nowNanos) {
    arrivedAtNanos = nowNanos;
  }

  void tick(long nowNanos) {
    if (nowNanos - tickedAtNanos >= 2 * intervalNanos) {
      // This event loop was paused: data that the peer sent meanwhile may still be unread.
      arrivedAtNanos = nowNanos;
    }
    tickedAtNanos = nowNanos;
    if (!waiting) {
      if (!isPassive || nowNanos - arrivedAtNanos >= intervalNanos / 2) {
        ping(nowNanos);
      }
    } else if (!closing
        && nowNanos - askedAtNanos >= patienceNanos()
        && nowNanos - arrivedAtNanos >= patienceNanos()) {

      closing = true;
      log.warn("ping timed out, closing connection peer={}", connection.remoteAddress());
      abort.run();
    }
  }

  /** A little less than a whole number of intervals, or the jitter of the ticks would add one. */
  private long patienceNanos() {
    return Math.min(10 * intervalNanos, Math.max(2 * intervalNanos, 4 * slowestNanos))
        - intervalNanos / 10;
  }

  private void ping(long nowNanos) {
    waiting = true;
    askedAtNanos = nowNanos;
    connection
        .ping(Buffer.buffer(8).appendLong(nowNanos))
        .onComplete(
            _ -> {
              waiting = false;
              // The last arrival is the acknowledgement.
              slowestNanos = Math.max(arrivedAtNanos - askedAtNanos, slowestNanos / 8 * 7);
            },
            failure -> log.debug("ping of {} failed", connection.remoteAddress(), failure));
  }
}
