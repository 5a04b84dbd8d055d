package io.quorate.storage.data.mvcc.mapdb;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.proto.op.Keys;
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
 * scan sees each key once, whether it reads the leaf before or after the split. After a merge, it
 * descends again to where its last leaf ended. Not thread-safe.
 */
final class LeafScan implements StoreBinaryGetLong {
  private static final long NO_LEAF = -1;
  private static final long NOT_FOUND_YET = 0;
  private static final KeySerializer KEYS = new KeySerializer();

  private record Entry(byte[] key, Version version, boolean isExternal) {}

  private final CheckedStore store;
  private final long rootRecidRecid;
  private final byte[] end;
  private final boolean withoutValues;

  /** The current leaf's entries that are in the range. */
  private final List<Entry> entries = new ArrayList<>(CurrentTree.NODE_SIZE);

  private int current = -1;

  /** No key from here on was passed before the last descent. */
  private byte[] start;

  /** The keys of the last leaf, which end with its high bound. */
  private KeyBlock passed = KeyBlock.EMPTY;

  /** Under which {@link #nextLeaf} was found. */
  private long stamp;

  private long nextLeaf = NOT_FOUND_YET;
  private int leaves;
  private boolean hasReachedStart;

  /**
   * @param end exclusive; empty for no end
   */
  LeafScan(
      CheckedStore store, long rootRecidRecid, byte[] start, byte[] end, boolean withoutValues) {
    this.store = store;
    this.rootRecidRecid = rootRecidRecid;
    this.stamp = store.merges.tryOptimisticRead();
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
      nextLeaf = nextLeaf == NOT_FOUND_YET ? descend() : store.getNode(nextLeaf, this, stamp);
      if (nextLeaf == CheckedStore.MERGED) {
        resume();
      }
    }
    return current < entries.size();
  }

  /** Reads the leaf of {@link #start}, and returns the next one. */
  private long descend() {
    Lookup first = new Lookup(store, start, false);
    return first.tryFromRoot(rootRecidRecid, stamp)
        ? store.getNode(first.leaf(), this, stamp)
        : CheckedStore.MERGED;
  }

  /** Reads the next leaf while merges wait, so that they can't starve a scan. */
  private void resume() {
    if (passed.count > 0 && passed.search(start) >= -passed.count) {
      start = Keys.successor(passed.get(passed.count - 1));
    }
    hasReachedStart = false;
    stamp = store.merges.readLock();
    try {
      nextLeaf = descend();
    } finally {
      stamp = store.merges.tryConvertToOptimisticRead(stamp);
    }
  }

  /** The number of leaves that were read so far. */
  int leaves() {
    return leaves;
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
    passed = keys;
    leaves++;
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
    // The high bound can end the scan without a read of the next leaf.
    return end.length == 0 || keys.search(end) < -count ? link : NO_LEAF;
  }
}
