package io.quorate.storage.data.raft;

/** A replica for tests: a voter that never copies a snapshot, and whose snapshots are intact. */
public interface FakeReplica extends RaftReplica {
  @Override
  default boolean isLearner() {
    return false;
  }

  @Override
  default long copiedBytes() {
    return 0;
  }

  @Override
  default boolean isDownloading() {
    return false;
  }

  @Override
  default boolean isCatchingUp() {
    return false;
  }

  @Override
  default boolean isCopyStalled() {
    return false;
  }

  @Override
  default boolean isLogNeededByFollower() {
    return false;
  }

  @Override
  default boolean isSnapshotIntact() {
    return true;
  }
}
