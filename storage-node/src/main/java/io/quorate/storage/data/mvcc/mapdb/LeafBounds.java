package io.quorate.storage.data.mvcc.mapdb;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Finds where a chunk of a reverse scan begins. MapDB's descending iterators are not safe under
 * writes, so a reverse scan reads ascending chunks from the end of its range to the start; this
 * looks at the directory nodes for a key some leaves before the end.
 *
 * <p>Any key below the end gives correct results; a good one gives chunks of a useful size. So
 * concurrent splits do no harm. Merges wait for the one descent.
 */
record LeafBounds(CheckedStore store, long rootRecidRecid) {
  /**
   * A key {@code >= start} and, when start is below end, {@code < end}.
   *
   * @param end empty for no end
   * @param leaves how many leaves to go back, if the directory node has that many
   */
  byte[] before(byte[] end, byte[] start, int leaves) {
    long stamp = store.merges.readLock();
    try {
      return descend(end, start, leaves);
    } finally {
      store.merges.unlockRead(stamp);
    }
  }

  private byte[] descend(byte[] end, byte[] start, int leaves) {
    byte[] best = start;
    long root = TreeNode.root(store, rootRecidRecid);
    TreeNode node = TreeNode.read(store, root, TreeNode.SERIALIZER);
    while (node.isDirectory()) {
      int last = node.children().length - 1;
      int child = end.length == 0 ? last : Math.min(last, node.childOf(end));
      byte @Nullable [] bound = child <= leaves ? node.low() : node.highOf(child - leaves - 1);
      if (bound != null
          && Arrays.compareUnsigned(bound, best) > 0
          && RevisionReader.isBefore(bound, end)) {
        best = bound;
      }
      node = TreeNode.read(store, node.children()[child], TreeNode.SERIALIZER);
    }
    return best;
  }
}
