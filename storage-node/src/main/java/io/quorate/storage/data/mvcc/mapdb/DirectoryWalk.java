package io.quorate.storage.data.mvcc.mapdb;

import io.quorate.proto.op.Keys;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads every directory node of a tree, so that its checksum is checked. A scan reads all leaves,
 * but follows their links and skips most directory nodes. The tree may change meanwhile, so the
 * walk descends from the root to each of the lowest directories, and keeps only a key in between.
 */
final class DirectoryWalk {
  private DirectoryWalk() {}

  /**
   * @param pace is called with about the size of each of the lowest directories
   */
  static void run(CheckedStore store, long rootRecidRecid, IntConsumer pace) {
    byte @Nullable [] key = new byte[0];
    while (key != null) {
      TreeNode lowest = lowestDirectory(store, rootRecidRecid, key);
      pace.accept(lowest.keys().raw.length + Long.BYTES * lowest.size());
      byte @Nullable [] high = lowest.high();
      key = high == null ? null : Keys.successor(high);
    }
  }

  /** The parent of a key's leaf, or the root if that is a leaf. */
  private static TreeNode lowestDirectory(CheckedStore store, long rootRecidRecid, byte[] key) {
    long stamp = store.merges.readLock();
    try {
      TreeNode node =
          TreeNode.read(store, TreeNode.root(store, rootRecidRecid), TreeNode.SERIALIZER);
      TreeNode lowest = node;
      while (node.isDirectory()) {
        lowest = node;
        int child = node.childOf(key);
        node =
            TreeNode.read(
                store,
                child < node.size() ? node.children()[child] : node.link(),
                TreeNode.SERIALIZER);
      }
      return lowest;
    } finally {
      store.merges.unlockRead(stamp);
    }
  }
}
