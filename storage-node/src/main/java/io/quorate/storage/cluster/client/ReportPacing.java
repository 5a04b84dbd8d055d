package io.quorate.storage.cluster.client;

import io.quorate.internal.v1.NodeState;
import io.quorate.internal.v1.UsageTotals;

/**
 * Leaves out every second report of a node while neither its state nor the response changes, and no
 * tenant is near its quota. A state has the revisions of its groups, so it changes with their
 * usage. Thread-safe.
 */
final class ReportPacing {
  // Guarded by this.
  private NodeState reported = NodeState.getDefaultInstance();
  private UsageTotals received = UsageTotals.getDefaultInstance();
  private boolean maySkip;

  synchronized void responded(NodeState state, UsageTotals totals) {
    maySkip =
        state.equals(reported)
            && totals.equals(received)
            && totals.getSettled()
            && totals.getTenantsCount() == 0;
    reported = state;
    received = totals;
  }

  /** Whether to leave out the report of this state. Each response allows that once at most. */
  synchronized boolean skips(NodeState state) {
    boolean skips = maySkip && state.equals(reported);
    maySkip = false;
    return skips;
  }
}
