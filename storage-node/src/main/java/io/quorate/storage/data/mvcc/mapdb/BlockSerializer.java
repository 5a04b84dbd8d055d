package io.quorate.storage.data.mvcc.mapdb;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.mapdb.DataInput2;
import org.mapdb.DataOutput2;
import org.mapdb.serializer.GroupSerializer;

/**
 * Base class of the serializers of a node's keys and records: both are blocks with the same layout
 * in memory and on disk.
 */
abstract class BlockSerializer implements GroupSerializer<byte[]> {

  /** The items of one node; immutable. */
  abstract static class Block {
    final int count;
    final byte[] raw;
    final ByteBuffer view;

    Block(byte[] raw, int count) {
      this.raw = raw;
      this.count = count;
      this.view = ByteBuffer.wrap(raw);
    }

    abstract byte[] get(int index);
  }

  /** The length of the block of {@code count > 0} items that begins at {@code base}. */
  abstract int length(ByteBuffer in, int base, int count);

  abstract Block block(byte[] raw, int count);

  /** The bytes behind an input: a buffer, or the array of a record that MapDB assembled. */
  static ByteBuffer buffer(DataInput2 input) {
    ByteBuffer mapped = input.internalByteBuffer();
    return mapped != null ? mapped : ByteBuffer.wrap(input.internalByteArray());
  }

  @Override
  public void valueArraySerialize(DataOutput2 out, Object block) throws IOException {
    byte[] raw = ((Block) block).raw;
    out.write(raw, 0, raw.length);
  }

  @Override
  public Object valueArrayDeserialize(DataInput2 input, int count) {
    if (count == 0) {
      return valueArrayEmpty();
    }
    ByteBuffer in = buffer(input);
    int base = input.getPos();
    byte[] raw = new byte[length(in, base, count)];
    in.get(base, raw);
    input.setPos(base + raw.length);
    return block(raw, count);
  }

  @Override
  public byte[] valueArrayGet(Object block, int index) {
    return ((Block) block).get(index);
  }

  @Override
  public int valueArraySize(Object block) {
    return ((Block) block).count;
  }

  @Override
  public boolean equals(byte[] a, byte[] b) {
    return Arrays.equals(a, b);
  }

  @Override
  public int hashCode(byte[] item, int seed) {
    return 31 * seed + Arrays.hashCode(item);
  }
}
