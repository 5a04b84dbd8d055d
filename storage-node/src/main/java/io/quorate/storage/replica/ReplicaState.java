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

  record Serving(OpenReplica opened) implements ReplicaState {
    public Group group() {
      return opened.group();
    }
  }

  /**
   * Stopped after a failure.
   *
   * @param rebuildable whether it can be rebuilt from its snapshot and log
   */
  record Failed(Finding finding, boolean rebuildable) implements ReplicaState {}

  record Closed() implements ReplicaState {}
}
