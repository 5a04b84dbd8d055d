package io.quorate.proto.frame;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.MalformedException;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.internal.buffer.BufferInternal;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Many calls on one gRPC stream, whose answers come in any order. A message of the stream is a
 * batch of frames, whatever waited when it left:
 *
 * <pre>
 *   frame = length:u32  kind:u8  call:u64  payload      (big endian; length counts what follows it)
 * </pre>
 *
 * <p>Kinds and payloads are the stream's own: {@code Raft/Exchange} has those of raft.proto, {@code
 * Data/Exchange} those of {@link DataFrame}.
 */
public final class CallFrames {
  private static final int LENGTH_BYTES = 4;

  /** Bytes of length, kind and call; the payload comes behind them. */
  public static final int HEADER_BYTES = LENGTH_BYTES + 1 + 8;

  private CallFrames() {}

  /**
   * Takes the frames of a batch.
   *
   * @param <X> what it may throw, which ends the batch
   */
  public interface Sink<X extends Exception> {
    /** The payload is a part of {@code bytes}, which may be kept but not changed. */
    void frame(int kind, long call, byte[] bytes, int offset, int length) throws X;
  }

  /** A frame whose payload of {@code length} bytes is yet to be put behind its header. */
  public static byte[] withRoomFor(int length, int kind, long call) {
    return ByteBuffer.allocate(HEADER_BYTES + length)
        .putInt(HEADER_BYTES - LENGTH_BYTES + length)
        .put((byte) kind)
        .putLong(call)
        .array();
  }

  /** Reads a message in place. */
  public static ByteReader reader(Buffer message) {
    ByteBuf buffer = onHeap(message);
    return new ByteReader(
        buffer.array(), buffer.arrayOffset() + buffer.readerIndex(), message.length());
  }

  private static ByteBuf onHeap(Buffer message) {
    ByteBuf buffer = ((BufferInternal) message).getByteBuf();
    return buffer.hasArray() ? buffer : Unpooled.wrappedBuffer(message.getBytes());
  }

  /** One gRPC message of several frames, without copying them. */
  public static Buffer batch(List<byte[]> frames) {
    return BufferInternal.buffer(Unpooled.wrappedBuffer(frames.toArray(new byte[0][])));
  }

  /**
   * Gives the frames of a batch to a sink, in order, without copying their payloads.
   *
   * @throws MalformedException at the first frame that is none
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
