package io.quorate.storage.data.raft.jraft;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Whether a follower has caught up with a leader since it was opened. Its own commit index can't
 * tell, because that never passes the end of its own log, so this uses the leader's.
 *
 * <p>Under load, a follower always lacks the newest entries. It has therefore caught up once it has
 * applied what was committed a few seconds ago, and that is final. Thread-safe.
 */
final class CatchUp {
  static final long MAX_LAG_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final LongSupplier nanoClock;
  private volatile boolean isDone;

  /** A leader's commit index at {@link #awaitedNanos}; 0: no leader has sent one. */
  private long awaitedIndex;

  private long awaitedNanos;

  CatchUp(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  /**
   * Records a request of the leader.
   *
   * @param committedIndex the leader's; 0 if it has committed nothing since its start
   */
  synchronized void heard(long committedIndex, long appliedIndex) {
    if (committedIndex == 0 || appliedIndex < awaitedIndex) {
      return;
    }
    long nowNanos = nanoClock.getAsLong();
    if (appliedIndex >= committedIndex
        || (awaitedIndex > 0 && nowNanos - awaitedNanos <= MAX_LAG_NANOS)) {
      isDone = true;
    }
    awaitedIndex = committedIndex;
    awaitedNanos = nowNanos;
  }

  /** A leader that has applied an entry of its own term has all committed entries. */
  void led() {
    isDone = true;
  }

  boolean isDone() {
    return isDone;
  }
}
