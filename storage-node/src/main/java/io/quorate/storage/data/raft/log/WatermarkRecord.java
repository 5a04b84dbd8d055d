package io.quorate.storage.data.raft.log;

import java.nio.MappedByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A group's record in the watermark file. It marks the group as existing here and has two slots
 * that are written alternately, so that a kill during a write leaves the other intact.
 *
 * <pre>
 *   slot = sequence:u64 lastIndex:u64 term:u64 votedFor:u64 (a hash, 0 for none) crc32c:u32
 *          unused:u32 changes:u64 crc32c:u32 (of all fields)
 * </pre>
 *
 * <p>Bit 62 of the sequence marks a slot that has the second checksum. Older files lack the bit,
 * and may lack that checksum and the changes field: both are 0 then.
 */
final class WatermarkRecord {
  static final int BYTES = 256;
  static final int MAX_GROUP_ID_BYTES = 64;

  private static final int AT_LENGTH = 4;
  private static final int AT_GROUP = 8;
  private static final int AT_GROUP_CRC = AT_GROUP + MAX_GROUP_ID_BYTES;
  private static final int AT_SLOTS = 128;
  private static final int SLOT_BYTES = 64;
  private static final int CHECKED_BYTES = 32;
  private static final int AT_CHANGES = 40;
  private static final int AT_CHANGES_CRC = 48;
  private static final long HAS_CHANGES = 1L << 62;

  /** Each state is stored as a word that no single bit flip turns into another state's. */
  enum State {
    FREE(0),
    /** The record exists; the group may not be in the log yet. */
    CREATING(0x4352_4541),
    CREATED(0x4c49_5645),
    /** The group may already be removed from the log. */
    REMOVING(0x474f_4e45),
    /** The slots were found damaged; rewriting them does not clear this state. */
    BAD(0x4241_4421),
    /** The stored word matches no state. */
    UNKNOWN(-1);

    private final int word;

    State(int word) {
      this.word = word;
    }
  }

  /**
   * The synced state of a group's log.
   *
   * @param changes the number of the last change to the group's log
   */
  record Position(long lastIndex, long term, long votedForHash, long changes) {
    private static final Position NOTHING = new Position(0, 0, 0, 0);

    private Position endingAt(long index) {
      return new Position(index, term, votedForHash, changes);
    }
  }

  private final MappedByteBuffer map;
  private final int at;
  private long sequence;

  /** Whether the state was last set to CREATED, whatever the file has now. */
  private volatile boolean isCreated;

  private Position position = Position.NOTHING;

  WatermarkRecord(MappedByteBuffer map, int at) {
    this.map = map;
    this.at = at;
  }

  State state() {
    int word = map.getInt(at);
    for (State state : State.values()) {
      if (state.word == word) {
        return state;
      }
    }
    return State.UNKNOWN;
  }

  /** Null when the record is free or damaged. */
  @Nullable String groupId() {
    State state = state();
    int length = map.getInt(at + AT_LENGTH);
    if (state == State.FREE
        || state == State.UNKNOWN
        || length < 1
        || length > MAX_GROUP_ID_BYTES
        || map.getInt(at + AT_GROUP_CRC) != crc(at + AT_LENGTH, AT_GROUP_CRC - AT_LENGTH)) {
      return null;
    }
    byte[] id = new byte[length];
    map.get(at + AT_GROUP, id);
    return new String(id, StandardCharsets.UTF_8);
  }

  void register(String groupId) {
    clear();
    putGroupId(groupId);
    settle();
    // The state is written last, so a record with a state is complete.
    force();
    become(State.CREATING);
  }

  private void putGroupId(String groupId) {
    byte[] id = groupId.getBytes(StandardCharsets.UTF_8);
    map.putInt(at + AT_LENGTH, id.length);
    map.put(at + AT_GROUP, Arrays.copyOf(id, MAX_GROUP_ID_BYTES));
    map.putInt(at + AT_GROUP_CRC, crc(at + AT_LENGTH, AT_GROUP_CRC - AT_LENGTH));
  }

  /** Rewrites the record of an existing group if it is damaged, and returns whether it was. */
  synchronized boolean restore(String groupId) {
    if (!isCreated
        || (state() == State.CREATED
            && groupId.equals(groupId())
            && isWhole(slot(0))
            && isWhole(slot(1)))) {
      return false;
    }
    putGroupId(groupId);
    settle();
    become(State.CREATED);
    return true;
  }

