package io.quorate.storage.data.mvcc.mapdb;

import io.quorate.storage.data.mvcc.StoreDamagedException;
import java.io.IOException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.mapdb.DataIO;
import org.mapdb.DataInput2;
import org.mapdb.DataOutput2;
import org.mapdb.Serializer;
import org.mapdb.Store;

/**
 * A node of MapDB's B-link tree, in the layout of MapDB 3.1, whose own node class is not
 * accessible.
 *
 * <p>A node covers the keys above its low bound, up to and including its high bound. Its first key
 * is the low bound, unless it is the leftmost node of its level. Its last key is the high bound,
 * unless it is the rightmost. A leaf's high bound has a record only with {@link #LAST_KEY_TWICE}.
 *
 * @param link the right neighbour; 0 for the rightmost node
 * @param children empty in a leaf
 * @param records empty in a directory
 */
record TreeNode(int flags, long link, KeyBlock keys, long[] children, RecordBlock records) {
  static final int DIRECTORY = 8;
  static final int LEFT = 4;
  static final int RIGHT = 2;
  static final int LAST_KEY_TWICE = 1;

  static final Serializer<TreeNode> SERIALIZER = new NodeSerializer();

  private static final long[] NO_CHILDREN = new long[0];

  static TreeNode leaf(int flags, long link, KeyBlock keys, RecordBlock records) {
    return new TreeNode(flags, link, keys, NO_CHILDREN, records);
  }

  static TreeNode directory(int flags, long link, KeyBlock keys, long[] children) {
    return new TreeNode(flags | DIRECTORY, link, keys, children, RecordBlock.EMPTY);
  }

  /** The number of records in a leaf that has so many keys, its bounds included. */
  static int recordCount(int flags, int keys) {
    return keys - 2 + Integer.bitCount(flags & (LEFT | RIGHT | LAST_KEY_TWICE));
  }

  /** Reads a record that must exist. */
  static <T> T read(Store store, long recid, Serializer<T> serializer) {
    @Nullable T found = store.get(recid, serializer);
    if (found == null) {
      throw new IllegalStateException("no node " + recid);
    }
    return found;
  }

  /** Reads the id of the root from the record that holds it. */
  static long root(Store store, long rootRecidRecid) {
    @Nullable Long root = store.get(rootRecidRecid, Serializer.RECID);
    if (root == null) {
      throw new StoreDamagedException("the tree has no root");
    }
    return root;
  }

  /** The number of children or records. */
  int size() {
    return isDirectory() ? children.length : records.count;
  }

  boolean isRoot() {
    return (flags & (LEFT | RIGHT)) == (LEFT | RIGHT);
  }

  boolean isDirectory() {
    return (flags & DIRECTORY) != 0;
  }

  /** The index of the first key that is not the low bound. */
  int firstKey() {
    return (flags & LEFT) != 0 ? 0 : 1;
  }

  /** Null for the leftmost node. */
  byte @Nullable [] low() {
    return (flags & LEFT) != 0 ? null : keys.get(0);
  }

  /** Null for the rightmost node. */
  byte @Nullable [] high() {
    return (flags & RIGHT) != 0 ? null : keys.get(keys.count - 1);
  }

  /** The high bound of a directory's child; null for the rightmost node of the level below. */
  byte @Nullable [] highOf(int child) {
    int key = child + firstKey();
    return key < keys.count ? keys.get(key) : null;
  }

  /** The child that covers a key; the number of children if the key is above the high bound. */
  int childOf(byte[] key) {
    int at = keys.search(key);
    return Math.max(0, (at < 0 ? -at - 1 : at) - firstKey());
  }

  /** The union with the right neighbour. */
  TreeNode joinedWith(TreeNode right) {
    // The common bound stays if it separates two children, or has a record.
    int own = (flags & (DIRECTORY | LAST_KEY_TWICE)) != 0 ? keys.count : keys.count - 1;
    Object[] allRecords = new Object[records.count + right.records.count];
    Arrays.setAll(
        allRecords, i -> i < records.count ? records.get(i) : right.records.get(i - records.count));
    long[] allChildren = Arrays.copyOf(children, children.length + right.children.length);
    System.arraycopy(right.children, 0, allChildren, children.length, right.children.length);
    return new TreeNode(
        (flags & LEFT) | right.flags,
        right.link,
        concat(keys.toArray(0, own), right.keys.toArray(1, right.keys.count)),
        allChildren,
        RecordBlock.of(allRecords));
  }

