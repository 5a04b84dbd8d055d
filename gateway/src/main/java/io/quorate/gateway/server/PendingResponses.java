package io.quorate.gateway.server;

import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.timeout.IdleStateEvent;
import io.quorate.proto.vertx.NettyChannels;
import io.vertx.core.http.HttpConnection;

/**
 * Suspends the idle timeout of an HTTP/1 connection while its client waits for a response: a
 * snapshot may take minutes. A client that sends half a request still times out. HTTP/2 connections
 * are pinged instead.
 */
final class PendingResponses extends ChannelDuplexHandler {
  private int pending;

  private PendingResponses() {}

  static void install(HttpConnection connection) {
    ChannelHandlerContext context = NettyChannels.handlerContext(connection);
    if (context.pipeline().get(HttpRequestDecoder.class) != null) {
      context.pipeline().addBefore(context.name(), null, new PendingResponses());
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (message instanceof LastHttpContent) {
      pending++;
    }
    context.fireChannelRead(message);
  }

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    var _ = context.write(message, promise);
    if (message instanceof HttpResponse response) {
      if (response.status().equals(HttpResponseStatus.SWITCHING_PROTOCOLS)) {
        context.pipeline().remove(this);
      } else if (response.status().codeClass() != HttpStatusClass.INFORMATIONAL) {
        pending--;
      }
    }
  }

  /** Vert.x closes a connection at a malformed body without flushing the error response. */
  @Override
  public void close(ChannelHandlerContext context, ChannelPromise promise) {
    var _ = context.flush().close(promise);
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    // Negative: a response was sent before its request was fully read.
    if (pending <= 0 || !(event instanceof IdleStateEvent)) {
      context.fireUserEventTriggered(event);
    }
  }
}
