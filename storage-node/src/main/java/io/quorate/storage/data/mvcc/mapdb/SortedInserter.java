package io.quorate.storage.data.mvcc.mapdb;

import static io.quorate.storage.data.mvcc.mapdb.TreeNode.LAST_KEY_TWICE;
import static io.quorate.storage.data.mvcc.mapdb.TreeNode.LEFT;
import static io.quorate.storage.data.mvcc.mapdb.TreeNode.RIGHT;

import io.quorate.proto.bytes.ByteWriter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.mapdb.DataInput2;
import org.mapdb.DataOutput2;
import org.mapdb.Serializer;
import org.mapdb.Store;

/**
 * Bulk insertion into MapDB's B-link tree: merges ascending keys into it in one descent, which
 * reads and writes each affected node once. A node that overflows is split into as many nodes as it
 * needs.
 *
 * <p>Readers need no lock, because the writes follow the order of Lehman and Yao (1981). The new
 * nodes of a split are written first, while nothing refers to them. One update then shrinks the
 * original node and links it to them, and the parent learns of them last. A reader that comes from
 * the old parent follows the links.
 *
 * <p>For the tree's only writer, so every node has an entry in its parent between two insertions.
 * MapDB's cached list of each level's leftmost node misses the levels that are added here. That is
 * harmless: it needs the upper levels only when another writer has split the root during its put.
 */
final class SortedInserter {
  /** The most records of a leaf that MapDB does not split: it also counts both bounds. */
  static final int LEAF_RECORDS = CurrentTree.NODE_SIZE - 3;

  static final int DIRECTORY_CHILDREN = CurrentTree.NODE_SIZE - 2;

  /** Provides the records. It is called once for each key, in ascending order. */
  interface Records {
    /**
     * Returns the key's new record, or null to leave the key as it is.
     *
     * @param present the key's current record; null when the key is absent
     * @param isAdjacent true only if the tree has no key between the previous call's key and this
     */
    byte @Nullable [] next(byte[] key, byte @Nullable [] present, boolean isAdjacent);
  }

  /** A directory's entry for a node; {@code high} is null for the rightmost node of a level. */
  private record Child(byte @Nullable [] high, long recid) {}

  /** Builds the node that takes the entries {@code from..to-1} of a split. */
  private interface Piece {
    NewNode of(int from, int to, int edges, long link);
  }

  /** A node, and apart from it the records of a leaf, which need no block of their own. */
  private record NewNode(TreeNode withoutRecords, List<byte[]> records) {}

  /** Passes MapDB each node in the same array, with room for its checksum. */
  private static final class NodeBuffer implements Serializer<NewNode> {
    private final ByteWriter bytes = new ByteWriter(4 << 10);

    @Override
    public void serialize(DataOutput2 out, NewNode node) throws IOException {
      TreeNode.SERIALIZER.serialize(out, node.withoutRecords());
      bytes.clear();
      RecordBlock.write(node.records(), bytes.raw(out.buf, 0, out.pos));
      out.pos = bytes.size();
      out.buf = bytes.i32(0).array();
    }

    @Override
    public NewNode deserialize(DataInput2 input, int available) {
      throw new UnsupportedOperationException("nodes are read as TreeNode");
    }
  }

  private final Store store;
  private final List<byte[]> keys;
  private final Records source;
  private final NodeBuffer buffer = new NodeBuffer();

  private SortedInserter(Store store, List<byte[]> keys, Records source) {
    this.store = store;
    this.keys = keys;
    this.source = source;
  }

  /**
   * Inserts or replaces records.
   *
   * @param rootRecidRecid the record that holds the id of the root
   * @param keys distinct and ascending
   */
  static void insert(Store store, long rootRecidRecid, List<byte[]> keys, Records source) {
    if (keys.isEmpty()) {
      return;
    }
    for (int i = 1; i < keys.size(); i++) {
      if (Arrays.compareUnsigned(keys.get(i - 1), keys.get(i)) >= 0) {
        throw new IllegalArgumentException("keys do not ascend");
      }
    }
    SortedInserter inserter = new SortedInserter(store, keys, source);
    List<Child> level = inserter.merge(TreeNode.root(store, rootRecidRecid), 0, keys.size());
    if (level.isEmpty()) {
      return;
    }
    while (level.size() > 1) {
      level = inserter.writeDirectory(0, LEFT | RIGHT, 0, null, level);
    }
    store.update(rootRecidRecid, level.get(0).recid(), Serializer.RECID);
  }

  /**
   * Merges the keys {@code from..to-1} into a subtree.
   *
   * @return the entries that replace the node's entry in its parent; empty if it was not split
   */
  private List<Child> merge(long recid, int from, int to) {
    TreeNode node = TreeNode.read(store, recid, TreeNode.SERIALIZER);
    if ((node.flags() & RIGHT) == 0 && node.keys().search(keys.get(to - 1)) < -node.keys().count) {
      throw new IllegalStateException("node " + recid + " ends before its entry in the parent");
    }
    List<Child> pieces =
        node.isDirectory()
            ? mergeDirectory(recid, node, from, to)
            : mergeLeaf(recid, node, from, to);
    return pieces.size() > 1 ? pieces : List.of();
  }

  private List<Child> mergeDirectory(long recid, TreeNode node, int from, int to) {
    List<Child> children = new ArrayList<>();
    int copied = 0;
    int start = from;
    while (start < to) {
      int child = node.childOf(keys.get(start));
      int end = start + 1 == to ? to : firstAbove(node.highOf(child), start + 1, to);
      List<Child> pieces = merge(node.children()[child], start, end);
      if (!pieces.isEmpty()) {
        copyChildren(node, copied, child, children);
        children.addAll(pieces);
        copied = child + 1;
      }
      start = end;
    }
    if (children.isEmpty()) {
      return children;
    }
    copyChildren(node, copied, node.children().length, children);
    return writeDirectory(recid, node.flags(), node.link(), node.low(), children);
  }

