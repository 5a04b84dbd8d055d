package io.quorate.storage.data.raft.log;

import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * In-memory index of the log for all groups of a node. Writing a record and replaying it after a
 * restart update the index in the same way.
 *
 * <p>One thread at a time changes it; groups can be looked up concurrently.
 */
final class LogIndex {
  private final Map<Integer, GroupIndex> groups = new ConcurrentSkipListMap<>();
  private final Map<Long, Integer> live = new HashMap<>();

  private final IntFunction<ByteBuffer> buffers;

  /**
   * @param buffers allocates a buffer of so many zeros
   */
  LogIndex(IntFunction<ByteBuffer> buffers) {
    this.buffers = buffers;
  }

  Collection<GroupIndex> groups() {
    return groups.values();
  }

  @Nullable GroupIndex find(String groupId) {
    return groups.values().stream()
        .filter(group -> group.groupId.equals(groupId))
        .findAny()
        .orElse(null);
  }

  /** The number of live entries in a segment. */
  int live(long segment) {
    return live.getOrDefault(segment, 0);
  }

  /** The log space that all live entries would take if copied one per record. */
  long liveBytes() {
    // Called on every commit; a stream would cost more than the rest of that check.
    long bytes = 0;
    for (GroupIndex group : groups.values()) {
      bytes += group.recordBytes();
    }
    return bytes;
  }

  /** Assigns a new change its sequence number within its group. */
  void number(LogChange change) {
    GroupIndex group = groups.get(change.group());
    if (group != null) {
      change.number(group.changes() + (change.kind() == LogChange.COPY ? 0 : 1));
    }
  }

  /** The first record of a segment: a checkpoint of all groups' state, without their entries. */
  LogChange table() {
    List<GroupIndex.Summary> rows = groups.values().stream().map(GroupIndex::summary).toList();
    int bytes = rows.stream().mapToInt(GroupIndex.Summary::bytes).sum();
    ByteBuffer table = ByteBuffer.allocate(4 + bytes).putInt(rows.size());
    rows.forEach(row -> row.writeTo(table));
    return LogChange.table(table.array());
  }

  /**
   * Applies a record.
   *
   * @param payload may omit the entries' bytes
   * @param at the offset of the payload in the segment
   */
  void apply(ByteBuffer payload, long segment, int at) {
    int begin = payload.position();
    byte kind = payload.get();
    int number = payload.getInt();
    long change = payload.getLong();
    GroupIndex group = groups.get(number);
    switch (kind) {
      case LogChange.TABLE -> comply(payload);
      case LogChange.CREATE -> {
        remove(group);
        groups.put(number, new GroupIndex(number, LogChange.text(payload), live, buffers));
      }
      case LogChange.DESTROY -> remove(group);
      default -> {
        // Otherwise the group's creation record is lost, which the watermarks detect.
        if (group != null) {
          group.apply(kind, change, payload, segment, at + payload.position() - begin);
        }
      }
    }
  }

  private void remove(@Nullable GroupIndex group) {
    if (group != null) {
      group.distrust();
      groups.remove(group.number);
    }
  }

  private void comply(ByteBuffer table) {
    Set<Integer> listed = new HashSet<>();
    for (int left = table.getInt(); left > 0; left--) {
      GroupIndex.Summary row = GroupIndex.Summary.read(table);
      listed.add(row.number());
      GroupIndex group = groups.get(row.number());
      if (group == null || !group.groupId.equals(row.groupId())) {
        remove(group);
        group = new GroupIndex(row.number(), row.groupId(), live, buffers);
        groups.put(row.number(), group);
      }
      group.comply(row);
    }
    groups.values().stream().filter(group -> !listed.contains(group.number)).forEach(this::remove);
  }
}
