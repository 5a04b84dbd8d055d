package io.quorate.runtime.guard;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets an HTTP/2 stream close while its response's headers are still queued, as they are after "100
 * Continue" for a peer that does not read. Vert.x queues them without a promise, and throws a
 * NullPointerException when it discards them. That is the last step of its clean-up, so nothing is
 * left undone.
 *
 * <p>It wraps Vert.x's listener, which handles only these three events. On the connection's event
 * loop.
 */
final class DroppedHeaders extends Http2ConnectionAdapter {
  private static final Logger log = LoggerFactory.getLogger(DroppedHeaders.class);

  private final Http2Connection.Listener vertx;

  DroppedHeaders(Http2Connection.Listener vertx) {
    this.vertx = vertx;
  }

  static void install(Http2ConnectionHandler http2) {
    if (http2 instanceof Http2Connection.Listener vertx) {
      http2.connection().removeListener(vertx);
      http2.connection().addListener(new DroppedHeaders(vertx));
    }
  }

  @Override
  public void onStreamClosed(Http2Stream stream) {
    try {
      vertx.onStreamClosed(stream);
    } catch (NullPointerException e) {
      // HotSpot omits the stack trace of an exception that compiled code throws often.
      StackTraceElement[] frames = e.getStackTrace();
      if (frames.length > 0 && !cancelsWrite(frames[0])) {
        throw e;
      }
      log.debug("stream closed before its headers were sent stream={}", stream.id());
    }
  }

  private static boolean cancelsWrite(StackTraceElement frame) {
    return frame.getClassName().contains(".DefaultHttp2Stream$")
        && frame.getMethodName().equals("cancel");
  }

  @Override
  public void onGoAwaySent(int lastStreamId, long errorCode, ByteBuf debugData) {
    vertx.onGoAwaySent(lastStreamId, errorCode, debugData);
  }

  @Override
  public void onGoAwayReceived(int lastStreamId, long errorCode, ByteBuf debugData) {
    vertx.onGoAwayReceived(lastStreamId, errorCode, debugData);
  }
}
