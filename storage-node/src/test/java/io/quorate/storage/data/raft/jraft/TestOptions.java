package io.quorate.storage.data.raft.jraft;

/** Replica options for tests that need no snapshots by log size. */
public final class TestOptions {
  public static final ReplicaOptions DEFAULT = withElectionTimeoutMs(800);

  /** For tests that fail if the leader changes: it outlasts the pauses of a busy machine. */
  public static final ReplicaOptions STABLE_LEADER = withElectionTimeoutMs(2_500);

  private TestOptions() {}

  public static ReplicaOptions withElectionTimeoutMs(int ms) {
    return new ReplicaOptions(ms, 64L << 20);
  }
}
