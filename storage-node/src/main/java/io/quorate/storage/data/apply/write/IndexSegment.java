package io.quorate.storage.data.apply.write;

import io.quorate.storage.platform.memory.DirectBuffers;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;

/**
 * One part of a {@link RequestIndex}: a hash table of a fixed size for ids that were added one
 * after another. It uses linear probing, and is in direct memory unless it is tiny.
 *
 * <p>Consecutive ids form a block, of which only the first log index is kept. A slot has 32 bits:
 * 18 bits of the id's hash, and the number of its block. That number is stored plus one, so that a
 * used slot is never 0. Not thread-safe.
 */
final class IndexSegment {
  /** The most ids of a segment, which then takes 16 MiB. */
  static final int MAX_IDS = 3 << 20;

  private static final int BLOCK_BITS = 14;
  private static final int BLOCK_MASK = (1 << BLOCK_BITS) - 1;
  private static final int MAX_BLOCKS = BLOCK_MASK / 2;
  private static final int MIN_BLOCK_IDS = 32;
  private static final int MAX_HEAP_BYTES = 512;
  private static final int EMPTY = 0;

  private final int capacity;
  private final int slots;
  private final int blockIds;
  private final ByteBuffer table;
  private final long[] blockStarts;
  private int size;
  private long lastIndex;

  /** Creates a table that is three quarters full with this many ids. */
  IndexSegment(int capacity) {
    this.capacity = capacity;
    this.slots = capacity + capacity / 3;
    this.blockIds = Math.max(MIN_BLOCK_IDS, capacity / MAX_BLOCKS + 1);
    this.blockStarts = new long[capacity / blockIds + 1];
    int bytes = slots * Integer.BYTES;
    this.table =
        (bytes <= MAX_HEAP_BYTES ? ByteBuffer.allocate(bytes) : ByteBuffer.allocateDirect(bytes))
            .order(ByteOrder.nativeOrder());
  }

  boolean isFull() {
    return size == capacity;
  }

  int bytes() {
    return slots * Integer.BYTES;
  }

  /** The log index of the oldest id. */
  long firstIndex() {
    return blockStarts[0];
  }

  /** The log index of the newest id. */
  long lastIndex() {
    return lastIndex;
  }

  /** Adds an id whose log index is not below that of any other. */
  void add(long hash, long logIndex) {
    int block = size / blockIds;
    if (size++ % blockIds == 0) {
      blockStarts[block] = logIndex;
    }
    lastIndex = logIndex;
    int slot = firstSlot(hash);
    while (at(slot) != EMPTY) {
      slot = after(slot);
    }
    table.putInt(slot * Integer.BYTES, tag(hash) | (block + 1));
  }

  /** The content of the first slot that a search reads; 0 if it is empty. */
  int peek(long hash) {
    return at(firstSlot(hash));
  }

  /** Adds the log entries of each block that may have an id with this hash. */
  void addCandidates(long hash, List<RequestIndex.Candidate> candidates) {
    int tag = tag(hash);
    int slot = firstSlot(hash);
    for (int found = at(slot); found != EMPTY; slot = after(slot), found = at(slot)) {
      if ((found & ~BLOCK_MASK) == tag) {
        int block = (found & BLOCK_MASK) - 1;
        candidates.add(new RequestIndex.Candidate(blockStarts[block], endOf(block)));
      }
    }
  }

  /** The last log index that can have an id of a block. One entry can have ids of two blocks. */
  private long endOf(int block) {
    boolean isNewest = (block + 1) * blockIds >= size;
    return isNewest ? lastIndex : blockStarts[block + 1];
  }

  private static int tag(long hash) {
    return (int) hash & ~BLOCK_MASK;
  }

  private int firstSlot(long hash) {
    return (int) (((hash >>> Integer.SIZE) * slots) >>> Integer.SIZE);
  }

  private int after(int slot) {
    return slot + 1 == slots ? 0 : slot + 1;
  }

  private int at(int slot) {
    return table.getInt(slot * Integer.BYTES);
  }

  /** The segment must not be used afterwards. */
  void free() {
    if (table.isDirect()) {
      DirectBuffers.free(table);
    }
  }
}
