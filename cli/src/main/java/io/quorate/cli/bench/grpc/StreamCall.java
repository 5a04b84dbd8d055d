package io.quorate.cli.bench.grpc;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.ReferenceCountUtil;
import io.quorate.cli.bench.load.CallSlot;
import org.jspecify.annotations.Nullable;

/** The state of one call on its HTTP/2 stream. Used on one event loop. */
final class StreamCall {
  final CallSlot call;
  final int streamId;

  /** The stream's remaining flow-control window, in bytes. */
  long sendWindow;

  /** The part of the request that flow control still holds back. */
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
