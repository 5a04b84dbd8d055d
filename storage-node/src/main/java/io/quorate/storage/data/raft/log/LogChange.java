package io.quorate.storage.data.raft.log;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * A change to one group's log, as the payload of a record of the {@link WriteAheadLog}:
 *
 * <pre>
 *   payload = kind:u8 group:u32 change:u64 body
 *   'E'  entries appended:  index of the first:u64 count:u32 size:u32*count, then the entries
 *   'M'  an entry copied from a segment being freed: the same body, with one entry
 *   'P'  prefix dropped:    first index kept:u64
 *   'S'  suffix dropped:    last index kept:u64
 *   'R'  log emptied:       next index:u64
 *   'V'  vote:              term:u64, node voted for (UTF-8, empty for none)
 *   'G'  group created:     group id (UTF-8)
 *   'D'  group destroyed
 *   'T'  state of all groups, the first record of each segment: see {@link GroupIndex}
 * </pre>
 *
 * <p>The top bit of a size marks a configuration (membership change) entry. A group's changes are
 * numbered consecutively, so that a lost record is detected.
 *
 * @param head the payload without the entries
 * @param entries the entries' bytes, split into any number of arrays
 */
public record LogChange(byte[] head, List<byte[]> entries) {
  static final byte APPEND = 'E';
  static final byte COPY = 'M';
  static final byte DROP_PREFIX = 'P';
  static final byte DROP_SUFFIX = 'S';
  public static final byte RESET = 'R';
  static final byte VOTE = 'V';
  static final byte CREATE = 'G';
  static final byte DESTROY = 'D';
  static final byte TABLE = 'T';

  static final int MEMBERS = 1 << 31;

  private static final int HEADER_BYTES = 13;
  private static final int AT_CHANGE = 5;

  public static LogChange append(int group, long first, List<GroupLog.Entry> entries) {
    return entries(APPEND, group, first, entries);
  }

  static LogChange copy(int group, long index, GroupLog.Entry entry) {
    return entries(COPY, group, index, List.of(entry));
  }

  private static LogChange entries(byte kind, int group, long first, List<GroupLog.Entry> entries) {
    ByteBuffer head = ByteBuffer.allocate(HEADER_BYTES + 12 + 4 * entries.size());
    head.put(kind).putInt(group).putLong(0).putLong(first).putInt(entries.size());
    List<byte[]> bytes = new ArrayList<>();
    for (GroupLog.Entry entry : entries) {
      head.putInt(entry.bytes() | (entry.isConfiguration() ? MEMBERS : 0));
      bytes.addAll(entry.parts());
    }
    return new LogChange(head.array(), bytes);
  }

  /** A change whose body is only an index. */
  public static LogChange to(byte kind, int group, long index) {
    return new LogChange(head(kind, group, 8).putLong(index).array(), List.of());
  }

  public static LogChange vote(int group, Vote vote) {
    byte[] peer = vote.votedFor().getBytes(UTF_8);
    return new LogChange(
        head(VOTE, group, 8 + peer.length).putLong(vote.term()).put(peer).array(), List.of());
  }

  public static LogChange create(int group, String groupId) {
    byte[] id = groupId.getBytes(UTF_8);
    return new LogChange(head(CREATE, group, id.length).put(id).array(), List.of());
  }

  public static LogChange destroy(int group) {
    return new LogChange(head(DESTROY, group, 0).array(), List.of());
  }

  static LogChange table(byte[] groups) {
    return new LogChange(head(TABLE, 0, groups.length).put(groups).array(), List.of());
  }

  private static ByteBuffer head(byte kind, int group, int bodyBytes) {
    return ByteBuffer.allocate(HEADER_BYTES + bodyBytes).put(kind).putInt(group).putLong(0);
  }

  byte kind() {
    return head[0];
  }

  int group() {
    return ByteBuffer.wrap(head).getInt(1);
  }

  /** Sets the change's sequence number within its group. */
  void number(long change) {
    ByteBuffer.wrap(head).putLong(AT_CHANGE, change);
  }

  /** The change's sequence number within its group. */
  long number() {
    return ByteBuffer.wrap(head).getLong(AT_CHANGE);
  }

  int bytes() {
    int bytes = head.length;
    for (byte[] entry : entries) {
      bytes = Math.addExact(bytes, entry.length);
    }
    return bytes;
  }

  /** Decodes the rest of a buffer as UTF-8. */
  static String text(ByteBuffer bytes) {
    byte[] text = new byte[bytes.remaining()];
    bytes.get(text);
    return new String(text, UTF_8);
  }
}
