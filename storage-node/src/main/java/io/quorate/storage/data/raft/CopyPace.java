package io.quorate.storage.data.raft;

/** Throttles what leaders send to new replicas. Thread-safe. */
public interface CopyPace {
  /** Blocks until more may be sent to a node, which has just been sent the given bytes. */
  void pass(String nodeId, int bytes);

  /**
   * Whether the node's downloads of snapshots are throttled too. They are usually not, because a
   * voter that needs a snapshot does not count for the quorum until it has one.
   */
  default boolean throttlesSnapshotsFor(String nodeId) {
    return false;
  }
}