  /** Overwrites the slot that {@link #read} has rejected, if there is one. */
  synchronized void settleTorn() {
    if (!isWhole(slot(0)) || !isWhole(slot(1))) {
      store(position);
    }
  }

  void become(State state) {
    isCreated = state == State.CREATED;
    map.putInt(at, state.word);
    force();
  }

  /** Frees the record, state first. */
  void clear() {
    become(State.FREE);
    map.put(at, new byte[BYTES]);
    force();
  }

  private void force() {
    map.force(at, BYTES);
  }

  /** Records the last durable log index. */
  synchronized void appended(long lastIndex) {
    store(position.endingAt(lastIndex));
  }

  /** Records that this change and all earlier ones are durable. */
  synchronized void changed(long change) {
    if (change > position.changes) {
      store(new Position(position.lastIndex, position.term, position.votedForHash, change));
    }
  }

  /** Lowers the last index before the log is truncated. Durable when it returns. */
  synchronized void lowered(long lastIndex) {
    if (lastIndex < position.lastIndex) {
      store(position.endingAt(lastIndex));
      // Write both slots: the older one would be ahead of the truncated log too.
      store(position);
      force();
    }
  }

  /** Records that this vote is durable. */
  synchronized void voted(Vote vote) {
    store(new Position(position.lastIndex, vote.term(), hash(vote.votedFor()), position.changes));
  }

  /** The synced state, as read when the file was opened and updated since. */
  synchronized Position position() {
    return position;
  }

  /** Writes the same state to both slots, so that a flipped bit in either is noticed. */
  synchronized void settle() {
    store(position);
    store(position);
  }

  private void store(Position next) {
    position = next;
    sequence = (sequence + 1) | HAS_CHANGES;
    int slot = slot((int) (sequence & 1));
    map.putLong(slot, sequence);
    map.putLong(slot + 8, next.lastIndex);
    map.putLong(slot + 16, next.term);
    map.putLong(slot + 24, next.votedForHash);
    map.putInt(slot + CHECKED_BYTES, crc(slot, CHECKED_BYTES));
    map.putLong(slot + AT_CHANGES, next.changes);
    map.putInt(slot + AT_CHANGES_CRC, crc(slot, AT_CHANGES_CRC));
  }

  /**
   * Loads the newest valid slot.
   *
   * @param bothWhole whether both slots must be valid, because a torn write is ruled out
   * @return false when the record is damaged
   */
  synchronized boolean read(boolean bothWhole) {
    boolean first = isWhole(slot(0));
    boolean second = isWhole(slot(1));
    if ((!first && !second) || (bothWhole && !(first && second))) {
      return false;
    }
    boolean useSecond = second && (!first || map.getLong(slot(1)) > map.getLong(slot(0)));
    int slot = slot(useSecond ? 1 : 0);
    sequence = map.getLong(slot);
    position =
        new Position(
            map.getLong(slot + 8),
            map.getLong(slot + 16),
            map.getLong(slot + 24),
            map.getLong(slot + AT_CHANGES));
    return true;
  }

  private int slot(int i) {
    return at + AT_SLOTS + i * SLOT_BYTES;
  }

  private boolean isWhole(int slot) {
    long slotSequence = map.getLong(slot);
    if (slotSequence <= 0 || map.getInt(slot + CHECKED_BYTES) != crc(slot, CHECKED_BYTES)) {
      return false;
    }
    int crc = map.getInt(slot + AT_CHANGES_CRC);
    return crc == crc(slot, AT_CHANGES_CRC)
        || ((slotSequence & HAS_CHANGES) == 0 && crc == 0 && map.getLong(slot + AT_CHANGES) == 0);
  }

  private int crc(int from, int length) {
    return WalFormat.crc(map, from, length);
  }

  /** 64-bit FNV-1a; 0 stands for no vote. */
  static long hash(String votedFor) {
    if (votedFor.isEmpty()) {
      return 0;
    }
    long hash = 0xcbf2_9ce4_8422_2325L;
    for (byte b : votedFor.getBytes(StandardCharsets.UTF_8)) {
      hash = (hash ^ (b & 0xff)) * 0x100_0000_01b3L;
    }
    return hash == 0 ? 1 : hash;
  }
}
