package io.quorate.system.fault.planted;

/** The checks that can find a planted bug. */
enum Detector {
  /** {@code LinearizabilityChecker}, on the clients' history. */
  LINEARIZABILITY,
  /** {@code TransactionChecker}, on lists that transactions appended to and read. */
  TRANSACTIONS,
  /** {@code CounterChecker}: increments one by one, and those that were answered each once. */
  COUNTERS,
  /** {@code ExpiryChecker}: keys end when they may and must, by themselves and with leases. */
  EXPIRY,
  /** {@code WatchJudge}: the watchers' events match the writes. */
  WATCHES,
  /** {@code FinalReads}: what is stored in the end against what was acknowledged. */
  FINAL_READS,
  /** {@code ScanValidity}: each scan is of one moment of each group. */
  SCANS,
  /** All replicas of a group serve and have one checksum at one index. */
  AGREEMENT,
  /** A leader's term is higher than all terms that were seen before it was elected. */
  TERMS,
  /** The servers themselves, which report it as a finding and stop the replica. */
  PRODUCT
}
