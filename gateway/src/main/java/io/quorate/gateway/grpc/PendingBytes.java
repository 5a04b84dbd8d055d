package io.quorate.gateway.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.vertx.core.buffer.Buffer;
import java.util.Arrays;

/** The bytes of a request that have arrived and are not yet parsed. Not thread-safe. */
public final class PendingBytes {
  private static final byte[] NONE = {};

  private byte[] bytes = NONE;
  private int start;
  private int end;

  public void append(Buffer more) {
    if (bytes.length - end < more.length()) {
      bytes =
          Arrays.copyOfRange(bytes, start, start + Math.max(2 * size(), size() + more.length()));
      end -= start;
      start = 0;
    }
    more.getBytes(bytes, end);
    end += more.length();
  }

  public int size() {
    return end - start;
  }

  public byte at(int index) {
    return bytes[start + index];
  }

  /** Removes the first bytes and returns them, without a copy: they are never overwritten. */
  public ByteString take(int length) {
    ByteString taken = UnsafeByteOperations.unsafeWrap(bytes, start, length);
    start += length;
    if (start == end) {
      bytes = NONE;
      start = 0;
      end = 0;
    }
    return taken;
  }
}
