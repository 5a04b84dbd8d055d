package io.quorate.proto.vertx;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.internal.buffer.BufferInternal;

/** Converts between the buffers of Vert.x and those of Netty, without copying their bytes. */
public final class NettyBuffers {
  private NettyBuffers() {}

  public static Buffer wrap(ByteBuf bytes) {
    return BufferInternal.buffer(bytes);
  }

  public static Buffer wrap(byte[] bytes) {
    return wrap(Unpooled.wrappedBuffer(bytes));
  }

  /** The result has indexes of its own. */
  public static ByteBuf unwrap(Buffer bytes) {
    return ((BufferInternal) bytes).getByteBuf();
  }
}
