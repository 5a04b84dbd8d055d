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
 * Pings an HTTP/2 connection for as long as it lives, and closes it when nothing arrives for two
 * intervals after a ping: a node that was stopped, or that the network swallowed, does not reset
 * its connections, and its callers would wait for the full timeout.
 *
 * <p>An acknowledgement queues behind large responses, so any bytes count; and behind large
 * requests, or on a busy machine, it takes long, so a node has several times what it took lately.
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

  /** The slowest of the recent pings; earlier ones count less and less. */
  private long slowestNanos;

  private boolean waiting;
  private boolean closing;

  ConnectionProbe(HttpConnection connection, int intervalMs) {
    this.connection = connection;
    this.intervalNanos = intervalMs * 1_000_000L;
  }

  /** Begins, unless the connection, which may have had other streams, is probed already. */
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
      // A pause of this event loop: what the node has sent meanwhile may not be read yet.
      arrivedAtNanos = nowNanos;
    }
    tickedAtNanos = nowNanos;
    if (!waiting) {
      ping(nowNanos);
    } else if (!closing
        && nowNanos - askedAtNanos >= patienceNanos()
        && nowNanos - arrivedAtNanos >= patienceNanos()) {
      // Once: closing takes its time when nobody answers.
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
              // It has just arrived.
              slowestNanos = Math.max(arrivedAtNanos - askedAtNanos, slowestNanos / 8 * 7);
            },
            failure -> log.debug("ping of {} failed", connection.remoteAddress(), failure));
  }
}
