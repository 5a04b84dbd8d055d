package io.quorate.storage.move;

import io.quorate.internal.v1.MovePhase;
import io.quorate.internal.v1.MoveStatus;
import io.quorate.internal.v1.ShardMove;

/** One group's side of an unfinished move that no job drives. Only a recovery leaves one. */
record OrphanedMove(String groupId, MoveStatus status) {
  ShardMove move() {
    return status.getMove();
  }

  long moveId() {
    return move().getMoveId();
  }

  /** Whether the group is the target, and has verified its copy. */
  boolean isSealed() {
    return status.getPhase() == MovePhase.MOVE_PHASE_SEALED;
  }

  /** Whether the group is the target, and has a copy that may be incomplete. */
  boolean hasCopy() {
    return isSealed() || status.getPhase() == MovePhase.MOVE_PHASE_IMPORTING;
  }

  boolean isFrozen() {
    return status.getPhase() == MovePhase.MOVE_PHASE_FROZEN;
  }

  boolean isSource() {
    return isFrozen() || status.getPhase() == MovePhase.MOVE_PHASE_EXPORTING;
  }
}
