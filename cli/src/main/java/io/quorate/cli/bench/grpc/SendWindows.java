package io.quorate.cli.bench.grpc;

import static io.netty.handler.codec.http2.Http2CodecUtil.DEFAULT_MAX_FRAME_SIZE;
import static io.netty.handler.codec.http2.Http2CodecUtil.DEFAULT_WINDOW_SIZE;

import io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;

/**
 * HTTP/2 flow control (RFC 9113, 5.2): the send windows, and the requests that backpressure holds
 * back. The link's capacity bounds that queue. Runs on one event loop.
 */
final class SendWindows {

  private final ArrayDeque<StreamCall> waiting = new ArrayDeque<>();
  private long connection = DEFAULT_WINDOW_SIZE;
  private long initial = DEFAULT_WINDOW_SIZE;

  long initial() {
    return initial;
  }

  /** Reserves the windows for a request, if it can be sent now as a single frame. */
  boolean takesWhole(StreamCall exchange, int bytes) {
    if (bytes > DEFAULT_MAX_FRAME_SIZE || bytes > connection || bytes > exchange.sendWindow) {
      return false;
    }
    connection -= bytes;
    exchange.sendWindow -= bytes;
    return true;
  }

  /** Sends as much as the windows allow, and queues the rest. */
  void send(StreamCall exchange, ByteBuf out) {
    if (!sendNow(exchange, out)) {
      waiting.add(exchange);
    }
  }

  private boolean sendNow(StreamCall exchange, ByteBuf out) {
    ByteBuf rest = exchange.unsent;
    while (rest != null) {
      long most = Math.min(DEFAULT_MAX_FRAME_SIZE, Math.min(connection, exchange.sendWindow));
      int length = (int) Math.min(most, rest.readableBytes());
      if (length <= 0) {
        return false;
      }
      boolean last = length == rest.readableBytes();
      Http2Frames.data(exchange.streamId, rest, length, last, out);
      connection -= length;
      exchange.sendWindow -= length;
      if (last) {
        exchange.releaseUnsent();
        rest = null;
      }
    }
    return true;
  }

  void connectionGrew(int bytes, ByteBuf out) {
    connection += bytes;
    sendWaiting(out);
  }

  void streamGrew(StreamCall exchange, int bytes, ByteBuf out) {
    exchange.sendWindow += bytes;
    sendWaiting(out);
  }

  /** Applies a new initial window size, also to the open streams. */
  void initialIs(long bytes, Iterable<StreamCall> exchanges, ByteBuf out) {
    for (StreamCall exchange : exchanges) {
      exchange.sendWindow += bytes - initial;
    }
    initial = bytes;
    sendWaiting(out);
  }

  private void sendWaiting(ByteBuf out) {
    // A call that has ended meanwhile has no unsent data, and is removed too.
    waiting.removeIf(exchange -> connection > 0 && sendNow(exchange, out));
  }
}
