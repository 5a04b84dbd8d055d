package io.quorate.storage.data.raft.jraft;

/**
 * Whether a follower has applied nothing for a long time, although its leader has committed more.
 * The leader's {@link ReplicationWatchdog} has acted twice by then, so health reports the replica.
 *
 * <p>The engine's timer checks, and any thread may ask.
 */
final class ApplyStall {
  static final int STALLED_CHECKS = 6 * StallPolicy.CHECKS_PER_TIMEOUT;

  private long appliedAtLastCheck;
  private int checks;
  private volatile boolean isStalled;

  /**
   * @param awaitedIndex the leader's commit index; 0 while no entries are expected
   */
  void check(long appliedIndex, long awaitedIndex) {
    boolean isWaiting = appliedIndex == appliedAtLastCheck && appliedIndex < awaitedIndex;
    appliedAtLastCheck = appliedIndex;
    checks = isWaiting ? Math.min(checks + 1, STALLED_CHECKS) : 0;
    isStalled = checks == STALLED_CHECKS;
  }

  boolean isStalled() {
    return isStalled;
  }
}
