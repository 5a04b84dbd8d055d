package io.quorate.storage.data.mvcc.mapdb;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import org.mapdb.BTreeMap;
import org.mapdb.Serializer;

/**
 * Merges the nodes that a deletion has left almost empty with their siblings, and frees them. MapDB
 * itself never does, so scans would walk through every leaf that has ever had a key.
 *
 * <p>A leaf with one record joins a sibling that has room, and an empty leaf joins any. A directory
 * with two children joins a sibling, or shares that sibling's children. So no leaf stays empty, and
 * the number of nodes follows the number of keys.
 *
 * <p>For the tree's only writer, so every node has an entry in its parent. Merges move keys to the
 * left, which a B-link tree's readers don't expect: see {@link CheckedStore#merges}.
 */
record NodeMerger(CheckedStore store, BTreeMap<byte[], byte[]> tree) {
  static final int MIN_RECORDS = 2;
  private static final int MIN_CHILDREN = 3;

  /** Bounds the work of one deletion. */
  private static final int MAX_PASSES = 4;

  /** Merges the nodes on the path to a key that need it. */
  void mergeAround(byte[] key) {
    boolean isUnfinished = true;
    for (int pass = 0; pass < MAX_PASSES && isUnfinished; pass++) {
      isUnfinished = mergeUpwards(pathTo(key), key);
    }
  }

  private record Stored(long recid, TreeNode node) {}

  private Stored read(long recid) {
    return new Stored(recid, TreeNode.read(store, recid, TreeNode.SERIALIZER));
  }

  /** The nodes from the key's leaf up to the root. */
  private Deque<Stored> pathTo(byte[] key) {
    Deque<Stored> path = new ArrayDeque<>();
    path.push(read(TreeNode.root(store, tree.getRootRecidRecid())));
    for (TreeNode node = path.element().node(); node.isDirectory(); node = path.element().node()) {
      path.push(read(node.children()[node.childOf(key)]));
    }
    return path;
  }

  /** Returns whether another pass may find more to merge. */
  private boolean mergeUpwards(Deque<Stored> path, byte[] key) {
    boolean isUnfinished = false;
    Stored child = path.pop();
    while (!path.isEmpty() && isSparse(child.node())) {
      Stored parent = path.pop();
      if (parent.node().size() == 1) {
        // The bulk loader leaves such directories at the right edge. This pass finds it siblings.
        isUnfinished = true;
        child = parent;
        continue;
      }
      int index = parent.node().childOf(key);
      int first = Math.max(0, index - 1);
      Stored left = index == 0 ? child : read(parent.node().children()[first]);
      Stored right = index == 0 ? read(parent.node().children()[1]) : child;
      if (!canJoin(left.node(), right.node())) {
        break;
      }
      TreeNode joined = left.node().joinedWith(right.node());
      isUnfinished |= isSparse(joined);
      long stamp = store.merges.writeLock();
      try {
        child = replace(parent, first, joined);
      } finally {
        store.merges.unlockWrite(stamp);
      }
    }
    return isUnfinished;
  }

  private static boolean isSparse(TreeNode node) {
    return node.size() < (node.isDirectory() ? MIN_CHILDREN : MIN_RECORDS);
  }

  private static boolean canJoin(TreeNode left, TreeNode right) {
    return left.isDirectory()
        || left.size() == 0
        || right.size() == 0
        || left.size() + right.size() <= SortedInserter.LEAF_RECORDS;
  }

  /**
   * Replaces the children {@code first} and {@code first + 1} by their union, and returns the
   * changed parent.
   */
  private Stored replace(Stored parent, int first, TreeNode joined) {
    long left = parent.node().children()[first];
    long right = parent.node().children()[first + 1];
    if (joined.isDirectory() && joined.size() > SortedInserter.DIRECTORY_CHILDREN) {
      int half = joined.size() / 2;
      write(left, joined.childrenBefore(half, right));
      write(right, joined.childrenFrom(half));
      return write(
          parent.recid(),
          parent.node().withHighOf(first, Objects.requireNonNull(joined.highOf(half - 1))));
    }
    Stored merged = write(left, joined);
    store.delete(right, TreeNode.SERIALIZER);
    if (!joined.isRoot()) {
      return write(parent.recid(), parent.node().withoutChildAfter(first));
    }
    store.update(tree.getRootRecidRecid(), left, Serializer.RECID);
    store.delete(parent.recid(), TreeNode.SERIALIZER);
    LeftEdgesField.clear(tree);
    return merged;
  }

  private Stored write(long recid, TreeNode node) {
    store.update(recid, node, TreeNode.SERIALIZER);
    return new Stored(recid, node);
  }
}
