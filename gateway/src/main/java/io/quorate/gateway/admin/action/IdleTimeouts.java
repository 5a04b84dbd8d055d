package io.quorate.gateway.admin.action;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.timeout.IdleStateHandler;
import io.quorate.proto.vertx.NettyChannels;
import io.vertx.core.Future;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import java.util.concurrent.TimeUnit;

/**
 * Keeps an HTTP/1 connection open while its client waits for a long action, such as the
 * verification of a backup. HTTP/2 has pings for that. Runs on the connection's event loop.
 */
final class IdleTimeouts {
  private IdleTimeouts() {}

  /** Suspends the idle timeout until an action ends, which must have a deadline of its own. */
  static <R> Future<R> suspendDuring(Future<R> action, HttpServerRequest request) {
    if (action.isComplete() || request.version() == HttpVersion.HTTP_2) {
      return action;
    }
    ChannelHandlerContext context = NettyChannels.handlerContext(request.connection());
    IdleStateHandler idle = context.pipeline().get(IdleStateHandler.class);
    if (idle == null) {
      return action;
    }
    long intervalMs = idle.getAllIdleTimeInMillis() / 4;
    var resets =
        context
            .executor()
            .scheduleWithFixedDelay(
                idle::resetWriteTimeout, intervalMs, intervalMs, TimeUnit.MILLISECONDS);
    return action.onComplete(ended -> resets.cancel(false));
  }
}
