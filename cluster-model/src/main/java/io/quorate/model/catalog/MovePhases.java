package io.quorate.model.catalog;

import io.quorate.internal.v1.MovePhase;

/** The groups of phases that the state machine, the driver and the repair tell apart. Pure. */
public final class MovePhases {
  private MovePhases() {}

  /** Whether the group is the source, and has not applied a decision. */
  public static boolean isSource(MovePhase phase) {
    return phase == MovePhase.MOVE_PHASE_EXPORTING || phase == MovePhase.MOVE_PHASE_FROZEN;
  }

  /** Whether the group is the target, has not applied a decision, and has not rejected its copy. */
  public static boolean isStaging(MovePhase phase) {
    return phase == MovePhase.MOVE_PHASE_IMPORTING || phase == MovePhase.MOVE_PHASE_SEALED;
  }

  /** Whether the group neither serves nor expires anything of the tenant. */
  public static boolean isPaused(MovePhase phase) {
    return phase == MovePhase.MOVE_PHASE_FROZEN || phase == MovePhase.MOVE_PHASE_SEALED;
  }

  /** Whether the group has applied the decision, and has not finished its clean-up. */
  public static boolean isCleaning(MovePhase phase) {
    return phase == MovePhase.MOVE_PHASE_KEEPING || phase == MovePhase.MOVE_PHASE_DROPPING;
  }
}
