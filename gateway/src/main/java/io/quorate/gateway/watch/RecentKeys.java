package io.quorate.gateway.watch;

import io.quorate.gateway.http.BufferBudget;
import io.quorate.model.watch.WatchedKeys;
import io.quorate.proto.key.KeyRange;
import io.quorate.proto.op.Change;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * The keys of a feed's latest changes. They show that a resumed watch has missed nothing. It keeps
 * no values, which a purge or a compaction could not erase here. On its event loop only.
 */
final class RecentKeys {
  private static final int MAX_BYTES = 64 << 10;
  private static final int ENTRY_BYTES = 48;

  private record Changed(byte[] key, long revision) {
    int bytes() {
      return ENTRY_BYTES + key.length;
    }
  }

  private final BufferBudget.Share room;
  private final Deque<Changed> changes = new ArrayDeque<>(0);
  private long bytes;

  /** All of the feed's changes after this revision are listed. */
  private long since;

  RecentKeys(BufferBudget.Share room, long since) {
    this.room = room;
    this.since = since;
  }

  long since() {
    return since;
  }

  /** Whether it is known that none of a watch's keys has changed after a revision. */
  boolean isUnchanged(WatchedKeys keys, long after) {
    KeyRange range = new KeyRange(keys.start(), keys.end());
    return after >= since
        && changes.reversed().stream()
            .takeWhile(changed -> changed.revision() > after)
            .noneMatch(changed -> range.contains(changed.key()));
  }

  /** Adds the feed's next changes, and evicts the oldest. */
  void append(List<Change> next) {
    for (Change change : next) {
      Changed changed = new Changed(change.key(), change.revision());
      while (changed.revision() > since && !reserve(changed)) {
        evictUpTo(changes.isEmpty() ? changed.revision() : changes.getFirst().revision());
      }
      if (changed.revision() > since) {
        changes.addLast(changed);
      }
    }
  }

  /**
   * Adds earlier changes as far as they fit. They must be complete from {@code after} to {@link
   * #since}.
   */
  void prepend(long after, List<Change> earlier) {
    long known = since;
    since = Math.min(known, after);
    for (Change change : earlier.reversed()) {
      Changed changed = new Changed(change.key(), change.revision());
      if (changed.revision() > known) {
        continue;
      }
      if (!reserve(changed)) {
        evictUpTo(changed.revision());
        return;
      }
      changes.addFirst(changed);
    }
  }

  private boolean reserve(Changed changed) {
    boolean fits = bytes + changed.bytes() <= MAX_BYTES && room.reserve(changed.bytes());
    bytes += fits ? changed.bytes() : 0;
    return fits;
  }

  void evictUpTo(long revision) {
    since = Math.max(since, revision);
    while (!changes.isEmpty() && changes.getFirst().revision() <= since) {
      int freed = changes.removeFirst().bytes();
      bytes -= freed;
      room.release(freed);
    }
  }
}