  private int firstAbove(byte @Nullable [] high, int from, int to) {
    if (high == null) {
      return to;
    }
    int at = Collections.binarySearch(keys.subList(from, to), high, Arrays::compareUnsigned);
    return from + (at < 0 ? -at - 1 : at + 1);
  }

  private static void copyChildren(TreeNode node, int from, int to, List<Child> children) {
    for (int child = from; child < to; child++) {
      children.add(new Child(node.highOf(child), node.children()[child]));
    }
  }

  private List<Child> mergeLeaf(long recid, TreeNode leaf, int from, int to) {
    int count = leaf.records().count;
    byte[][] present = leaf.keys().toArray(leaf.firstKey(), leaf.firstKey() + count);
    List<byte[]> merged = new ArrayList<>(count + to - from);
    List<byte[]> records = new ArrayList<>(count + to - from);
    int copied = 0;
    boolean isChanged = false;
    for (int index = from; index < to; index++) {
      byte[] key = keys.get(index);
      int order = 1;
      int copiedBefore = copied;
      while (copied < count && (order = Arrays.compareUnsigned(present[copied], key)) < 0) {
        merged.add(present[copied]);
        records.add(leaf.records().get(copied++));
      }
      boolean isAdjacent = index > from && copied == copiedBefore;
      byte @Nullable [] old = order == 0 ? leaf.records().get(copied++) : null;
      byte @Nullable [] next = source.next(key, old, isAdjacent);
      isChanged |= next != null;
      byte @Nullable [] record = next == null ? old : next;
      if (record != null) {
        merged.add(key);
        records.add(record);
      }
    }
    if (!isChanged) {
      return List.of();
    }
    while (copied < count) {
      merged.add(present[copied]);
      records.add(leaf.records().get(copied++));
    }
    return writeLeaf(recid, leaf, merged, records);
  }

  private List<Child> writeLeaf(
      long recid, TreeNode leaf, List<byte[]> merged, List<byte[]> records) {
    int count = merged.size();
    byte @Nullable [] low = leaf.low();
    byte @Nullable [] high = leaf.high();
    boolean isHighAbsent = high != null && !Arrays.equals(high, merged.get(count - 1));
    // An overwrite never splits a leaf, although the bulk loader's leaves may be larger.
    int capacity = Math.max(LEAF_RECORDS, leaf.records().count);
    Piece piece =
        (from, to, edges, link) -> {
          List<byte[]> own = new ArrayList<>(to - from + 2);
          addIfPresent(from == 0 ? low : merged.get(from - 1), own);
          own.addAll(merged.subList(from, to));
          boolean endsWithBound = to == count && isHighAbsent;
          addIfPresent(endsWithBound ? high : null, own);
          int twice = endsWithBound || (edges & RIGHT) != 0 ? 0 : LAST_KEY_TWICE;
          KeyBlock block = KeyBlock.of(own.toArray(byte[][]::new));
          return new NewNode(
              TreeNode.leaf(edges | twice, link, block, RecordBlock.EMPTY),
              records.subList(from, to));
        };
    int pieces = count <= capacity ? 1 : nodesFor(count, LEAF_RECORDS);
    return write(recid, leaf.flags(), leaf.link(), count, pieces, piece);
  }

  /**
   * @param recid 0 for a new level above the root
   */
  private List<Child> writeDirectory(
      long recid, int flags, long neighbour, byte @Nullable [] low, List<Child> children) {
    Piece piece =
        (from, to, edges, link) -> {
          List<byte[]> own = new ArrayList<>(to - from + 1);
          addIfPresent(from == 0 ? low : children.get(from - 1).high(), own);
          long[] recids = new long[to - from];
          for (int child = from; child < to; child++) {
            addIfPresent(children.get(child).high(), own);
            recids[child - from] = children.get(child).recid();
          }
          KeyBlock block = KeyBlock.of(own.toArray(byte[][]::new));
          return new NewNode(TreeNode.directory(edges, link, block, recids), List.of());
        };
    int count = children.size();
    return write(recid, flags, neighbour, count, nodesFor(count, DIRECTORY_CHILDREN), piece);
  }

  /**
   * Spreads a node's entries evenly over several nodes, and writes these from right to left. The
   * first takes the original's place.
   */
  private List<Child> write(
      long recid, int flags, long neighbour, int entries, int pieces, Piece piece) {
    Child[] written = new Child[pieces];
    long link = neighbour;
    for (int i = pieces - 1; i >= 0; i--) {
      int edges = flags & ((i == 0 ? LEFT : 0) | (i == pieces - 1 ? RIGHT : 0));
      int from = (int) ((long) entries * i / pieces);
      int to = (int) ((long) entries * (i + 1) / pieces);
      NewNode node = piece.of(from, to, edges, link);
      if (i == 0 && recid != 0) {
        store.update(recid, node, buffer);
        link = recid;
      } else {
        link = store.put(node, buffer);
      }
      written[i] = new Child(node.withoutRecords().high(), link);
    }
    return Arrays.asList(written);
  }

  private static int nodesFor(int entries, int capacity) {
    return (entries + capacity - 1) / capacity;
  }

  private static void addIfPresent(byte @Nullable [] key, List<byte[]> keys) {
    if (key != null) {
      keys.add(key);
    }
  }
}
