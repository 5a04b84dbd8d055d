package io.quorate.storage.platform.memory;

/**
 * A kind of buffer in the {@link MemoryBudget}, with its limits.
 *
 * <p>New writes are rejected first, because they cause most other uses. The other uses continue
 * until the budget is nearly full, so the work that is already admitted can complete.
 */
public enum MemoryUse {
  /** Writes that are queued or in flight at a leader. Each group has an account. */
  WRITES(0.75, 0.75, 4),
  /** Messages with entries that a follower has not acknowledged. Each peer has an account. */
  REPLICATION(0.875, 0.5, 2),
  /** Log entries that are not yet both stored and applied. Each group has an account. */
  LOG(0.875, 0.5, 4),
  /** Responses that wait to be sent. Each gateway stream and each direct tenant has an account. */
  RESPONSES(0.875, 0.5, 2),
  /** Pending long polls of watches. Each group has an account. */
  WATCHES(0.875, 0.25, 4),
  /** The lease tables, and the open transactions over several groups. Each group has an account. */
  LEASES(0.875, 0.375, 4);

  /** This use stops growing when all uses together have this fraction of the budget. */
  final double ceiling;

  /** This use stops growing when it has this fraction of the budget itself. */
  final double cap;

  /** An account stops growing when it holds this multiple of the memory that is still free. */
  final int shareFactor;

  MemoryUse(double ceiling, double cap, int shareFactor) {
    this.ceiling = ceiling;
    this.cap = cap;
    this.shareFactor = shareFactor;
  }
}
