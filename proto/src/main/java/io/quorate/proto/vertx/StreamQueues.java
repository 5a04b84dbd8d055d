package io.quorate.proto.vertx;

import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.impl.HttpServerRequestImpl;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Frees the write queue that Vert.x allocates for each HTTP/2 stream. It takes 4.7 KB even while it
 * is empty, which is more than the rest of an idle stream.
 */
public final class StreamQueues {
  private static final PrivateField STREAM =
      new PrivateField("io.vertx.core.http.impl.HttpServerRequestImpl", "stream");
  private static final PrivateField OUTBOUND =
      new PrivateField("io.vertx.core.http.impl.http2.DefaultHttp2Stream", "outboundQueue");
  private static final PrivateField PASSING =
      new PrivateField("io.vertx.core.internal.concurrent.OutboundMessageQueue", "mqp");
  private static final PrivateField QUEUE =
      new PrivateField("io.vertx.core.streams.impl.MessagePassingQueue", "queue");

  private StreamQueues() {}

  /**
   * Gives a stream a queue that grows with its content. Call it on the request's event loop, before
   * another thread can write the response. Ignores HTTP/1 requests.
   */
  public static void shrink(HttpServerRequest request) {
    if (!(request instanceof HttpServerRequestImpl) || request.version() != HttpVersion.HTTP_2) {
      return;
    }
    Object passing = PASSING.of(OUTBOUND.of(STREAM.of(request)));
    if (((Queue<?>) QUEUE.of(passing)).isEmpty()) {
      QUEUE.set(passing, new ConcurrentLinkedQueue<>());
    }
  }
}