  /** The left part of a directory. */
  TreeNode childrenBefore(int end, long neighbour) {
    return directory(
        flags & LEFT,
        neighbour,
        KeyBlock.of(keys.toArray(0, firstKey() + end)),
        Arrays.copyOf(children, end));
  }

  /** The right part of a directory. */
  TreeNode childrenFrom(int start) {
    return directory(
        flags & RIGHT,
        link,
        KeyBlock.of(keys.toArray(firstKey() + start - 1, keys.count)),
        Arrays.copyOfRange(children, start, children.length));
  }

  /** This directory with another bound between a child and the next. */
  TreeNode withHighOf(int child, byte[] high) {
    byte[][] bounds = keys.toArray(0, keys.count);
    bounds[firstKey() + child] = high;
    return directory(flags, link, KeyBlock.of(bounds), children);
  }

  /** This node with another key in the place of a bound, which must keep the order. */
  TreeNode withKey(byte[] bound, byte[] replacement) {
    byte[][] all = keys.toArray(0, keys.count);
    all[keys.search(bound)] = replacement;
    return new TreeNode(flags, link, KeyBlock.of(all), children, records);
  }

  /** This leaf without a high bound that has no record, so that its last record is the bound. */
  TreeNode boundedByLastRecord() {
    return leaf(
        flags | LAST_KEY_TWICE, link, KeyBlock.of(keys.toArray(0, keys.count - 1)), records);
  }

  /** This directory after a child has taken over the keys of the next. */
  TreeNode withoutChildAfter(int child) {
    int bound = firstKey() + child;
    long[] others = new long[children.length - 1];
    Arrays.setAll(others, i -> children[i <= child ? i : i + 1]);
    return directory(
        flags, link, concat(keys.toArray(0, bound), keys.toArray(bound + 1, keys.count)), others);
  }

  private static KeyBlock concat(byte[][] first, byte[][] second) {
    byte[][] all = Arrays.copyOf(first, first.length + second.length);
    System.arraycopy(second, 0, all, first.length, second.length);
    return KeyBlock.of(all);
  }

  private static final class NodeSerializer implements Serializer<TreeNode> {
    /** The most that the head, the link or a child takes. */
    private static final int NUMBER_BYTES = 10;

    private final KeySerializer keys = new KeySerializer();
    private final RecordSerializer records = new RecordSerializer();

    @Override
    public void serialize(DataOutput2 out, TreeNode node) throws IOException {
      out.ensureAvail(
          NUMBER_BYTES * (2 + node.children.length)
              + node.keys.raw.length
              + node.records.raw.length);
      out.packInt(DataIO.parity1Set((node.keys.count << 4 | node.flags) << 1));
      if ((node.flags & RIGHT) == 0) {
        out.packLong(node.link);
      }
      keys.valueArraySerialize(out, node.keys);
      out.packLongArray(node.children, 0, node.children.length);
      records.valueArraySerialize(out, node.records);
    }

    @Override
    public TreeNode deserialize(DataInput2 input, int available) throws IOException {
      int head = DataIO.parity1Get(input.unpackInt()) >>> 1;
      int flags = head & 0xF;
      int count = head >>> 4;
      long link = (flags & RIGHT) != 0 ? 0 : input.unpackLong();
      KeyBlock block = (KeyBlock) keys.valueArrayDeserialize(input, count);
      int edges = Integer.bitCount(flags & (LEFT | RIGHT));
      if ((flags & DIRECTORY) == 0) {
        int present = recordCount(flags, count);
        return leaf(
            flags, link, block, (RecordBlock) records.valueArrayDeserialize(input, present));
      }
      long[] children = new long[count - 1 + edges];
      input.unpackLongArray(children, 0, children.length);
      return directory(flags, link, block, children);
    }
  }
}
