package io.quorate.storage.raft.jraft;

/**
 * Settings shared by all replicas of a node.
 *
 * @param electionTimeoutMs a follower that has heard nothing for this long starts an election. It
 *     checks once per timeout (and up to a third longer), so a silent leader costs about one and a
 *     half timeouts; for a killed one, see {@link FastFailover}
 * @param snapshotAfterLogBytes a snapshot is taken when this much was appended since the last one,
 *     or up to eight times as much when the last one is larger than that
 */
public record ReplicaOptions(int electionTimeoutMs, long snapshotAfterLogBytes) {
  private static final int MOST_TIMES_LOG = 8;

  public ReplicaOptions {
    if (electionTimeoutMs < 50) {
      throw new IllegalArgumentException("the election timeout is too short for heartbeats");
    }
  }

  /**
   * Whether a snapshot is worth its cost, which grows with the state. After a large snapshot, the
   * log must grow by as much, capped at what a restart can replay in a minute.
   *
   * @param appendedBytes bytes appended since the last snapshot
   * @param newestBytes the size of the last snapshot's files
   */
  boolean isSnapshotDue(long appendedBytes, long newestBytes) {
    long most = snapshotAfterLogBytes * MOST_TIMES_LOG;
    return appendedBytes >= Math.min(most, Math.max(snapshotAfterLogBytes, newestBytes));
  }
}
