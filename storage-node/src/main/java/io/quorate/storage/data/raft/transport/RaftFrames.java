package io.quorate.storage.data.raft.transport;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Message;
import io.quorate.proto.bytes.MalformedException;
import io.quorate.proto.frame.CallFrames;
import io.quorate.proto.key.XxHash64;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * Codec for the frames of the Raft stream, as raft.proto describes them.
 *
 * <p>A message is serialized once, after its header, on the sending thread; decoding parses the
 * received array without copying byte strings. Each frame has its own checksum, because over the
 * years TCP's misses some corruption on busy networks.
 */
final class RaftFrames {
  /** Sent in each hello, so that nodes with different frame formats notice at once. */
  static final int FORMAT = 1;

  private static final int CHECKSUM_BYTES = 8;

  /** The checksum starts at the kind and call id; a wrong length makes it fail anyway. */
  private static final int COVERED_FROM = 4;

  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  private RaftFrames() {}

  /** Receives the frames of a batch. */
  interface Sink {
    void frame(int kind, long call, FramePayload payload) throws IOException;
  }

  static byte[] encode(int kind, long call, Message message) {
    int size = message.getSerializedSize();
    byte[] frame = CallFrames.withRoomFor(size + CHECKSUM_BYTES, kind, call);
    try {
      CodedOutputStream out = CodedOutputStream.newInstance(frame, CallFrames.HEADER_BYTES, size);
      message.writeTo(out);
      out.checkNoSpaceLeft();
    } catch (IOException e) {
      throw new UncheckedIOException("a message did not fit its own serialized size", e);
    }
    int end = frame.length - CHECKSUM_BYTES;
    LONG.set(frame, end, XxHash64.hash(frame, COVERED_FROM, end - COVERED_FROM));
    return frame;
  }

  /**
   * @throws IOException when the batch is malformed
   */
  static void decode(Buffer batch, Sink sink) throws IOException {
    try {
      CallFrames.<IOException>read(
          batch,
          (kind, call, bytes, offset, length) -> {
            int messageBytes = length - CHECKSUM_BYTES;
            if (messageBytes < 0 || !isWhole(bytes, offset, messageBytes)) {
              throw new IOException("a frame of kind " + kind + " has a bad checksum");
            }
            sink.frame(kind, call, new FramePayload(bytes, offset, messageBytes));
          });
    } catch (MalformedException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private static boolean isWhole(byte[] bytes, int offset, int messageBytes) {
    int from = offset - CallFrames.HEADER_BYTES + COVERED_FROM;
    int end = offset + messageBytes;
    return (long) LONG.get(bytes, end) == XxHash64.hash(bytes, from, end - from);
  }
}
