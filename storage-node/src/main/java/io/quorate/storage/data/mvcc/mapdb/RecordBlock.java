package io.quorate.storage.data.mvcc.mapdb;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.bytes.ByteWriter;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The records of one leaf, with the same layout in memory and on disk: one i32 end offset per
 * record, then the records. A change copies the surrounding bytes and decodes nothing. Immutable.
 */
final class RecordBlock extends BlockSerializer.Block {
  static final RecordBlock EMPTY = new RecordBlock(new byte[0], 0);

  RecordBlock(byte[] raw, int count) {
    super(raw, count);
  }

  static RecordBlock of(Object[] records) {
    int bytes = 0;
    for (Object one : records) {
      bytes += ((byte[]) one).length;
    }
    ByteBuffer out = ByteBuffer.allocate(4 * records.length + bytes);
    int end = 0;
    for (Object one : records) {
      end += ((byte[]) one).length;
      out.putInt(end);
    }
    for (Object one : records) {
      out.put((byte[]) one);
    }
    return new RecordBlock(out.array(), records.length);
  }

  /** The length of the block of {@code count > 0} records that begins at {@code base}. */
  static int length(ByteBuffer in, int base, int count) {
    return 4 * count + in.getInt(base + 4 * (count - 1));
  }

  static byte[] get(ByteBuffer in, int base, int count, int index) {
    int from = start(in, base, index);
    byte[] one = new byte[in.getInt(base + 4 * index) - from];
    in.get(base + 4 * count + from, one);
    return one;
  }

  /** Reads a record in place; the buffer must be on the heap. */
  static ByteReader reader(ByteBuffer in, int base, int count, int index) {
    int from = start(in, base, index);
    int length = in.getInt(base + 4 * index) - from;
    return new ByteReader(in.array(), in.arrayOffset() + base + 4 * count + from, length);
  }

  /** Writes the block of some records without building it. */
  static void write(List<byte[]> records, ByteWriter out) {
    int end = 0;
    for (int i = 0; i < records.size(); i++) {
      end += records.get(i).length;
      out.i32(end);
    }
    for (int i = 0; i < records.size(); i++) {
      out.raw(records.get(i));
    }
  }

  @Override
  byte[] get(int index) {
    return get(view, 0, count, index);
  }

  RecordBlock insert(int index, byte[] one) {
    return splice(index, index, one);
  }

  RecordBlock replace(int index, byte[] one) {
    return splice(index, index + 1, one);
  }

  RecordBlock remove(int index) {
    return splice(index, index + 1, null);
  }

  RecordBlock range(int from, int to) {
    if (from == to) {
      return EMPTY;
    }
    int skipped = start(from);
    int bytes = start(to) - skipped;
    ByteBuffer out = ByteBuffer.allocate(4 * (to - from) + bytes);
    for (int i = from; i < to; i++) {
      out.putInt(start(i + 1) - skipped);
    }
    out.put(raw, 4 * count + skipped, bytes);
    return new RecordBlock(out.array(), to - from);
  }

  /** The block with the records {@code from..to-1} replaced by one, or by none. */
  private RecordBlock splice(int from, int to, byte @Nullable [] one) {
    byte[] spliced = splice(0, 0, view, 0, count, from, to, one);
    return new RecordBlock(spliced, count - (to - from) + (one == null ? 0 : 1));
  }

  /**
   * Splices the block of {@code count} records that begins at {@code base}, in one copy.
   *
   * @param offset the number of bytes left free at the start of the result
   * @param spare the number of bytes left free at its end
   */
  static byte[] splice(
      int offset,
      int spare,
      ByteBuffer in,
      int base,
      int count,
      int from,
      int to,
      byte @Nullable [] one) {
    int added = one == null ? 0 : one.length;
    int newCount = count - (to - from) + (one == null ? 0 : 1);
    int before = start(in, base, from);
    int after = start(in, base, to);
    int end = start(in, base, count);
    int shift = before + added - after;
    byte[] spliced = new byte[offset + 4 * newCount + end + shift + spare];
    ByteBuffer out = ByteBuffer.wrap(spliced).position(offset);
    for (int i = 0; i < from; i++) {
      out.putInt(start(in, base, i + 1));
    }
    if (one != null) {
      out.putInt(before + added);
    }
    for (int i = to; i < count; i++) {
      out.putInt(start(in, base, i + 1) + shift);
    }
    int source = base + 4 * count;
    int target = out.position();
    in.get(source, spliced, target, before);
    if (one != null) {
      System.arraycopy(one, 0, spliced, target + before, added);
    }
    in.get(source + after, spliced, target + before + added, end - after);
    return spliced;
  }

  private int start(int index) {
    return start(view, 0, index);
  }

  private static int start(ByteBuffer in, int base, int index) {
    return index == 0 ? 0 : in.getInt(base + 4 * (index - 1));
  }
}
