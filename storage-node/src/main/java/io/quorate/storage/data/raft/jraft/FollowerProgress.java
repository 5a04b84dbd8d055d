package io.quorate.storage.data.raft.jraft;

import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.jspecify.annotations.Nullable;

/**
 * Each follower's replication progress, as seen by the leader's transport.
 *
 * <p>JRaft keeps this inside its replicators and exposes the lag only through metrics that cost a
 * histogram update per message. A successful AppendEntries reply gives the same information: the
 * follower's log matches up to the request's last entry. Thread-safe.
 */
final class FollowerProgress {
  private final ConcurrentMap<String, Position> positions = new ConcurrentHashMap<>();
  private final ConcurrentMap<String, Applying> applying = new ConcurrentHashMap<>();
  private final Set<String> toProbe = ConcurrentHashMap.newKeySet();

  /**
   * @param matchIndex the follower's log durably matches the leader's up to this index
   * @param heardNanos {@link System#nanoTime} of its last reply
   */
  record Position(long term, long matchIndex, long nextIndex, long heardNanos) {}

  /**
   * Measures a follower's apply lag in time, since entries differ too much in size to be counted.
   *
   * @param awaitedIndex the leader's commit index at {@code awaitedNanos}
   * @param caughtUpNanos the follower has applied all that was committed then; empty: it has not
   *     caught up in this term yet
   */
  private record Applying(
      long term, long awaitedIndex, long awaitedNanos, OptionalLong caughtUpNanos) {}

  /**
   * Records the reply to a heartbeat.
   *
   * @param committedIndex the leader's commit index at {@code sentNanos}
   */
  void applied(String nodeId, long term, long committedIndex, long sentNanos, long appliedIndex) {
    applying.compute(
        nodeId,
        (id, old) -> {
          if (old != null && old.term > term) {
            return old;
          }
          if (appliedIndex >= committedIndex) {
            return new Applying(term, committedIndex, sentNanos, OptionalLong.of(sentNanos));
          }
          if (old == null || old.term < term) {
            return new Applying(term, committedIndex, sentNanos, OptionalLong.empty());
          }
          return appliedIndex >= old.awaitedIndex
              ? new Applying(term, committedIndex, sentNanos, OptionalLong.of(old.awaitedNanos))
              : old;
        });
  }

  /** Whether the follower has applied all that was committed {@code withinMs} ago, in this term. */
  boolean hasApplied(String nodeId, long term, long withinMs) {
    Applying known = applying.get(nodeId);
    return known != null
        && known.term == term
        && known.caughtUpNanos.isPresent()
        && System.nanoTime() - known.caughtUpNanos.getAsLong() < withinMs * 1_000_000;
  }

  /**
   * @param matched the index up to which the follower accepted entries, 0 for a rejection
   */
  void replied(String nodeId, long term, long matched) {
    long now = System.nanoTime();
    positions.merge(
        nodeId,
        new Position(term, matched, matched + 1, now),
        (old, fresh) -> {
          if (old.term > term) {
            return old;
          }
          long match = old.term == term ? Math.max(old.matchIndex, matched) : matched;
          return new Position(term, match, match + 1, now);
        });
  }

  void forget(String nodeId) {
    positions.remove(nodeId);
    applying.remove(nodeId);
  }

  /** Has JRaft send the follower a probe after the next heartbeat, to learn its match index. */
  void probe(String nodeId) {
    toProbe.add(nodeId);
  }

  /** Whether a probe was requested since the last call. */
  boolean takeProbe(String nodeId) {
    return toProbe.remove(nodeId);
  }

  @Nullable Position of(String nodeId) {
    return positions.get(nodeId);
  }
}
