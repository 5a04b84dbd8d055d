package io.quorate.storage.data.mvcc.mapdb;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import org.mapdb.DataIO;
import org.mapdb.DataInput2;
import org.mapdb.DataOutput2;
import org.mapdb.Serializer;
import org.mapdb.StoreBinaryGetLong;

/**
 * Finds a key's record. The thread that writes can then write or remove it without a second descent
 * of the tree, if nothing was written since.
 *
 * <p>The layout of a node is that of MapDB 3.1: its packed head, the link to its right neighbour,
 * keys as {@link KeyBlock}, children as packed longs or records as {@link RecordBlock}. Readers use
 * this class too, because MapDB's own lookup reaches most nodes through their left neighbours.
 */
final class Lookup implements StoreBinaryGetLong {
  private static final int FLAGS = 0xF;
  private static final int NO_NODE = -1;

  private static final KeySerializer KEYS = new KeySerializer();
  private static final ByteBuffer NO_BYTES = ByteBuffer.allocate(0);

  /** Passes MapDB a serialized node that has room for its checksum, which avoids a copy. */
  private static final Serializer<byte[]> WHOLE =
      new Serializer<>() {
        @Override
        public void serialize(DataOutput2 out, byte[] node) {
          out.buf = node;
          out.pos = node.length - CheckedStore.CHECKSUM_BYTES;
        }

        @Override
        public byte[] deserialize(DataInput2 input, int available) {
          throw new UnsupportedOperationException("leaves are read to find a key");
        }
      };

  private final CheckedStore store;
  private final byte[] key;
  private final boolean toWrite;
  private byte @Nullable [] record;

  // The leaf that the key belongs in, for writing; it has no keys while the tree is empty.
  private long recid;
  private int flags;
  private long neighbour;
  private KeyBlock keys = KeyBlock.EMPTY;

  // The leaf's records in the store's buffer; valid until the writer's next lookup.
  private ByteBuffer records = NO_BYTES;
  private int recordsAt;
  private int present;

  /** The key's index in the leaf; when absent, -1 minus the insertion point. */
  private int found;

  /**
   * @param toWrite whether {@link #put} or {@link #remove} may be called
   */
  Lookup(CheckedStore store, byte[] key, boolean toWrite) {
    this.store = store;
    this.key = key;
    this.toWrite = toWrite;
  }

  /** For the writer: searches from a node above the key's leaf, or from that leaf. */
  Lookup from(long node) {
    for (long next = node; next != NO_NODE; ) {
      recid = next;
      next = store.getForUpdate(recid, this);
    }
    return this;
  }

  /** For a reader: searches from the root. Returns false if nodes were merged since the stamp. */
  boolean tryFromRoot(long rootRecidRecid, long stamp) {
    long next = TreeNode.root(store, rootRecidRecid);
    while (next != NO_NODE && next != CheckedStore.MERGED) {
      recid = next;
      next = store.getNode(recid, this, stamp);
    }
    return next == NO_NODE;
  }

  /** For a reader: searches from the root, and once more if a merge has interfered. */
  Lookup fromRoot(long rootRecidRecid) {
    if (!tryFromRoot(rootRecidRecid, store.merges.tryOptimisticRead())) {
      long stamp = store.merges.readLock();
      try {
        var _ = tryFromRoot(rootRecidRecid, stamp);
      } finally {
        store.merges.unlockRead(stamp);
      }
    }
    return this;
  }

  /** The number of records that the leaf had when it was found. */
  int recordCount() {
    return present;
  }

  /** The record id of the leaf that was found. */
  long leaf() {
    return recid;
  }

  /**
   * Whether another key certainly belongs in the same leaf, provided that it was not split since. A
   * leaf's first and last key are its bounds, except at the edges of the tree.
   */
  boolean covers(byte[] other) {
    int at = keys.search(other);
    boolean isBelow = at == 0 || at == -1;
    boolean isAbove = at < -keys.count;
    return (!isBelow || (flags & TreeNode.LEFT) != 0) && (!isAbove || neighbour == NO_NODE);
  }

  /** Whether this lookup is for that array, by identity; its content may have changed since. */
  @SuppressWarnings("ReferenceEquality") // The same array spares comparing its bytes.
  boolean isOf(byte[] sought) {
    return key == sought;
  }

