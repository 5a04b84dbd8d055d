package io.quorate.storage.data.mvcc.mapdb;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.storage.data.mvcc.Version;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.mapdb.DataIO;
import org.mapdb.DataInput2;
import org.mapdb.StoreBinaryGetLong;

/**
 * Iterates over a range of a tree by following the links between its leaves. It decodes the
 * versions from the checked copy of each leaf; MapDB's iterator would copy each value twice more.
 *
 * <p>A concurrent split only moves keys to the right, between a leaf and its old neighbour. So the
 * scan sees each key once, whether it reads the leaf before or after the split. Not thread-safe.
 */
final class LeafScan implements StoreBinaryGetLong {
  private static final long NO_LEAF = -1;
  private static final KeySerializer KEYS = new KeySerializer();

  private record Entry(byte[] key, Version version, boolean isExternal) {}

  private final CheckedStore store;
  private final byte[] start;
  private final byte[] end;
  private final boolean withoutValues;

  /** The current leaf's entries that are in the range. */
  private final List<Entry> entries = new ArrayList<>(CurrentTree.NODE_SIZE);

  private int current = -1;
  private long nextLeaf;
  private boolean hasReachedStart;

  /**
   * @param firstLeaf the leaf that {@code start} belongs in, or one to its left
   * @param end exclusive; empty for no end
   */
  LeafScan(CheckedStore store, long firstLeaf, byte[] start, byte[] end, boolean withoutValues) {
    this.store = store;
    this.nextLeaf = firstLeaf;
    this.start = start;
    this.end = end;
    this.withoutValues = withoutValues;
  }

  /** Moves to the next key; false at the end of the range. */
  boolean next() {
    current++;
    while (current >= entries.size() && nextLeaf != NO_LEAF) {
      entries.clear();
      current = 0;
      nextLeaf = store.getBinaryLong(nextLeaf, this);
    }
    return current < entries.size();
  }

  byte[] key() {
    return entries.get(current).key();
  }

  Version version() {
    return entries.get(current).version();
  }

  /** Whether the version has the ids of {@link LargeValues} in place of its value. */
  boolean isExternal() {
    return entries.get(current).isExternal();
  }

  /** Receives the checked bytes of a leaf ({@link TreeNode}); returns the next leaf to read. */
  @Override
  public long get(DataInput2 input, int size) throws IOException {
    int head = DataIO.parity1Get(input.unpackInt()) >>> 1;
    int count = head >>> 4;
    if (count == 0) {
      return NO_LEAF;
    }
    long link = (head & TreeNode.RIGHT) != 0 ? NO_LEAF : input.unpackLong();
    KeyBlock keys = (KeyBlock) KEYS.valueArrayDeserialize(input, count);
    int firstKey = (head & TreeNode.LEFT) != 0 ? 0 : 1;
    int present = TreeNode.recordCount(head, count);
    ByteBuffer leaf = BlockSerializer.buffer(input);
    for (int i = 0; i < present; i++) {
      byte[] key = keys.get(firstKey + i);
      if (!RevisionReader.isBefore(key, end)) {
        return NO_LEAF;
      }
      hasReachedStart = hasReachedStart || Arrays.compareUnsigned(key, start) >= 0;
      if (hasReachedStart) {
        ByteReader record = RecordBlock.reader(leaf, input.getPos(), present, i);
        int flags = record.u8();
        Version version = VersionCodec.decode(flags, record, withoutValues);
        entries.add(new Entry(key, version, VersionCodec.isExternal(flags)));
      }
    }
    // The high bound ends the scan before a row of emptied leaves.
    return end.length == 0 || keys.search(end) < -count ? link : NO_LEAF;
  }
}
