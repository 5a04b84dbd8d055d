package io.quorate.storage.data.mvcc.mapdb;

import io.quorate.proto.op.Keys;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Removes the names of deleted keys from a tree. The last key of a leaf stays as the bound between
 * two leaves when it is deleted, also in directories. The last live key of that leaf replaces it.
 */
record SeparatorErasure(CheckedStore store, long rootRecidRecid, NodeMerger merger) {
  /** Each merge removes a leaf or a level, so an empty leaf is gone long before. */
  private static final int MAX_MERGES = 1_024;

  /**
   * A part of the search.
   *
   * @param bounds the bounds that are no live keys
   * @param next where the search continues; null at the end
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Found(List<byte[]> bounds, byte @Nullable [] next) {}

  /** Searches the leaves from a key on, until it has so many bounds. For any thread. */
  Found find(byte[] from, int limit, IntConsumer pace) {
    List<byte[]> bounds = new ArrayList<>();
    byte @Nullable [] key = from;
    while (key != null && bounds.size() < limit) {
      TreeNode leaf = leafOf(key);
      byte @Nullable [] high = leaf.high();
      if (high != null && !hasLiveBound(leaf)) {
        bounds.add(high);
      }
      pace.accept(leaf.keys().raw.length + leaf.records().raw.length);
      key = high == null ? null : Keys.successor(high);
    }
    return new Found(bounds, key);
  }

  private static boolean hasLiveBound(TreeNode leaf) {
    return (leaf.flags() & TreeNode.LAST_KEY_TWICE) != 0;
  }

  private TreeNode leafOf(byte[] key) {
    // This descent holds no lock, and brings the path into the page cache.
    var _ = new Lookup(store, key, false).fromRoot(rootRecidRecid);
    long stamp = store.merges.readLock();
    try {
      TreeNode node = read(TreeNode.root(store, rootRecidRecid));
      while (node.isDirectory() || isAbove(key, node)) {
        node = read(isAbove(key, node) ? node.link() : node.children()[node.childOf(key)]);
      }
      return node;
    } finally {
      store.merges.unlockRead(stamp);
    }
  }

  private static boolean isAbove(byte[] key, TreeNode node) {
    byte @Nullable [] high = node.high();
    return high != null && Arrays.compareUnsigned(key, high) > 0;
  }

  private TreeNode read(long recid) {
    return TreeNode.read(store, recid, TreeNode.SERIALIZER);
  }

  /** Replaces a bound, unless it is gone or is a live key by now. For the tree's only writer. */
  void replace(byte[] bound) {
    for (int merges = 0; merges < MAX_MERGES; merges++) {
      TreeNode leaf = leafOf(bound);
      if (!Arrays.equals(leaf.high(), bound) || hasLiveBound(leaf)) {
        return;
      } else if (leaf.size() > 0) {
        replace(bound, leaf.keys().get(leaf.keys().count - 2));
        return;
      }
      merger.mergeAround(bound);
    }
    throw new IllegalStateException("an empty leaf can't be merged");
  }

  /** Changes the nodes on both sides of the bound, at each level that has it. */
  private void replace(byte[] bound, byte[] lastKey) {
    List<Long> recids = new ArrayList<>();
    List<TreeNode> changed = new ArrayList<>();
    long recid = TreeNode.root(store, rootRecidRecid);
    for (boolean isDirectory = true; isDirectory; ) {
      TreeNode node = read(recid);
      isDirectory = node.isDirectory();
      if (node.keys().search(bound) >= 0) {
        recids.add(recid);
        changed.add(isDirectory ? node.withKey(bound, lastKey) : node.boundedByLastRecord());
      }
      if (Arrays.equals(node.high(), bound)) {
        recids.add(node.link());
        changed.add(read(node.link()).withKey(bound, lastKey));
      }
      recid = isDirectory ? node.children()[node.childOf(bound)] : recid;
    }
    long stamp = store.merges.writeLock();
    try {
      for (int i = 0; i < recids.size(); i++) {
        store.update(recids.get(i), changed.get(i), TreeNode.SERIALIZER);
      }
    } finally {
      store.merges.unlockWrite(stamp);
    }
  }
}
