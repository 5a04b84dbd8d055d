package io.quorate.storage.data.apply.write;

import io.quorate.proto.op.RequestId;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.concurrent.locks.StampedLock;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The index of the {@link DeduplicationTable}: a hash table from request ids to the log entries
 * that applied them. It uses linear probing, and is in direct memory unless it is small.
 *
 * <p>A slot has only a 64-bit hash of the id and the low 32 bits of the log index, so that a full
 * deduplication table needs 1.5 MiB. A match is therefore a candidate, which the caller checks in
 * the store. Runs on the apply thread, except {@link #contains}.
 */
final class RequestIndex {
  private static final int SLOT_BYTES = Long.BYTES + Integer.BYTES;
  private static final int MIN_SLOTS = 64;
  private static final int MAX_HEAP_SLOTS = 1_024;

  /** A full deduplication table fills 131,072 slots to about 80 %. */
  private static final double MAX_LOAD = 0.85;

  private static final long EMPTY = 0;

  private final StampedLock lock = new StampedLock();
  private volatile ByteBuffer table = allocate(MIN_SLOTS);
  private int size;

  private static ByteBuffer allocate(int slots) {
    int bytes = slots * SLOT_BYTES;
    return (slots <= MAX_HEAP_SLOTS ? ByteBuffer.allocate(bytes) : ByteBuffer.allocateDirect(bytes))
        .order(ByteOrder.nativeOrder());
  }

  private static long hash(RequestId id) {
    long hash = mix(id.high() + mix(id.low()));
    return hash == EMPTY ? 1 : hash;
  }

  private static long mix(long bits) {
    long mixed = (bits ^ bits >>> 32) * 0x9E3779B97F4A7C15L;
    return mixed ^ mixed >>> 29;
  }

  private static int mask(ByteBuffer slots) {
    return slots.capacity() / SLOT_BYTES - 1;
  }

  private static long hashAt(ByteBuffer slots, int slot) {
    return slots.getLong(slot * SLOT_BYTES);
  }

  private static int entryAt(ByteBuffer slots, int slot) {
    return slots.getInt(slot * SLOT_BYTES + Long.BYTES);
  }

  private static void set(ByteBuffer slots, int slot, long hash, int entry) {
    slots.putLong(slot * SLOT_BYTES, hash).putInt(slot * SLOT_BYTES + Long.BYTES, entry);
  }

  int size() {
    return size;
  }

  /** Whether an id with the same 64-bit hash is in the index. For any thread. */
  boolean contains(RequestId id) {
    long hash = hash(id);
    long stamp = lock.tryOptimisticRead();
    boolean isFound = contains(table, hash);
    if (lock.validate(stamp)) {
      return isFound;
    }
    stamp = lock.readLock();
    try {
      return contains(table, hash);
    } finally {
      lock.unlockRead(stamp);
    }
  }

  private static boolean contains(ByteBuffer slots, long hash) {
    int mask = mask(slots);
    // The count ends an optimistic read that concurrent changes keep from finding an empty slot.
    for (int i = 0; i <= mask; i++) {
      long found = hashAt(slots, ((int) hash + i) & mask);
      if (found == hash || found == EMPTY) {
        return found == hash;
      }
    }
    return false;
  }

  /**
   * Returns the first result for a candidate that is not null.
   *
   * @param check gets the low 32 bits of each candidate's log index
   */
  <T> @Nullable T find(RequestId id, IntFunction<@Nullable T> check) {
    ByteBuffer slots = table;
    int mask = mask(slots);
    long hash = hash(id);
    for (int slot = (int) hash & mask; hashAt(slots, slot) != EMPTY; slot = (slot + 1) & mask) {
      T found = hashAt(slots, slot) == hash ? check.apply(entryAt(slots, slot)) : null;
      if (found != null) {
        return found;
      }
    }
    return null;
  }

  /** Passes on the low 32 bits of each candidate's log index. */
  void forEachCandidate(RequestId id, IntConsumer candidate) {
    var unused =
        find(
            id,
            bits -> {
              candidate.accept(bits);
              return null;
            });
  }

  void add(RequestId id, long logIndex) {
    int slots = mask(table) + 1;
    if (++size > MAX_LOAD * slots) {
      resize(2 * slots);
    }
    long stamp = lock.writeLock();
    try {
      insert(table, hash(id), (int) logIndex);
    } finally {
      lock.unlockWrite(stamp);
    }
  }

  private static void insert(ByteBuffer slots, long hash, int entry) {
    int mask = mask(slots);
    int slot = (int) hash & mask;
    while (hashAt(slots, slot) != EMPTY) {
      slot = (slot + 1) & mask;
    }
    set(slots, slot, hash, entry);
  }

  /** Removes an id that was added with this log index. */
  void remove(RequestId id, long logIndex) {
    ByteBuffer slots = table;
    int mask = mask(slots);
    long hash = hash(id);
    int slot = (int) hash & mask;
    while (hashAt(slots, slot) != hash || entryAt(slots, slot) != (int) logIndex) {
      if (hashAt(slots, slot) == EMPTY) {
        throw new IllegalStateException("a deduplication record is not in the index: " + id);
      }
      slot = (slot + 1) & mask;
    }
    long stamp = lock.writeLock();
    try {
      closeGap(slots, slot);
    } finally {
      lock.unlockWrite(stamp);
    }
    if (--size < mask / 8 && mask >= MIN_SLOTS) {
      resize((mask + 1) / 2);
    }
  }

  /** Empties a slot, and moves back the later slots whose probe sequence passes through it. */
  private static void closeGap(ByteBuffer slots, int emptied) {
    int mask = mask(slots);
    int gap = emptied;
    for (int slot = (gap + 1) & mask; hashAt(slots, slot) != EMPTY; slot = (slot + 1) & mask) {
      long hash = hashAt(slots, slot);
      if (((slot - (int) hash) & mask) >= ((slot - gap) & mask)) {
        set(slots, gap, hash, entryAt(slots, slot));
        gap = slot;
      }
    }
    set(slots, gap, EMPTY, 0);
  }

  /** Needs no lock: readers of the old table see it unchanged. */
  private void resize(int slots) {
    ByteBuffer old = table;
    ByteBuffer next = allocate(slots);
    for (int slot = mask(old); slot >= 0; slot--) {
      if (hashAt(old, slot) != EMPTY) {
        insert(next, hashAt(old, slot), entryAt(old, slot));
      }
    }
    table = next;
  }
}
