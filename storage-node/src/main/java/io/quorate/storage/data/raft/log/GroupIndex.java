package io.quorate.storage.data.raft.log;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Index of one group's log: its first and last index, its vote, and the location of each entry. It
 * is rebuilt at each start, and a large one is kept outside the heap.
 *
 * <p>Thread-safe: the writer changes it, and any thread may read it.
 */
final class GroupIndex {
  private static final int LEAST_SLOTS = 64;
  private static final int SLOT_BYTES = Long.BYTES + Integer.BYTES;

  /** Overhead of a record that holds one small entry. */
  private static final int RECORD_BYTES = 64;

  final int number;
  final String groupId;
  // Live entries of all groups per segment; used by the writer only.
  private final Map<Long, Integer> live;
  private long changes;
  private long first = 1;
  private long last;
  private Vote vote = Vote.NONE;
  private long bytes;
  private final TreeSet<Long> configurations = new TreeSet<>();
  private final IntFunction<ByteBuffer> buffers;
  // A ring buffer indexed by the low bits of the log index. A slot has the entry's place, which is
  // its segment and offset (0: none), and its size.
  private ByteBuffer ring = ByteBuffer.allocate(LEAST_SLOTS * SLOT_BYTES);
  private int slots = LEAST_SLOTS;

  /**
   * @param buffers allocates a buffer of so many zeros
   */
  GroupIndex(int number, String groupId, Map<Long, Integer> live, IntFunction<ByteBuffer> buffers) {
    this.number = number;
    this.groupId = groupId;
    this.live = live;
    this.buffers = buffers;
  }

  /** The location of an entry on disk. */
  record EntryLocation(long segment, int at, int size) {}

  synchronized long firstIndex() {
    return first;
  }

  /** One less than the first index when the log is empty. */
  synchronized long lastIndex() {
    return last;
  }

  synchronized Vote vote() {
    return vote;
  }

  synchronized long changes() {
    return changes;
  }

  /** The total size of the retained entries. */
  synchronized long bytes() {
    return bytes;
  }

  /** Upper bound of the log space that copying all retained entries would take. */
  synchronized long recordBytes() {
    return bytes + RECORD_BYTES * (last - first + 1);
  }

  /** The index of the first missing entry; 0 when none is missing. */
  synchronized long missing() {
    for (long index = first; index <= last; index++) {
      if (placeOf(index) == 0) {
        return index;
      }
    }
    return 0;
  }

  /** Indexes of the configuration (membership change) entries, ascending. */
  synchronized List<Long> configurations() {
    return new ArrayList<>(configurations);
  }

  synchronized boolean isConfiguration(long index) {
    return configurations.contains(index);
  }

  synchronized @Nullable EntryLocation place(long index) {
    if (index < first || index > last) {
      return null;
    }
    long place = placeOf(index);
    return place == 0 ? null : new EntryLocation(place >>> 32, (int) place, sizeOf(index));
  }

  /** Indexes of the entries stored in a segment. */
  synchronized List<Long> entriesIn(long segment) {
    List<Long> found = new ArrayList<>();
    for (long index = first; index <= last; index++) {
      if (placeOf(index) >>> 32 == segment) {
        found.add(index);
      }
    }
    return found;
  }

  /** The offset of an entry's slot in the ring. */
  private int slot(long index) {
    return ((int) index & slots - 1) * SLOT_BYTES;
  }

  private long placeOf(long index) {
    return ring.getLong(slot(index));
  }

  private int sizeOf(long index) {
    return ring.getInt(slot(index) + Long.BYTES);
  }

  private void set(long index, long place, int size) {
    ring.putLong(slot(index), place).putInt(slot(index) + Long.BYTES, size);
  }

  /**
   * Applies a change to this group.
   *
   * @param body the payload after the change number; it may omit the entries' bytes
   * @param at the offset of the body in its segment
   */
  synchronized void apply(byte kind, long change, ByteBuffer body, long segment, int at) {
    if (change != changes + (kind == LogChange.COPY ? 0 : 1)) {
      distrust();
    }
    changes = change;
    switch (kind) {
      case LogChange.APPEND, LogChange.COPY -> put(kind, body, segment, at);
      case LogChange.DROP_PREFIX -> {
        long kept = body.getLong();
        keep(kept, Math.max(last, kept - 1));
      }
      case LogChange.DROP_SUFFIX -> keep(first, body.getLong());
      case LogChange.RESET -> {
        long next = body.getLong();
        keep(next, next - 1);
      }
      case LogChange.VOTE -> vote = new Vote(body.getLong(), LogChange.text(body));
      default -> throw new IllegalStateException("a change of the unknown kind " + kind);
    }
  }

