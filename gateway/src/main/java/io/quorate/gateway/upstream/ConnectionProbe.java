package io.quorate.gateway.upstream;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.net.impl.ConnectionBase;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keep-alive pings for an HTTP/2 connection: closes it when nothing arrives for two intervals after
 * a ping. A stopped or partitioned node does not reset its connections, so its callers would wait
 * for the full timeout.
 *
 * <p>An acknowledgement queues behind large responses, so any received bytes count as liveness.
 * Pings are slow behind large requests or on a busy machine, so the timeout grows to several times
 * the recent round-trip time.
 *
 * <p>On the connection's event loop.
 */
public final class ConnectionProbe {
  private static final Logger log = LoggerFactory.getLogger(ConnectionProbe.class);

  private final HttpConnection connection;
  private final long intervalNanos;
  private long askedAtNanos;
  private long arrivedAtNanos;
  private long tickedAtNanos;

  /** Decaying maximum of recent ping round-trip times. */
  private long slowestNanos;

  private boolean waiting;
  private boolean closing;

  ConnectionProbe(HttpConnection connection, int intervalMs) {
    this.connection = connection;
    this.intervalNanos = intervalMs * 1_000_000L;
  }

  /** Starts probing, unless an earlier stream on the connection already did. */
  public static void start(Vertx vertx, HttpConnection connection, int intervalMs) {
    ConnectionProbe probe = new ConnectionProbe(connection, intervalMs);
    if (connection instanceof ConnectionBase base) {
      ChannelPipeline pipeline = base.channelHandlerContext().pipeline();
      if (pipeline.get(Arrivals.class) != null) {
        return;
      }
      pipeline.addFirst(probe.new Arrivals());
    }
    long timer = vertx.setPeriodic(intervalMs, ignored -> probe.tick(System.nanoTime()));
    connection.closeHandler(ignored -> vertx.cancelTimer(timer));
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
      // This event loop was paused: data that the node sent meanwhile may still be unread.
      arrivedAtNanos = nowNanos;
    }
    tickedAtNanos = nowNanos;
    if (!waiting) {
      ping(nowNanos);
    } else if (!closing
        && nowNanos - askedAtNanos >= patienceNanos()
        && nowNanos - arrivedAtNanos >= patienceNanos()) {
      // Close only once: closing is slow when the peer does not respond.
      closing = true;
      log.warn("ping timed out, closing connection node={}", connection.remoteAddress());
      connection.close();
    }
  }

  private long patienceNanos() {
    return Math.min(10 * intervalNanos, Math.max(2 * intervalNanos, 4 * slowestNanos));
  }

  private void ping(long nowNanos) {
    waiting = true;
    askedAtNanos = nowNanos;
    connection
        .ping(Buffer.buffer(8).appendLong(nowNanos))
        .onComplete(
            ignored -> {
              waiting = false;
              // The last arrival is the acknowledgement.
              slowestNanos = Math.max(arrivedAtNanos - askedAtNanos, slowestNanos / 8 * 7);
            },
            failure -> log.debug("ping of {} failed", connection.remoteAddress(), failure));
  }
}
