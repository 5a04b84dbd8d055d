package io.quorate.storage.replica;

import io.quorate.internal.v1.Finding;
import io.quorate.storage.group.Group;

/**
 * Lifecycle state of a replica. A failed replica's state may not match the log, so it is never
 * reused: if its files failed, it is rebuilt from its snapshot and log; any other failure needs an
 * operator.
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

  /**
   * Stopped after a failure.
   *
   * @param rebuildable whether it can be rebuilt from its snapshot and log
   */
  record Failed(Finding finding, boolean rebuildable) implements ReplicaState {}

  record Closed() implements ReplicaState {}
}
