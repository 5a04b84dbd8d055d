package io.quorate.storage.background.erase;

/** The waits of an erasure, as parts of the time within which purged data must be gone. */
record ErasureTimes(long deadlineMs) {
  /** How long purges are collected for one round. The rest is left for holds and for the passes. */
  long coalesceMs() {
    return deadlineMs / 4;
  }

  /**
   * The age of a purge at which a replica stops waiting for its turn. The replicas share the time
   * up to the last quarter of the deadline. Each gets at least a twentieth of the deadline, so that
   * a round that was held up does not start all passes at once.
   *
   * @param sinceAgeMs the age at which the wait began
   * @param place the replica's place in the order of turns, from 0
   */
  long latestTurnMs(long sinceAgeMs, int place, int replicas) {
    long shareMs = Math.max(deadlineMs / 20, (deadlineMs * 3 / 4 - sinceAgeMs) / replicas);
    return sinceAgeMs + (place + 1) * shareMs;
  }

  long pollTimeoutMs() {
    return Math.min(deadlineMs / 50, 5_000);
  }

  long tickMs() {
    return Math.min(deadlineMs / 100, 10_000);
  }

  /** The time between saves of the ledger. A restart loses at most this much of a wait. */
  long saveMs() {
    return Math.min(deadlineMs / 100, 60_000);
  }

  /** The pause after a failure, and before a new group begins to record purges. */
  long pauseMs() {
    return deadlineMs / 100;
  }
}
