package io.quorate.storage.data.mvcc.mapdb;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.mapdb.DataInput2;
import org.mapdb.DataOutput2;
import org.mapdb.Serializer;

/**
 * Out-of-line storage for values that are too large for a leaf, so that a change of a small
 * neighbour does not copy them. A value is split into parts of one size, which fit each other's
 * slots.
 *
 * <p>A record is freed when its version is overwritten, and its id may be reused at once, even
 * while a reader that found the id in a leaf is about to read it. So each record begins with its
 * owner (revision and key), and a reader that finds another owner reads the leaf again.
 */
record LargeValues(CheckedStore store) {
  /** Larger values go out of line. */
  static final int THRESHOLD_BYTES = 2 << 10;

  /** The size of a part, without its checksum. */
  private static final int RECORD_BYTES = (64 << 10) - CheckedStore.CHECKSUM_BYTES;

  /** Returns the ids of the value's records, eight bytes each. */
  byte[] put(byte[] key, long modRevision, byte[] value) {
    byte[] owner = owner(key, modRevision);
    int longest = Math.min(RECORD_BYTES, owner.length + value.length);
    byte[] record = Arrays.copyOf(owner, longest + CheckedStore.CHECKSUM_BYTES);
    ByteWriter ids = new ByteWriter(16);
    for (int from = 0; from < value.length; from += RECORD_BYTES - owner.length) {
      long id = store.preallocate();
      store.update(id, record, new Part(id, owner, from, value));
      ids.i64(id);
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
    // The last part comes first, because it gives the length.
    for (int part = ids.length / Long.BYTES - 1; part >= 0 && value != null; part--) {
      long id = ByteBuffer.wrap(ids).getLong(part * Long.BYTES);
      value =
          store.getUnchecked(id, new Part(id, owner, part * (RECORD_BYTES - owner.length), value));
    }
    return value;
  }

  private static byte[] owner(byte[] key, long modRevision) {
    return new ByteWriter(8 + ByteWriter.varintBytes(key.length) + key.length)
        .i64(modRevision)
        .bytes(key)
        .finish();
  }

  /** The record with the part of a value that begins at {@code from}. */
  private record Part(long id, byte[] owner, int from, byte[] value) implements Serializer<byte[]> {
    /** Fills an array that begins with the owner; MapDB would grow its own step by step. */
    @Override
    public void serialize(DataOutput2 out, byte[] record) {
      int length = Math.min(RECORD_BYTES - owner.length, value.length - from);
      System.arraycopy(value, from, record, owner.length, length);
      out.buf = record;
      out.pos = owner.length + length;
    }

    /**
     * Copies this part into the value, allocating it if it is empty, and checks it there. Null for
     * another owner.
     */
    @Override
    public byte @Nullable [] deserialize(DataInput2 input, int available) {
      ByteBuffer in = BlockSerializer.buffer(input);
      int length = available - owner.length - CheckedStore.CHECKSUM_BYTES;
      if (length < 0 || !in.slice(input.getPos(), owner.length).equals(ByteBuffer.wrap(owner))) {
        return null;
      }
      byte[] whole = value.length == 0 ? new byte[from + length] : value;
      in.get(input.getPos() + owner.length, whole, from, length);
      CRC32C crc = new CRC32C();
      crc.update(owner);
      crc.update(whole, from, length);
      CheckedStore.check(id, crc, in.getInt(input.getPos() + owner.length + length));
      return whole;
    }
  }
}
