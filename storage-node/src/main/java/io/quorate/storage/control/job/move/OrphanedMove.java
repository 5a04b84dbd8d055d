package io.quorate.storage.control.job.move;

import io.quorate.internal.v1.MovePhase;
import io.quorate.internal.v1.MoveStatus;
import io.quorate.internal.v1.ShardMove;

/**
 * One group's side of an unfinished move that no job drives. Only a recovery leaves one.
 *
 * @param isSuperseded whether a later move of the same shards has begun, or has ended in this group
 */
record OrphanedMove(String groupId, MoveStatus status, boolean isSuperseded) {
  ShardMove move() {
    return status.getMove();
  }

  MovePhase phase() {
    return status.getPhase();
  }

  long moveId() {
    return move().getMoveId();
  }

  /** Whether the group is the target, and has a verified copy that is not known to lack writes. */
  boolean hasWholeCopy() {
    return phase() == MovePhase.MOVE_PHASE_SEALED && !isSuperseded;
  }
}
