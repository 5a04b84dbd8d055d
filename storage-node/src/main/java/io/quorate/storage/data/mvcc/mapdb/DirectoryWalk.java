package io.quorate.storage.data.mvcc.mapdb;

import java.io.IOException;
import java.util.function.IntConsumer;
import org.mapdb.DataIO;
import org.mapdb.DataInput2;
import org.mapdb.StoreBinaryGetLong;

/**
 * Reads every directory node of a tree, level by level, so that its checksum is checked. A scan
 * reads all leaves, but follows their links and skips most directory nodes. The tree may change
 * meanwhile, because MapDB never frees a node.
 */
final class DirectoryWalk implements StoreBinaryGetLong {
  private static final KeySerializer KEYS = new KeySerializer();
  private static final long NO_NODE = 0;

  // Of the node that was read last.
  private long firstChild;
  private int bytes;

  private DirectoryWalk() {}

  /**
   * @param pace is called with the size of each node
   */
  static void run(CheckedStore store, long root, IntConsumer pace) {
    DirectoryWalk walk = new DirectoryWalk();
    for (long leftmost = root; leftmost != NO_NODE; ) {
      long next = store.getBinaryLong(leftmost, walk);
      leftmost = walk.firstChild;
      while (next != NO_NODE) {
        pace.accept(walk.bytes);
        next = store.getBinaryLong(next, walk);
      }
    }
  }

  /** Returns the right neighbour of a directory node. */
  @Override
  public long get(DataInput2 input, int size) throws IOException {
    bytes = size;
    firstChild = NO_NODE;
    int head = DataIO.parity1Get(input.unpackInt()) >>> 1;
    if ((head & TreeNode.DIRECTORY) == 0) {
      return NO_NODE;
    }
    long neighbour = (head & TreeNode.RIGHT) == 0 ? input.unpackLong() : NO_NODE;
    var unused = KEYS.valueArrayDeserialize(input, head >>> 4);
    firstChild = input.unpackLong();
    return neighbour;
  }
}
