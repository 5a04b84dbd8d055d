package io.quorate.gateway.watch;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.quorate.proto.vertx.NettyBuffers;
import io.vertx.core.buffer.Buffer;
import java.nio.ByteBuffer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Encoded bytes that go to one client or to many. Sockets copy what is on the heap, each for
 * itself, which for a thousand clients costs more than sending. So from the second client on the
 * bytes are in direct memory, which the garbage collector frees. On one event loop only.
 */
final class SharedBuffer {
  private static final Logger log = LoggerFactory.getLogger(SharedBuffer.class);

  private @Nullable Buffer onHeap;
  private @Nullable Buffer forSockets;

  /** Returns the bytes, encoding them on first use. */
  Buffer get(Supplier<Buffer> encoder) {
    Buffer shared = forSockets;
    if (shared != null) {
      return shared;
    }
    Buffer first = onHeap;
    if (first == null) {
      Buffer made = encoder.get();
      onHeap = made;
      return made;
    }
    Buffer copy = first;
    try {
      copy = NettyBuffers.wrap(direct(first));
    } catch (OutOfMemoryError e) {
      // Direct memory has its own limit; fall back to the slower heap buffer.
      log.warn("direct memory exhausted, using the heap bytes={}", first.length());
    }
    forSockets = copy;
    return copy;
  }

  private static ByteBuf direct(Buffer bytes) {
    ByteBuffer memory = ByteBuffer.allocateDirect(bytes.length());
    memory.put(NettyBuffers.unwrap(bytes).nioBuffer()).flip();
    return Unpooled.wrappedBuffer(memory);
  }
}
