package io.quorate.system.simulation;

/** Bugs that can be planted into a run, to show that the invariants find them. */
enum Mistake {
  NONE,
  /** The leader takes for committed what only it has. */
  ACKNOWLEDGED_BEFORE_COMMIT,
  /** Replicas acknowledge entries that they have not synced. */
  ACKNOWLEDGED_BEFORE_SYNC,
  /** A restarted replica has forgotten whom it voted for. */
  VOTE_FORGOTTEN,
  /** Replicas keep what the new leader's log does not have. */
  LOST_TRUNCATION,
  /** A leader answers reads without asking whether it still leads. */
  READ_WITHOUT_ROUND,
  /** A leader that lost its office says of what is in its log that it was not appended. */
  REFUSED_BUT_LOGGED,
  /** The way to the nodes calls an unknown outcome "not sent". */
  UNKNOWN_CALLED_UNSENT,
  /** The network brings a write twice. */
  DUPLICATED_WRITE,
  /** Conditions of writes count for nothing. */
  SKIPPED_CONDITION,
  /** Groups take what was routed by an old table. */
  IGNORED_EPOCH,
  /** One replica leaves an entry out. */
  SKIPPED_ENTRY,
  /** Replicas stamp entries with their own clocks. */
  OWN_CLOCK,
  /** Leaders count time by clocks that leap ahead when their wall clocks do. */
  WALL_CLOCK,
  /** A snapshot has lost a key. */
  SNAPSHOT_WITHOUT_A_ROW,
  /** A snapshot has lost what keys were before. */
  SNAPSHOT_WITHOUT_HISTORY,
  /** Later pages of a scan read the present. */
  UNPINNED_SCAN,
  /** A gateway loses a change that it was to pass on to watchers now and then. */
  LOST_CHANGE,
  /** A move is committed without the source's last changes, although the digests differ. */
  SWITCH_BEFORE_DRAIN,
  /** A move leaves the leases behind. */
  MOVE_LOSES_LEASES,
  /** A move leaves the deduplication records behind. */
  MOVE_LOSES_REQUESTS,
  /** Watches change to a move's target before they have read all of its source. */
  WATCH_SKIPS_THE_SOURCE,
  /** A gateway takes one tenant for another now and then. */
  MISTAKEN_TENANT,
  /** A gateway's timers are lost now and then. */
  LOST_TIMER,
  /** Gateways let wait what comes. */
  UNBOUNDED_QUEUE,

  // The following ones need a run with transactions.

  /** A get reads a key that an intent is about to write. */
  GET_IGNORES_INTENTS,
  /** An intent does not lock the keys that it compares. */
  NO_SHARED_LOCKS,
  /** An intent that compares a range locks only the keys that exist. */
  RANGES_LOCK_EXISTING_KEYS,
  /** A record is deleted although a participant has not acknowledged it. */
  FINISH_BEFORE_RESOLVE,
  /** A resolve applies whichever intent has its id. */
  RESOLVE_IGNORES_REVISION,
  /** A participant discards an old intent without asking its home group. */
  TIMEOUT_DISCARDS_INTENT,
  /** A participant never discards an intent whose coordinator is gone. */
  ORPHANS_STAY,
  /** A move freezes a tenant that has intents or records. */
  FREEZE_IGNORES_TRANSACTIONS,
  /** A locked key expires. */
  EXPIRY_IGNORES_TRANSACTIONS,
  /** A scan does not compare the last transactions of its first pages. */
  SCAN_IGNORES_COMMITS,
  /** A decide applies in a later term than the one in which its attempt began. */
  DECIDE_IGNORES_TERM,
  /** A new leader of the home group aborts stages that a participant has applied. */
  RECOVERY_IGNORES_RECEIPTS,
  /** A participant lists its receipts, but still applies the decisions of a deposed leader. */
  NO_FENCE,
  /** A participant deletes a receipt before the home group has confirmed it. */
  RECEIPT_DELETED_EARLY;

  boolean isOfTransactions() {
    return compareTo(GET_IGNORES_INTENTS) >= 0;
  }
}
