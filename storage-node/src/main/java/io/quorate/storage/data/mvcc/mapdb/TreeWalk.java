package io.quorate.storage.data.mvcc.mapdb;

import io.quorate.proto.bytes.ByteReader;
import io.quorate.storage.data.mvcc.RowView;
import io.quorate.storage.data.mvcc.StoreDamagedException;
import java.io.IOException;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.mapdb.DataIO;
import org.mapdb.DataInput2;
import org.mapdb.StoreBinaryGetLong;

/**
 * A depth-first traversal that reads each {@link TreeNode} once, and passes on the rows in the
 * checked copy of their leaf. It runs in a cold JVM, so it has few methods, and creates objects for
 * a key only if its value is large.
 *
 * <p>A node that has lost a write still has a valid checksum. So each node must also be the one
 * that its left neighbour links to, and must end at the bound that its parent has for it.
 *
 * <p>An instance reads one level. The tree must not change meanwhile.
 */
final class TreeWalk implements StoreBinaryGetLong {
  private static final long BEFORE_FIRST = -1;
  private static final long AFTER_LAST = -2;

  /** Ends the descent if stale directories form a cycle. */
  private static final int MAX_DEPTH = 64;

  private final CheckedStore store;
  private final Consumer<RowView> visitor;
  private final int depth;
  private final RowView row = new RowView();
  private final KeyBlock.Cursor keys = new KeyBlock.Cursor();
  private @Nullable TreeWalk below;

  // The last node that was read. Only a directory's bytes outlast the next read of the store.
  private byte[] node = new byte[0];
  private int flags;
  private int keyCount;
  private int keysEnd;
  private long link = BEFORE_FIRST;
  private long[] children = new long[0];

  private TreeWalk(CheckedStore store, Consumer<RowView> visitor, int depth) {
    this.store = store;
    this.visitor = visitor;
    this.depth = depth;
  }

  static void run(CheckedStore store, long root, Consumer<RowView> visitor) {
    new TreeWalk(store, visitor, 0).visit(root, null);
  }

  /**
   * @param high is at the node's bound in its parent; null for the rightmost node
   */
  private void visit(long recid, KeyBlock.@Nullable Cursor high) {
    long expected = link;
    var unused = store.getBinaryLong(recid, this);
    boolean isLinked = expected == (firstKey() == 0 ? BEFORE_FIRST : recid);
    if (!isLinked || !endsAt(high) || depth > MAX_DEPTH) {
      throw new StoreDamagedException(
          "node " + recid + " of the tree does not match its parent or its neighbour");
    }
    if ((flags & TreeNode.DIRECTORY) != 0) {
      visitChildren();
    } else {
      visitRows();
    }
  }

  @Override
  public long get(DataInput2 input, int size) throws IOException {
    int head = DataIO.parity1Get(input.unpackInt()) >>> 1;
    flags = head & 0xF;
    keyCount = head >>> 4;
    link = (flags & TreeNode.RIGHT) != 0 ? AFTER_LAST : input.unpackLong();
    boolean isDirectory = (flags & TreeNode.DIRECTORY) != 0;
    byte[] checked = BlockSerializer.buffer(input).array();
    node = isDirectory ? Arrays.copyOf(checked, size) : checked;
    keysEnd = keyCount == 0 ? input.getPos() : keys.open(node, input.getPos(), keyCount);
    if (isDirectory) {
      children = new long[keyCount - firstKey() + (link == AFTER_LAST ? 1 : 0)];
      input.setPos(keysEnd);
      input.unpackLongArray(children, 0, children.length);
    }
    return link;
  }

  private int firstKey() {
    return (flags & TreeNode.LEFT) != 0 ? 0 : 1;
  }

  private boolean endsAt(KeyBlock.@Nullable Cursor high) {
    if (high == null || link == AFTER_LAST) {
      return high == null && link == AFTER_LAST;
    }
    keys.moveTo(keyCount - 1);
    return keys.hasKeyOf(high);
  }

  private void visitChildren() {
    if (below == null) {
      below = new TreeWalk(store, visitor, depth + 1);
    }
    int bound = firstKey();
    for (long child : children) {
      boolean isBounded = bound < keyCount;
      if (isBounded) {
        keys.moveTo(bound++);
      }
      below.visit(child, isBounded ? keys : null);
    }
  }

  /** Reads the leaf's {@link RecordBlock} from its first record to its last. */
  private void visitRows() {
    int count = TreeNode.recordCount(flags, keyCount);
    int firstKey = firstKey();
    int recordsAt = keysEnd + Integer.BYTES * count;
    ByteReader in = new ByteReader(node, recordsAt, node.length - recordsAt);
    row.key = keys.key;
    for (int i = 0; i < count; i++) {
      keys.moveTo(firstKey + i);
      row.keyLength = keys.length;
      int versionFlags = in.u8();
      VersionCodec.decodeHead(versionFlags, in, row);
      int end = recordsAt + DataIO.getInt(node, keysEnd + Integer.BYTES * i);
      int valueLength = end - (node.length - in.remaining());
      row.setValue(node, in.skip(valueLength), valueLength);
      if (VersionCodec.isExternal(versionFlags)) {
        readLargeValue();
      }
      visitor.accept(row);
    }
  }

  private void readLargeValue() {
    byte[] ids = Arrays.copyOfRange(node, row.valueOffset, row.valueOffset + row.valueLength);
    byte @Nullable [] value =
        new LargeValues(store).get(ids, Arrays.copyOf(row.key, row.keyLength), row.modRevision);
    if (value == null) {
      throw CurrentTree.lostValue();
    }
    row.setValue(value, 0, value.length);
  }
}
