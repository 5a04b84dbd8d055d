package io.quorate.gateway.metrics;

/** The queues in which requests wait. */
public enum QueueKind {
  WRITE_BATCH,
  READ_BATCH,
  LOGIN,
  /** Requests that wait to acquire a lock or to win an election. */
  TURN,
  /** Reads that wait for a key to change. */
  LONG_POLL
}
