package io.quorate.storage.data.raft.jraft;

import io.quorate.storage.platform.config.Replication;

/**
 * Settings shared by all replicas of a node.
 *
 * @param electionTimeoutMs a follower that has heard nothing for this long starts an election. It
 *     checks once per timeout (and up to a third longer), so a silent leader costs about one and a
 *     half timeouts; for a killed one, see {@link FastFailover}
 * @param snapshotAfterLogBytes a snapshot is taken when this much was appended since the last one,
 *     or up to eight times as much when the last one is larger than that
 * @param copyIdleTimeoutMs a leader ends the transfer of a snapshot when the follower has requested
 *     nothing for this long
 * @param stallTimeoutMs a leader restarts the replicator of a follower that has made no progress
 *     for this long
 * @param heartbeatMs the interval of a leader's heartbeats. They are sent per group and follower,
 *     so they are the cost of an idle group
 * @param batchBytes the limit on the entries in one message; a single entry may exceed it. An event
 *     loop encodes and writes a message in one go while its other requests wait
 */
public record ReplicaOptions(
    int electionTimeoutMs,
    long snapshotAfterLogBytes,
    int copyIdleTimeoutMs,
    long stallTimeoutMs,
    int heartbeatMs,
    int batchBytes) {
  private static final int MOST_TIMES_LOG = 8;
  private static final int MOST_TIMES_LOG_FOR_CATCH_UP = 32;
  private static final int MOST_TIMES_LOG_OF_NODE = 32;
  private static final long NODE_LOG_BYTES = 2L << 30;
  private static final int COPY_IDLE_TIMEOUT_MS = 300_000;

  /** Twice the timeout of a message with entries, after which JRaft resends it by itself. */
  private static final long MIN_STALL_TIMEOUT_MS = 10_000;

  private static final long MIN_STALL_ELECTION_TIMEOUTS = 4;

  private static final long MAX_FITNESS_CHECK_MS = 250;
  private static final long MIN_TOLERATED_LATENESS_MS = 30;

  public ReplicaOptions(int electionTimeoutMs, long snapshotAfterLogBytes) {
    this(electionTimeoutMs, snapshotAfterLogBytes, COPY_IDLE_TIMEOUT_MS);
  }

  public ReplicaOptions(int electionTimeoutMs, long snapshotAfterLogBytes, int copyIdleTimeoutMs) {
    this(
        electionTimeoutMs,
        snapshotAfterLogBytes,
        copyIdleTimeoutMs,
        Math.max(MIN_STALL_TIMEOUT_MS, MIN_STALL_ELECTION_TIMEOUTS * electionTimeoutMs));
  }

  public ReplicaOptions(
      int electionTimeoutMs,
      long snapshotAfterLogBytes,
      int copyIdleTimeoutMs,
      long stallTimeoutMs) {
    this(
        electionTimeoutMs,
        snapshotAfterLogBytes,
        copyIdleTimeoutMs,
        stallTimeoutMs,
        Replication.defaultHeartbeatMs(electionTimeoutMs),
        Replication.DEFAULT_BATCH_BYTES);
  }

  public ReplicaOptions {
    if (electionTimeoutMs < 50) {
      throw new IllegalArgumentException("the election timeout is too short for heartbeats");
    }
  }

  public ReplicaOptions with(Replication replication) {
    return new ReplicaOptions(
        electionTimeoutMs,
        snapshotAfterLogBytes,
        copyIdleTimeoutMs,
        stallTimeoutMs,
        replication.heartbeatMs(),
        replication.batchBytes());
  }

  long fitnessCheckMs() {
    return Math.min(MAX_FITNESS_CHECK_MS, electionTimeoutMs / 4);
  }

  /** A sync, or an entry's wait for the apply thread, is late if it takes this long. */
  long toleratedDelayMs() {
    return electionTimeoutMs / 2;
  }

  /** A request needs several threads in turn, so each may be only a little late. */
  long toleratedLatenessMs() {
    return Math.max(MIN_TOLERATED_LATENESS_MS, electionTimeoutMs / 20);
  }

  /**
   * Whether a snapshot is worth its cost, which grows with the state. After a large snapshot, the
   * log must grow by as much, capped at what a restart can replay in a minute.
   *
   * @param appendedBytes bytes appended since the last snapshot
   * @param newestBytes the size of the last snapshot's files
   * @param nodeLogBytes the size of the node's log. Each start reads all of it, so while it is
   *     large, no group waits for more than the least growth
   */
  boolean isSnapshotDue(long appendedBytes, long newestBytes, long nodeLogBytes) {
    long mostOfNode = Math.max(NODE_LOG_BYTES, snapshotAfterLogBytes * MOST_TIMES_LOG_OF_NODE);
    long most = snapshotAfterLogBytes * (nodeLogBytes > mostOfNode ? 1 : MOST_TIMES_LOG);
    return appendedBytes >= Math.min(most, Math.max(snapshotAfterLogBytes, newestBytes));
  }

  /**
   * How much further the log may grow while a follower catches up. Beyond the size of the newest
   * snapshot, another snapshot is cheaper to copy than the log.
   */
  long catchUpLogBytes(long newestBytes) {
    return Math.min(newestBytes, snapshotAfterLogBytes * MOST_TIMES_LOG_FOR_CATCH_UP);
  }

  /** A follower reports a download without progress well before its leader ends the transfer. */
  long copyStalledAfterMs() {
    return copyIdleTimeoutMs / 5;
  }
}
