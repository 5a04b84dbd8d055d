package io.quorate.proto.bytes;

import com.google.protobuf.UnsafeByteOperations;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;

/**
 * Decodes what {@link ByteWriter} wrote, from a slice of an array. Every read is bounds-checked:
 * invalid input throws {@link MalformedException}, never an index error, and never causes an
 * allocation larger than the input. Non-canonical encodings are malformed too, so re-encoding a
 * decoded value yields the same bytes. Not thread-safe.
 */
public final class ByteReader {
  /** The decoder's substitute for invalid UTF-8. It can also occur in valid text. */
  private static final char REPLACEMENT = '\uFFFD';

  private final byte[] bytes;
  private final int end;
  private int position;

  public ByteReader(byte[] bytes) {
    this(bytes, 0, bytes.length);
  }

  public ByteReader(byte[] bytes, int offset, int length) {
    if (offset < 0 || length < 0 || offset > bytes.length - length) {
      throw new IndexOutOfBoundsException(offset + "+" + length + " of " + bytes.length);
    }
    this.bytes = bytes;
    this.position = offset;
    this.end = offset + length;
  }

  public int remaining() {
    return end - position;
  }

  public int u8() {
    need(1);
    return bytes[position++] & 0xFF;
  }

  /** The next byte, which stays unread. */
  public int peek() {
    need(1);
    return bytes[position] & 0xFF;
  }

  /** A byte that is 0 or 1. */
  public boolean flag() {
    int value = u8();
    if (value > 1) {
      throw new MalformedException("a flag of " + value);
    }
    return value == 1;
  }

  public int i32() {
    need(4);
    int value = (int) ByteWriter.INT.get(bytes, position);
    position += 4;
    return value;
  }

  public long i64() {
    need(8);
    long value = (long) ByteWriter.LONG.get(bytes, position);
    position += 8;
    return value;
  }

  /** An unsigned varint in its shortest encoding; all 64 bits are possible. */
  public long varint() {
    long value = 0;
    for (int shift = 0; shift < 64; shift += 7) {
      need(1);
      byte next = bytes[position++];
      if (shift == 63 && next > 1) {
        throw new MalformedException("varint overflows 64 bits");
      }
      value |= (long) (next & 0x7F) << shift;
      if (next >= 0) {
        if (next == 0 && shift > 0) {
          throw new MalformedException("varint longer than it needs to be");
        }
        return value;
      }
    }
    throw new MalformedException("varint longer than ten bytes");
  }

  /** A varint that must be between 0 and {@code max}. */
  public int boundedVarint(String what, int max) {
    long value = varint();
    if (value < 0 || value > max) {
      throw aboveLimit(what, value, max);
    }
    return (int) value;
  }

  /** As {@link #boundedVarint}, but builds the name of the length only for the error. */
  private int length(String what, int max) {
    long value = varint();
    if (value < 0 || value > max) {
      throw aboveLimit("length of " + what, value, max);
    }
    return (int) value;
  }

  private static MalformedException aboveLimit(String what, long value, int max) {
    return new MalformedException(what + " is " + Long.toUnsignedString(value) + ", limit " + max);
  }

  /** Length-prefixed bytes of at most {@code maxLength}, copied. */
  public byte[] bytes(String what, int maxLength) {
    int length = length(what, maxLength);
    need(length);
    byte[] copy = Arrays.copyOfRange(bytes, position, position + length);
    position += length;
    return copy;
  }

  /** Length-prefixed UTF-8 of at most {@code maxLength} bytes. */
  public String string(String what, int maxLength) {
    int length = length(what, maxLength);
    need(length);
    String value = new String(bytes, position, length, StandardCharsets.UTF_8);
    if (value.indexOf(REPLACEMENT) >= 0
        && !UnsafeByteOperations.unsafeWrap(bytes, position, length).isValidUtf8()) {
      throw new MalformedException(what + " is not UTF-8");
    }
    position += length;
    return value;
  }

  /** A count of at most {@code max}, followed by that many items. */
  public <T> List<T> list(String what, int max, Function<ByteReader, T> item) {
    int count = boundedVarint(what, max);
    // An item takes at least one byte, so a bogus count allocates no more than the input.
    List<T> items = new ArrayList<>(Math.min(count, remaining()));
    for (int i = 0; i < count; i++) {
      items.add(item.apply(this));
    }
    return items;
  }

  /** A reader over the next {@code length} bytes, which this reader then skips. */
  public ByteReader slice(int length) {
    need(length);
    ByteReader slice = new ByteReader(bytes, position, length);
    position += length;
    return slice;
  }

  /** Skips bytes, and returns the offset of the first of them in the underlying array. */
  public int skip(int length) {
    need(length);
    position += length;
    return position - length;
  }

  /** The remaining bytes, copied. */
  public byte[] rest() {
    byte[] copy = Arrays.copyOfRange(bytes, position, end);
    position = end;
    return copy;
  }

  /** Requires that no bytes remain. */
  public void end() {
    if (position != end) {
      throw new MalformedException((end - position) + " bytes too many");
    }
  }

  private void need(int length) {
    if (length < 0 || end - position < length) {
      throw new MalformedException("needs " + length + " bytes, has " + (end - position));
    }
  }
}
