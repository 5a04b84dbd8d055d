package io.quorate.storage.data.replica;

import io.quorate.internal.v1.Finding;
import io.quorate.storage.data.group.Group;

/**
 * Lifecycle state of a replica. A failed replica's state may not match the log, so it is never
 * reused: see {@link Remedy}.
 *
 * <pre>
 *   Starting ──opened──> Serving ──node stops──> Closed
 *    │    ^                 │
 *    │    └───rebuilt────┐  │
 *    └───────────────> Failed
 * </pre>
 */
public sealed interface ReplicaState {
  record Starting() implements ReplicaState {}

  /**
   * Open, and serving unless its state machine has just failed.
   *
   * @param closer stops the group and its background tasks
   */
  record Serving(Group group, Runnable closer) implements ReplicaState {}

  /** Stopped after a failure. */
  record Failed(Finding finding, Remedy remedy) implements ReplicaState {}

  /** What brings a failed replica back. */
  enum Remedy {
    /** The node rebuilds it from its snapshot and log. */
    REBUILD,
    /** Its snapshot or log is damaged, so a job copies it again from the other replicas. */
    REPAIR,
    /**
     * Its rebuild does not fit on the disk, so the node retries it until a job has copied the
     * replica.
     */
    REBUILD_OR_REPAIR,
    /** The cause may be a bug, which a new copy would hide. */
    OPERATOR
  }

  record Closed() implements ReplicaState {}
}