  private void put(byte kind, ByteBuffer body, long segment, int at) {
    long index = body.getLong();
    int count = body.getInt();
    if (kind == LogChange.APPEND) {
      extend(index - 1);
      extend(index + count - 1);
    } else {
      drop(Math.max(first, index), Math.min(last, index + count - 1));
    }
    long entryAt = at + 12L + 4L * count;
    for (int i = 0; i < count; i++, index++) {
      int size = body.getInt();
      boolean isConfiguration = (size & LogChange.MEMBERS) != 0;
      size &= ~LogChange.MEMBERS;
      if (index >= first && index <= last) {
        set(index, segment << 32 | entryAt, size);
        bytes += size;
        live.merge(segment, 1, Integer::sum);
        if (isConfiguration) {
          configurations.add(index);
        }
      }
      entryAt += size;
    }
  }

  /** Sets the last index; new entries have no location yet. */
  private void extend(long index) {
    if (index <= last) {
      keep(first, index);
      return;
    }
    last = index;
    if (last - first >= slots) {
      resize();
    }
  }

  /** Resizes the ring to the smallest power of two above the number of entries. */
  private void resize() {
    ByteBuffer old = ring;
    int oldSlots = slots;
    long count = Math.max(LEAST_SLOTS / 2, last - first + 1);
    int length = Math.toIntExact(2 * Long.highestOneBit(count));
    ring = buffers.apply(Math.multiplyExact(length, SLOT_BYTES));
    slots = length;
    for (long index = first; index < first + Math.min(slots, oldSlots); index++) {
      int from = ((int) index & oldSlots - 1) * SLOT_BYTES;
      set(index, old.getLong(from), old.getInt(from + Long.BYTES));
    }
  }

  private void drop(long from, long to) {
    long segment = 0;
    int count = 0;
    for (long index = from; index <= to; index++) {
      long place = placeOf(index);
      if (place != 0) {
        if (place >>> 32 != segment) {
          free(segment, count);
          segment = place >>> 32;
          count = 0;
        }
        count++;
        bytes -= sizeOf(index);
        set(index, 0, 0);
      }
    }
    free(segment, count);
    if (from <= to) {
      configurations.subSet(from, true, to, true).clear();
    }
  }

  private void free(long segment, int count) {
    if (count > 0) {
      live.merge(segment, -count, (before, less) -> before + less == 0 ? null : before + less);
    }
  }

  private void keep(long from, long to) {
    drop(first, Math.min(from - 1, last));
    drop(Math.max(first, to + 1), last);
    first = from;
    last = to;
    if (slots > LEAST_SLOTS && last - first < slots / 8) {
      resize();
    }
  }

  /**
   * Invalidates all entry locations, because lost records may have replaced any of the entries.
   * Those that are still needed are later reported as missing.
   */
  synchronized void distrust() {
    drop(first, last);
  }

  synchronized Summary summary() {
    return new Summary(number, groupId, changes, first, last, vote);
  }

  /** Adopts the state in a later table, which differs only if records before it were lost. */
  synchronized void comply(Summary later) {
    if (later.changes != changes) {
      distrust();
    }
    changes = later.changes;
    vote = later.vote;
    keep(later.first, Math.max(last, later.first - 1));
    extend(later.last);
  }

  /**
   * A group's part of a table:
   *
   * <pre>
   *   group:u32 changes:u64 first:u64 last:u64 term:u64 length:u16 id length:u16 voted for
   * </pre>
   */
  record Summary(int number, String groupId, long changes, long first, long last, Vote vote) {
    void writeTo(ByteBuffer table) {
      table.putInt(number).putLong(changes).putLong(first).putLong(last).putLong(vote.term());
      for (String text : List.of(groupId, vote.votedFor())) {
        byte[] utf8 = text.getBytes(UTF_8);
        table.putShort((short) utf8.length).put(utf8);
      }
    }

    int bytes() {
      return 40 + groupId.getBytes(UTF_8).length + vote.votedFor().getBytes(UTF_8).length;
    }

    static Summary read(ByteBuffer table) {
      int number = table.getInt();
      long changes = table.getLong();
      long first = table.getLong();
      long last = table.getLong();
      long term = table.getLong();
      String groupId = text(table);
      return new Summary(number, groupId, changes, first, last, new Vote(term, text(table)));
    }

    private static String text(ByteBuffer table) {
      int length = Short.toUnsignedInt(table.getShort());
      String text = LogChange.text(table.slice(table.position(), length));
      table.position(table.position() + length);
      return text;
    }
  }
}
