package io.quorate.storage.mvcc.mapdb;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.mapdb.DBException;
import org.mapdb.DataInput2;
import org.mapdb.DataOutput2;
import org.mapdb.Serializer;
import org.mapdb.Store;

/**
 * Out-of-line storage for values that are too large for a leaf, so that a change of a small
 * neighbour does not copy them. A value is split into parts that MapDB reads in place: it would
 * copy a larger record four times. Format 2 files have such larger records, which are read as one
 * part.
 *
 * <p>A record is freed when its version is overwritten, and its id may be reused at once, even
 * while a reader that found the id in a leaf is about to read it. So each record begins with its
 * owner (revision and key), and a reader that finds another owner reads the leaf again.
 */
record LargeValues(Store store) {
  /** Larger values go out of line; a leaf of twelve must stay far below MapDB's largest record. */
  static final int THRESHOLD_BYTES = 2 << 10;

  /** The largest record that MapDB stores in one piece. */
  private static final int RECORD_BYTES = 65_520;

  /** Returns the ids of the value's records, eight bytes each. */
  byte[] put(byte[] key, long modRevision, byte[] value) {
    byte[] owner = owner(key, modRevision);
    byte[] record = Arrays.copyOf(owner, Math.min(RECORD_BYTES, owner.length + value.length));
    ByteWriter ids = new ByteWriter(16);
    for (int from = 0; from < value.length; from += RECORD_BYTES - owner.length) {
      ids.i64(store.put(record, new Part(owner, from, value)));
    }
    return ids.finish();
  }

  void delete(byte[] ids) {
    for (ByteReader in = new ByteReader(ids); in.remaining() > 0; ) {
      store.delete(in.i64(), Serializer.BYTE_ARRAY_NOSIZE);
    }
  }

  /** The value, or null when a record no longer belongs to that version. */
  byte @Nullable [] get(byte[] ids, byte[] key, long modRevision) {
    byte[] owner = owner(key, modRevision);
    byte @Nullable [] value = new byte[0];
    try {
      // The last part comes first, because it gives the length.
      for (int part = ids.length / Long.BYTES - 1; part >= 0 && value != null; part--) {
        long id = ByteBuffer.wrap(ids).getLong(part * Long.BYTES);
        value = store.get(id, new Part(owner, part * (RECORD_BYTES - owner.length), value));
      }
      return value;
    } catch (DBException.GetVoid freed) {
      return null;
    }
  }

  private static byte[] owner(byte[] key, long modRevision) {
    return new ByteWriter(8 + ByteWriter.varintBytes(key.length) + key.length)
        .i64(modRevision)
        .bytes(key)
        .finish();
  }

  /** The record with the part of a value that begins at {@code from}. */
  private record Part(byte[] owner, int from, byte[] value) implements Serializer<byte[]> {
    /** Fills an array that begins with the owner; MapDB would grow its own step by step. */
    @Override
    public void serialize(DataOutput2 out, byte[] record) {
      int length = Math.min(record.length - owner.length, value.length - from);
      System.arraycopy(value, from, record, owner.length, length);
      out.buf = record;
      out.pos = owner.length + length;
    }

    /** Copies this part into the value, allocating it if it is empty. Null for another owner. */
    @Override
    public byte @Nullable [] deserialize(DataInput2 input, int available) {
      ByteBuffer in = BlockSerializer.buffer(input);
      int length = available - owner.length;
      if (length < 0 || !in.slice(input.getPos(), owner.length).equals(ByteBuffer.wrap(owner))) {
        return null;
      }
      byte[] whole = value.length == 0 ? new byte[from + length] : value;
      in.get(input.getPos() + owner.length, whole, from, length);
      return whole;
    }
  }
}
