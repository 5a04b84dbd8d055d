package io.quorate.storage.data.mvcc.mapdb;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The slots of a {@link Segment} that can still change. A slot has the capacity of a size class, so
 * a freed one fits the next record of that class. Not thread-safe.
 */
final class SlotTable {
  static final int NO_SLOT = -1;
  static final int ALIGNMENT_BITS = 5;

  /** An entry of a segment's list: {@code id:i32 offset:i32 size:i32}. */
  static final int ENTRY_BYTES = 12;

  /** Each doubling of the size has 16 classes, which waste 3 % on average. */
  private static final int CLASS_BITS = 4;

  private static final int CLASSES = (Integer.SIZE + 1) << CLASS_BITS;

  /**
   * Smaller records are mostly directory nodes. They fill pages of their own, which stay cached
   * when the leaves don't.
   */
  private static final int SMALL_BYTES = 1 << 10;

  private static final int PAGE_BYTES = 4 << 10;

  private final int limit;
  private final int[] firstFree = new int[CLASSES];
  private int[] offsets = new int[64];

  /** 0 in a free slot. */
  private int[] ids = new int[64];

  /** A free slot has the next free one of its class here. */
  private int[] sizes = new int[64];

  private int count;
  private int end;

  SlotTable(int limit) {
    this.limit = limit;
    Arrays.fill(firstFree, NO_SLOT);
  }

  private static int stepBits(int size) {
    return Math.max(ALIGNMENT_BITS, 31 - Integer.numberOfLeadingZeros(size) - CLASS_BITS);
  }

  /** The bytes that a record of this size occupies. */
  static int capacity(int size) {
    int step = 1 << stepBits(size);
    return (Math.max(size, 1) + step - 1) & -step;
  }

  private static int classOf(int size) {
    int bits = stepBits(size);
    return ((bits - ALIGNMENT_BITS) << CLASS_BITS) + (capacity(size) >> bits);
  }

  /** The end of the last slot. */
  int end() {
    return end;
  }

  /** Puts a record into a free slot, and returns its offset or {@link #NO_SLOT}. */
  int take(int id, int size) {
    int sizeClass = classOf(size);
    int slot = firstFree[sizeClass];
    if (slot == NO_SLOT) {
      return NO_SLOT;
    }
    firstFree[sizeClass] = sizes[slot];
    ids[slot] = id;
    sizes[slot] = size;
    return offsets[slot];
  }

  /** The bytes that {@link #grow} adds for a record of a size; 0 if the segment is full. */
  int growth(int size) {
    int capacity = capacity(size);
    int wanted = capacity < SMALL_BYTES ? PAGE_BYTES / capacity : 1;
    return Math.min(wanted, (limit - end) / capacity) * capacity;
  }

  /** Appends free slots for records of a size. */
  void grow(int size) {
    int capacity = capacity(size);
    int added = growth(size) / capacity;
    if (count + added > ids.length) {
      int length = 2 * (count + added);
      offsets = Arrays.copyOf(offsets, length);
      ids = Arrays.copyOf(ids, length);
      sizes = Arrays.copyOf(sizes, length);
    }
    for (int i = 0; i < added; i++) {
      offsets[count] = end;
      end += capacity;
      push(count++, size);
    }
  }

  /** Changes a record's size within its class. */
  void resize(int offset, int size) {
    sizes[slotAt(offset)] = size;
  }

  void free(int offset) {
    int slot = slotAt(offset);
    push(slot, sizes[slot]);
  }

  private int slotAt(int offset) {
    return Arrays.binarySearch(offsets, 0, count, offset);
  }

  private void push(int slot, int size) {
    int sizeClass = classOf(size);
    ids[slot] = 0;
    sizes[slot] = firstFree[sizeClass];
    firstFree[sizeClass] = slot;
  }

  /** The entries of the occupied slots, in the order of their offsets. */
  byte[] list() {
    ByteBuffer list = ByteBuffer.allocate(count * ENTRY_BYTES);
    for (int slot = 0; slot < count; slot++) {
      if (ids[slot] != 0) {
        list.putInt(ids[slot]).putInt(offsets[slot]).putInt(sizes[slot]);
      }
    }
    return Arrays.copyOf(list.array(), list.position());
  }
}
