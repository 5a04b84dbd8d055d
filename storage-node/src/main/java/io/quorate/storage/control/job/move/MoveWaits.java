package io.quorate.storage.control.job.move;

import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;

/**
 * The waits of a handover, derived from the measured duration of the move's calls. A call includes
 * the network between the driver and a leader, the leader's round trip to its quorum, and the load.
 * The estimate rises at once, and decays slowly. Pure and thread-safe.
 */
final class MoveWaits {
  /** Long enough to discard an orphaned intent. */
  static final int MIN_DRAIN_MS = 2_000;

  /** Bounds all waits, also after a call has waited for an election. */
  private static final int MAX_CALL_MS = 500;

  /**
   * A transaction in flight makes a call to each of its groups, then decides, resolves and
   * finishes, and may wait for a cut's pause in between.
   */
  private static final int DRAIN_CALLS = 8;

  static final int MAX_DRAIN_MS = MIN_DRAIN_MS + DRAIN_CALLS * MAX_CALL_MS;

  private int callMs;

  synchronized void replied(long tookMs) {
    callMs = (int) Math.max(Math.min(tookMs, MAX_CALL_MS), callMs * 7 / 8);
  }

  /** How long a group waits for the tenant's transactions over several groups. */
  synchronized int drainMs() {
    return MIN_DRAIN_MS + DRAIN_CALLS * callMs;
  }

  /** If a group does not respond for this long during the pause, the move is aborted. */
  synchronized long pausedCallMs(boolean drains) {
    return (drains ? drainMs() : MIN_DRAIN_MS) + 1_000 + 2L * callMs;
  }

  static QuorateException notDrained(String groupId) {
    return ErrorCode.CONFLICT.error(
        "the tenant's transactions over several groups have not ended in group "
            + groupId
            + "; check quorate cluster health");
  }
}
