package io.quorate.proto.bytes;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * A growable byte buffer that encodes the primitives of the binary formats: fixed big-endian
 * integers, unsigned LEB128 varints, and length-prefixed bytes. Not thread-safe.
 */
public final class ByteWriter {
  static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
  static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  private byte[] bytes;
  private int size;

  public ByteWriter(int initialCapacity) {
    this.bytes = new byte[Math.max(16, initialCapacity)];
  }

  public int size() {
    return size;
  }

  public void clear() {
    size = 0;
  }

  public byte[] toByteArray() {
    return Arrays.copyOf(bytes, size);
  }

  /** The written bytes, not copied if they fill the array. The writer must not be used again. */
  public byte[] finish() {
    return size == bytes.length ? bytes : toByteArray();
  }

  /** The backing array. Its first {@link #size()} bytes are valid, until the next write. */
  public byte[] array() {
    return bytes;
  }

  public ByteWriter u8(int value) {
    reserve(1);
    bytes[size++] = (byte) value;
    return this;
  }

  public ByteWriter i32(int value) {
    reserve(4);
    INT.set(bytes, size, value);
    size += 4;
    return this;
  }

  /** Overwrites four bytes that were written before, for lengths known only afterwards. */
  public void i32At(int offset, int value) {
    if (offset < 0 || offset + 4 > size) {
      throw new IndexOutOfBoundsException("offset " + offset + " of " + size);
    }
    INT.set(bytes, offset, value);
  }

  public ByteWriter i64(long value) {
    reserve(8);
    LONG.set(bytes, size, value);
    size += 8;
    return this;
  }

  /** An unsigned varint: 1 to 10 bytes. */
  public ByteWriter varint(long value) {
    reserve(varintBytes(value));
    long rest = value;
    while ((rest & ~0x7FL) != 0) {
      bytes[size++] = (byte) ((rest & 0x7F) | 0x80);
      rest >>>= 7;
    }
    bytes[size++] = (byte) rest;
    return this;
  }

  public ByteWriter raw(byte[] source) {
    return raw(source, 0, source.length);
  }

  public ByteWriter raw(byte[] source, int offset, int length) {
    reserve(length);
    System.arraycopy(source, offset, bytes, size, length);
    size += length;
    return this;
  }

  /** A varint of the length, then the bytes. */
  public ByteWriter bytes(byte[] source) {
    return varint(source.length).raw(source);
  }

  /**
   * Writes what {@code content} produces, prefixed with its length as a varint. The content is
   * written in place, and moved only if its length needs a varint of another size than expected.
   *
   * @param expected the estimated length of the content
   */
  public ByteWriter sized(int expected, Consumer<? super ByteWriter> content) {
    int start = size;
    reserve(10 + expected);
    size += varintBytes(expected);
    int expectedAt = size;
    content.accept(this);
    int length = size - expectedAt;
    int at = start + varintBytes(length);
    if (at != expectedAt) {
      reserve(at - expectedAt);
      System.arraycopy(bytes, expectedAt, bytes, at, length);
    }
    size = start;
    varint(length);
    size = at + length;
    return this;
  }

  /** How many bytes {@link #varint} writes. */
  public static int varintBytes(long value) {
    return (70 - Long.numberOfLeadingZeros(value | 1)) / 7;
  }

  /** A string as length-prefixed UTF-8. */
  public ByteWriter string(String value) {
    return bytes(value.getBytes(StandardCharsets.UTF_8));
  }

  /** A varint of the item count, then the items. */
  public <T> ByteWriter list(List<T> items, BiConsumer<? super T, ByteWriter> item) {
    varint(items.size());
    for (T one : items) {
      item.accept(one, this);
    }
    return this;
  }

  /** Makes room for so many more bytes at once, where growing step by step would copy much. */
  public void reserve(int more) {
    if (bytes.length - size < more) {
      bytes = Arrays.copyOf(bytes, Math.max(Math.addExact(size, more), bytes.length * 2));
    }
  }
}
