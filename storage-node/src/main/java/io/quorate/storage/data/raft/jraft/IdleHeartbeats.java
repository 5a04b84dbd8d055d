package io.quorate.storage.data.raft.jraft;

/**
 * Halves the heartbeats of a group without writes: the two halves of its followers get them in
 * alternate intervals. One half is no majority, and the other and the leader reject pre-votes for
 * an election timeout after the leader's last heartbeat. So an election needs the same silence of
 * the leader as in a busy group. Thread-safe; times are monotonic.
 */
final class IdleHeartbeats {
  /** Until then, heartbeats spread the commit index, and their replies the applied indexes. */
  private static final int SETTLING_INTERVALS = 16;

  private final long intervalMs;

  // Guarded by this.
  private long commitIndex = -1;
  private long committedInterval;

  IdleHeartbeats(long intervalMs) {
    this.intervalMs = intervalMs;
  }

  /**
   * Whether a follower needs no heartbeat in this interval.
   *
   * @param rank its position among the voting followers
   * @param followers their number. If it is odd, the leader and the smaller half are no majority.
   * @param sentMs when the last message that it has acknowledged was sent
   */
  synchronized boolean skips(
      int rank, int followers, long sentMs, long currentCommitIndex, long nowMs) {
    long interval = Math.floorDiv(nowMs, intervalMs);
    if (currentCommitIndex != commitIndex) {
      commitIndex = currentCommitIndex;
      committedInterval = interval;
    }
    return interval - committedInterval >= SETTLING_INTERVALS
        && followers % 2 == 0
        && (interval + rank) % 2 == 0
        && Math.floorDiv(sentMs, intervalMs) == interval - 1;
  }
}
