package io.quorate.cli.bench.grpc;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.ReferenceCountUtil;
import io.quorate.cli.bench.load.CallSlot;
import org.jspecify.annotations.Nullable;

/** One call on its stream. For one event loop. */
final class StreamCall {
  final CallSlot call;
  final int streamId;

  /** How many bytes of its request the server takes. */
  long sendWindow;

  /** What of the request had no room in a window yet. */
  @Nullable ByteBuf unsent;

  long messageBytes;
  @Nullable Http2Headers trailers;

  StreamCall(CallSlot call, int streamId, long sendWindow) {
    this.call = call;
    this.streamId = streamId;
    this.sendWindow = sendWindow;
  }

  void releaseUnsent() {
    ReferenceCountUtil.release(unsent);
    unsent = null;
  }
}
