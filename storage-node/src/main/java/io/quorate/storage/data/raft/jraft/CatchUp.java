package io.quorate.storage.data.raft.jraft;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Whether a follower has caught up with a leader since it was opened. Its own commit index can't
 * tell, because that never passes the end of its own log, so this uses the leader's.
 *
 * <p>Under load, a follower always lacks the newest entries. It has therefore caught up once it has
 * applied what was committed a few seconds ago, and that is final. Later lag only makes it {@link
 * #isLagging lagging}. Thread-safe.
 */
final class CatchUp {
  static final long MAX_LAG_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final LongSupplier nanoClock;
  private volatile boolean isDone;

  /** A leader's commit index at {@link #awaitedNanos}; 0: no leader has sent one. */
  private long awaitedIndex;

  private long awaitedNanos;

  /** Whether the index before {@link #awaitedIndex} was applied late, with more entries pending. */
  private boolean wasLate;

  CatchUp(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  /**
   * Records a request of the leader.
   *
   * @param committedIndex the leader's; 0 if it has committed nothing since its start
   */
  synchronized void heard(long committedIndex, long appliedIndex) {
    // After a recovery, the group may never commit the awaited index again.
    long neededIndex = isDone ? Math.min(awaitedIndex, committedIndex) : awaitedIndex;
    if (committedIndex == 0 || appliedIndex < neededIndex) {
      return;
    }
    long nowNanos = nanoClock.getAsLong();
    wasLate =
        appliedIndex < committedIndex
            && (awaitedIndex == 0 || nowNanos - awaitedNanos > MAX_LAG_NANOS);
    if (!wasLate) {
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

  /** Whether the follower currently applies entries more than a few seconds after their commit. */
  synchronized boolean isLagging(long appliedIndex) {
    return appliedIndex < awaitedIndex
        && (wasLate || nanoClock.getAsLong() - awaitedNanos > MAX_LAG_NANOS);
  }
}
