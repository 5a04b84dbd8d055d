package io.quorate.storage.data.mvcc.mapdb;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Comparator;
import org.mapdb.DataInput2;
import org.mapdb.DataOutput2;

/**
 * Keys of MapDB's nodes as {@link KeyBlock}s. MapDB's own serializers decode every key on the path
 * of a read; this one searches the serialized node. Order is unsigned bytes whatever comparator is
 * passed.
 */
final class KeySerializer extends BlockSerializer {

  @Override
  int length(ByteBuffer in, int base, int count) {
    return KeyBlock.length(in, base, count);
  }

  @Override
  KeyBlock block(byte[] raw, int count) {
    return new KeyBlock(raw, count);
  }

  @Override
  public int valueArrayBinarySearch(
      byte[] key, DataInput2 input, int count, @SuppressWarnings("rawtypes") Comparator order) {
    ByteBuffer in = buffer(input);
    int base = input.getPos();
    input.setPos(base + KeyBlock.length(in, base, count));
    return KeyBlock.search(in, base, count, key);
  }

  @Override
  public byte[] valueArrayBinaryGet(DataInput2 input, int count, int index) throws IOException {
    return valueArrayGet(valueArrayDeserialize(input, count), index);
  }

  @Override
  public int valueArraySearch(Object keys, byte[] key) {
    return ((KeyBlock) keys).search(key);
  }

  @Override
  public int valueArraySearch(
      Object keys, byte[] key, @SuppressWarnings("rawtypes") Comparator order) {
    return ((KeyBlock) keys).search(key);
  }

  @Override
  public Object valueArrayEmpty() {
    return KeyBlock.EMPTY;
  }

  @Override
  public Object valueArrayPut(Object keys, int index, byte[] key) {
    KeyBlock block = (KeyBlock) keys;
    byte[][] all = new byte[block.count + 1][];
    for (int i = 0; i < block.count; i++) {
      all[i < index ? i : i + 1] = block.get(i);
    }
    all[index] = key;
    return KeyBlock.of(all);
  }

  @Override
  public Object valueArrayUpdateVal(Object keys, int index, byte[] key) {
    byte[][] all = ((KeyBlock) keys).toArray(0, ((KeyBlock) keys).count);
    all[index] = key;
    return KeyBlock.of(all);
  }

  @Override
  public Object valueArrayFromArray(Object[] keys) {
    return KeyBlock.of(Arrays.copyOf(keys, keys.length, byte[][].class));
  }

  @Override
  public Object valueArrayCopyOfRange(Object keys, int from, int to) {
    return KeyBlock.of(((KeyBlock) keys).toArray(from, to));
  }

  /** MapDB passes the index after the one to delete. */
  @Override
  public Object valueArrayDeleteValue(Object keys, int behind) {
    KeyBlock block = (KeyBlock) keys;
    byte[][] left = new byte[block.count - 1][];
    for (int i = 0; i < left.length; i++) {
      left[i] = block.get(i < behind - 1 ? i : i + 1);
    }
    return KeyBlock.of(left);
  }

  @Override
  public void serialize(DataOutput2 out, byte[] key) throws IOException {
    out.packInt(key.length);
    out.write(key, 0, key.length);
  }

  @Override
  public byte[] deserialize(DataInput2 input, int available) throws IOException {
    byte[] key = new byte[input.unpackInt()];
    input.readFully(key);
    return key;
  }

  @Override
  public int compare(byte[] a, byte[] b) {
    return Arrays.compareUnsigned(a, b);
  }
}
