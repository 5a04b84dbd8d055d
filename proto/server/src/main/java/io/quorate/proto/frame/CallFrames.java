package io.quorate.proto.frame;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import io.quorate.proto.bytes.MalformedException;
import io.quorate.proto.vertx.NettyBuffers;
import io.vertx.core.buffer.Buffer;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Multiplexes calls on one gRPC stream; replies arrive in any order. Each stream message is a batch
 * of the frames that were pending when it was sent:
 *
 * <pre>
 *   frame = length:u32  kind:u8  call:u64  payload      (big endian; length counts what follows it)
 * </pre>
 *
 * <p>Each stream defines its own kinds and payloads: {@code Raft/Exchange} those of raft.proto,
 * {@code Data/Exchange} those of {@link DataFrame}.
 */
public final class CallFrames {
  private static final int LENGTH_BYTES = 4;

  /** The size of length, kind and call id, which precede the payload. */
  public static final int HEADER_BYTES = LENGTH_BYTES + 1 + 8;

  private CallFrames() {}

  /**
   * Receives the frames of a batch.
   *
   * @param <X> the exception that it may throw, which aborts the batch
   */
  public interface Sink<X extends Exception> {
    /**
     * Receives a frame. The payload is a slice of {@code bytes}: it may be kept, but not modified.
     */
    void frame(int kind, long call, byte[] bytes, int offset, int length) throws X;
  }

  /** Allocates a frame and writes its header. The caller fills in {@code length} payload bytes. */
  public static byte[] withRoomFor(int length, int kind, long call) {
    return ByteBuffer.allocate(HEADER_BYTES + length)
        .putInt(HEADER_BYTES - LENGTH_BYTES + length)
        .put((byte) kind)
        .putLong(call)
        .array();
  }

  /** The written bytes as a message, without a copy. The writer must not be used again. */
  public static Buffer message(ByteWriter written) {
    return message(written.array(), 0, written.size());
  }

  /** A slice of an array as a message, without a copy. It keeps the whole array on the heap. */
  public static Buffer message(byte[] bytes, int offset, int length) {
    return NettyBuffers.wrap(Unpooled.wrappedBuffer(bytes, offset, length));
  }

  /** Reads a message in place. */
  public static ByteReader reader(Buffer message) {
    ByteBuf buffer = onHeap(message);
    return new ByteReader(
        buffer.array(), buffer.arrayOffset() + buffer.readerIndex(), message.length());
  }

  private static ByteBuf onHeap(Buffer message) {
    ByteBuf buffer = NettyBuffers.unwrap(message);
    return buffer.hasArray() ? buffer : Unpooled.wrappedBuffer(message.getBytes());
  }

  /** One gRPC message of several frames, without copying them. */
  public static Buffer batch(List<byte[]> frames) {
    return NettyBuffers.wrap(Unpooled.wrappedBuffer(frames.toArray(new byte[0][])));
  }

  /**
   * Passes the frames of a batch to a sink, in order, without copying their payloads.
   *
   * @throws MalformedException at the first malformed frame
   */
  public static <X extends Exception> void read(Buffer batch, Sink<X> sink) throws X {
    ByteBuf buffer = onHeap(batch);
    byte[] bytes = buffer.array();
    int at = buffer.arrayOffset() + buffer.readerIndex();
    int end = at + batch.length();
    ByteBuffer in = ByteBuffer.wrap(bytes);
    while (at < end) {
      if (end - at < HEADER_BYTES) {
        throw new MalformedException("a frame's header is cut off");
      }
      int length = in.getInt(at);
      if (length < HEADER_BYTES - LENGTH_BYTES || length > end - at - LENGTH_BYTES) {
        throw new MalformedException(
            "a frame claims " + length + " bytes of " + (end - at - LENGTH_BYTES));
      }
      int kind = bytes[at + 4] & 0xff;
      sink.frame(
          kind, in.getLong(at + 5), bytes, at + HEADER_BYTES, length - HEADER_BYTES + LENGTH_BYTES);
      at += LENGTH_BYTES + length;
    }
  }
}
