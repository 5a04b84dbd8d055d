package io.quorate.storage.data.raft.jraft;

import java.util.concurrent.Semaphore;

/**
 * Limits how many of a node's replicas apply entries from disk at the same time, as all do after a
 * restart. Those entries are in no memory account, and each can take megabytes while it is applied.
 * The replicas take turns, one run of entries each. Thread-safe.
 */
final class ReplayLimit {
  private final Semaphore permits;
  private volatile long lastIndexOnDisk;

  /**
   * @param permits shared by the replicas; must be fair
   */
  ReplayLimit(Semaphore permits, long lastIndexOnDisk) {
    this.permits = permits;
    this.lastIndexOnDisk = lastIndexOnDisk;
  }

  /** Records that the entries up to this index are only on disk. */
  void evictedUpTo(long index) {
    lastIndexOnDisk = index;
  }

  /** Applies a run of entries, after waiting for a permit if it is read from disk. */
  void apply(long firstIndex, Runnable run) {
    if (firstIndex > lastIndexOnDisk) {
      run.run();
      return;
    }
    permits.acquireUninterruptibly();
    try {
      run.run();
    } finally {
      permits.release();
    }
  }
}
