package io.quorate.storage.background.erase;

/** The waits of an erasure, as parts of the time within which purged data must be gone. */
record ErasureTimes(long deadlineMs) {
  /** How long purges are collected for one round. The rest is left for holds and for the passes. */
  long coalesceMs() {
    return deadlineMs / 4;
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
