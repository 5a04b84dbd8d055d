package io.quorate.proto.vertx;

import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.impl.Http2ServerRequest;
import java.lang.reflect.Field;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Frees the write queue that Vert.x allocates for each HTTP/2 stream. It takes 4.7 KB even while it
 * is empty, which is more than the rest of an idle stream.
 */
public final class StreamQueues {
  private static final Field STREAM = field("http.impl.Http2ServerRequest", "stream");
  private static final Field OUTBOUND = field("http.impl.VertxHttp2Stream", "outboundQueue");
  private static final Field PASSING = field("internal.concurrent.OutboundMessageQueue", "mqp");
  private static final Field QUEUE = field("streams.impl.MessagePassingQueue", "queue");

  private StreamQueues() {}

  /**
   * Gives a stream a queue that grows with its content. Call it on the request's event loop, before
   * another thread can write the response. Ignores HTTP/1 requests.
   */
  public static void shrink(HttpServerRequest request) {
    if (!(request instanceof Http2ServerRequest)) {
      return;
    }
    try {
      Object passing = PASSING.get(OUTBOUND.get(STREAM.get(request)));
      if (((Queue<?>) QUEUE.get(passing)).isEmpty()) {
        QUEUE.set(passing, new ConcurrentLinkedQueue<>());
      }
    } catch (IllegalAccessException e) {
      throw new LinkageError("the write queue of a stream can't be replaced", e);
    }
  }

  private static Field field(String type, String name) {
    try {
      Field field = Class.forName("io.vertx.core." + type).getDeclaredField(name);
      field.setAccessible(true);
      return field;
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("this version of Vert.x has no field " + name + " in " + type, e);
    }
  }
}