  /** The key's record; null when the key is absent. */
  byte @Nullable [] record() {
    return record;
  }

  /**
   * Writes the key's record. Returns false if MapDB must do it: the leaf is empty or must be split,
   * or the key is its bound.
   */
  boolean put(byte[] next) {
    boolean isNew = record == null;
    if (isNew && (found >= 0 || keys.count == 0 || !hasSpace())) {
      return false;
    }
    int index = isNew ? -found - 1 : found;
    if (isNew) {
      keys = (KeyBlock) KEYS.valueArrayPut(keys, index, key);
    }
    int at = recordIndex(index);
    writeLeaf(at, isNew ? at : at + 1, next);
    return true;
  }

  /**
   * Removes the key's record. Returns false if the key is absent or the leaf's only key. MapDB
   * stores a node without keys in its index, and needs a longer array than {@link #WHOLE} passes.
   */
  boolean remove() {
    if (record == null || keys.count == 1) {
      return false;
    }
    if ((flags & TreeNode.LAST_KEY_TWICE) != 0 && found == keys.count - 1) {
      // The key stays as the leaf's high bound.
      flags &= ~TreeNode.LAST_KEY_TWICE;
    } else {
      keys = (KeyBlock) KEYS.valueArrayDeleteValue(keys, found + 1);
    }
    int at = recordIndex(found);
    writeLeaf(at, at + 1, null);
    return true;
  }

  /** Writes the leaf with the records {@code from..to-1} replaced by one, or by none. */
  private void writeLeaf(int from, int to, byte @Nullable [] next) {
    DataOutput2 head = head();
    int front = head.pos + keys.raw.length;
    byte[] node =
        RecordBlock.splice(
            front, CheckedStore.CHECKSUM_BYTES, records, recordsAt, present, from, to, next);
    System.arraycopy(head.buf, 0, node, 0, head.pos);
    System.arraycopy(keys.raw, 0, node, head.pos, keys.raw.length);
    store.update(recid, node, WHOLE);
  }

  private DataOutput2 head() {
    DataOutput2 head = new DataOutput2();
    try {
      head.packInt(DataIO.parity1Set((keys.count << 4 | flags) << 1));
      if (neighbour != NO_NODE) {
        head.packLong(neighbour);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("writing to memory failed", e);
    }
    return head;
  }

  private boolean hasSpace() {
    return keys.count + 1 + (flags & TreeNode.LAST_KEY_TWICE) < CurrentTree.NODE_SIZE;
  }

  /** The first key is only a bound, except in the leftmost leaf. */
  private int recordIndex(int keyIndex) {
    return (flags & TreeNode.LEFT) != 0 ? keyIndex : keyIndex - 1;
  }

  /** Called by MapDB with a node's bytes; returns the next node. */
  @Override
  public long get(DataInput2 input, int size) throws IOException {
    int head = DataIO.parity1Get(input.unpackInt()) >>> 1;
    int count = head >>> 4;
    if (count == 0) {
      return NO_NODE;
    }
    int left = (head & TreeNode.LEFT) / TreeNode.LEFT;
    int right = (head & TreeNode.RIGHT) / TreeNode.RIGHT;
    neighbour = right == 1 ? NO_NODE : input.unpackLong();
    int keysAt = input.getPos();
    found = KEYS.valueArrayBinarySearch(key, input, count, KEYS);
    if ((head & TreeNode.DIRECTORY) != 0) {
      int child = Math.max(0, (found < 0 ? -found - 1 : found) - 1 + left);
      if (child >= count - 1 + left + right) {
        return neighbour;
      }
      input.unpackLongSkip(child);
      return input.unpackLong();
    }
    if (found < -count && neighbour != NO_NODE) {
      return neighbour;
    }
    flags = head & FLAGS;
    present = count - 2 + left + right + (head & TreeNode.LAST_KEY_TWICE);
    records = BlockSerializer.buffer(input);
    recordsAt = input.getPos();
    int at = recordIndex(found);
    if (at >= 0 && at < present) {
      record = RecordBlock.get(records, recordsAt, present, at);
    }
    if (toWrite) {
      input.setPos(keysAt);
      keys = (KeyBlock) KEYS.valueArrayDeserialize(input, count);
    }
    return NO_NODE;
  }
}
