package io.quorate.gateway.server;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.concurrent.ScheduledFuture;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.net.impl.ConnectionBase;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Header timeout of HTTP/1 connections: closes one whose next request head is not complete within
 * two checks. A client that sends a byte of a header now and then is never idle, and could hold all
 * connections of a gateway. (Bodies have their own deadline, and on HTTP/2 a head is one frame.)
 *
 * <p>Where HTTP/2 is possible without TLS, Vert.x has no connection before its first request: only
 * the idle timeout bounds the head of that one.
 *
 * <p>Two handlers surround the decoder: one notes incoming bytes, the other decoded messages. They
 * cost a request a few field writes and no clock read. Runs on the connection's event loop.
 */
final class HeaderTimeout extends ChannelInboundHandlerAdapter {
  private static final Logger log = LoggerFactory.getLogger(HeaderTimeout.class);

  /** Interval between checks, which gives a request head 10 to 20 seconds. */
  static final int LOOK_MS = 10_000;

  /**
   * The handler that is in the pipeline while a plaintext connection may still upgrade to HTTP/2.
   */
  private static final String UPGRADE = "h2c";

  private final int lookMs;

  /** Whether a request head is incomplete: part of it has arrived, or the connection is new. */
  private boolean isInFlight;

  private boolean wasInFlight;
  private boolean isInBody;
  private @Nullable ScheduledFuture<?> looks;

  private HeaderTimeout(int lookMs, boolean isAfterHead) {
    this.lookMs = lookMs;
    this.isInFlight = !isAfterHead;
    this.isInBody = isAfterHead;
  }

  /** Installs the timeout; called from the server's connection handler. */
  static void watch(HttpConnection connection, int lookMs) {
    if (connection instanceof ConnectionBase base) {
      ChannelHandlerContext decoder =
          base.channelHandlerContext().pipeline().context(HttpRequestDecoder.class);
      if (decoder != null) {
        HeaderTimeout heads = new HeaderTimeout(lookMs, decoder.pipeline().get(UPGRADE) != null);
        decoder.pipeline().addBefore(decoder.name(), null, heads);
        decoder.pipeline().addAfter(decoder.name(), null, heads.new Decoded());
      }
    }
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    looks =
        context
            .executor()
            .scheduleWithFixedDelay(() -> look(context), lookMs, lookMs, TimeUnit.MILLISECONDS);
  }

  /** Stops the checks. Netty also calls this when the channel closes. */
  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    if (looks != null) {
      looks.cancel(false);
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object bytes) {
    isInFlight |= !isInBody;
    context.fireChannelRead(bytes);
  }

  private void look(ChannelHandlerContext context) {
    if (context.pipeline().get(HttpRequestDecoder.class) == null) {
      // Upgraded to HTTP/2, where this timeout does not apply.
      context.pipeline().remove(Decoded.class);
      context.pipeline().remove(this);
    } else if (isInFlight && wasInFlight) {
      log.debug("header timeout, closing connection client={}", context.channel().remoteAddress());
      var unused = context.close();
    }
    wasInFlight = isInFlight;
  }

  private final class Decoded extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext context, Object part) {
      if (part instanceof HttpRequest) {
        isInFlight = false;
        wasInFlight = false;
        isInBody = true;
      }
      if (part instanceof LastHttpContent) {
        isInBody = false;
      }
      context.fireChannelRead(part);
    }
  }
}
