package io.quorate.system.simulation;

/** The cases of transactions that the runs must reach, or else their invariants prove little. */
enum Coverage {
  /** Commits within one shard. */
  ONE_SHARD,
  /** Commits over several shards, in one log entry. */
  ONE_GROUP,
  /** Two-phase commits with at most one participant. */
  TWO_GROUPS,
  THREE_GROUPS,
  /** A staged attempt is committed by the first group that applies it. */
  PARALLEL_COMMIT,
  /** A staged attempt has needed a decide. */
  DECIDE_AFTER_STAGE,
  /** A new leader has found a receipt for a stage. */
  RECOVERED_COMMIT,
  /** A new leader has found none. */
  RECOVERED_ABORT,
  /** The decision of a deposed leader has met a fence. */
  FENCED_COMMIT,
  /** A step has failed, so the decide has committed nothing. */
  FAILED_STEP,
  TTL_SET,
  TTL_REMOVED,
  TTL_OF_LEASED_KEY,
  TTL_OF_ABSENT_KEY,
  /** An intent is discarded. */
  ABORT,
  /** An inquiry has found an intent without a coordinator. */
  ORPHANED_INTENT,
  /** A write has met a lock. */
  LOCKED_WRITE,
  /** A read has met a lock, and comes again to wait for it. */
  WAITING_READ,
  /** A transaction was passed on to its home group. */
  FORWARD,
  /** The home group looks up the outcome of an earlier attempt. */
  RECALL,
  /** A retry has got the results of an earlier attempt, after the tenant's shards have moved. */
  RETRY_AFTER_MOVE,
  /** A move has waited for open transactions. */
  DRAIN,
  DECIDE_OF_EARLIER_TERM,
  /** A repeated resolve has met the intent of a repeated prepare. */
  RESOLVE_OF_LATER_INTENT,
  PREPARE_OF_OVERDUE_KEY,
  /** A lock has delayed the expiry of a key. */
  LOCKED_EXPIRY,
  /** An intent has delayed the end of a lease. */
  PINNED_LEASE,
  /** A scan has asked a group for a transaction that its first page lacked. */
  ALIGNED_SCAN,
  /** A scan of a past position has gone back to an earlier one. */
  EARLIER_POSITION
}
