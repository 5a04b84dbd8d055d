package io.quorate.storage.control.controller;

import java.util.List;

/**
 * Decides which ticks of the {@link Reconciler} make a pass: all while its inputs change, and
 * otherwise one a second, for the steps that time alone makes due. Pure, and for one thread.
 */
final class ReconcilePacing {
  private static final long QUIET_INTERVAL_MS = 1_000;

  /** A step can take several passes before it changes an input. */
  private static final long SETTLING_MS = 3_000;

  private List<?> inputs = List.of();
  private long changedAtMs;
  private long tickedAtMs;

  /**
   * Returns whether this tick makes a pass.
   *
   * @param current values that are compared with those of the previous tick
   * @param nowMs monotonic
   */
  boolean isDue(List<?> current, long nowMs) {
    if (!current.equals(inputs)) {
      inputs = current;
      changedAtMs = nowMs;
    }
    boolean isNewInterval =
        Math.floorDiv(nowMs, QUIET_INTERVAL_MS) != Math.floorDiv(tickedAtMs, QUIET_INTERVAL_MS);
    tickedAtMs = nowMs;
    return isNewInterval || nowMs - changedAtMs < SETTLING_MS;
  }
}
