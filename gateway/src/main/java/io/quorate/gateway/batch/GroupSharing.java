package io.quorate.gateway.batch;

import io.quorate.runtime.fair.Work;
import java.util.HashMap;
import java.util.Map;

/**
 * Decides which operations may travel in the frames that all tenants of a group share. While
 * several tenants use the group, each may have one {@linkplain Work#TURN turn} of work pending
 * there. Its other operations get frames of their own, which the node paces without delaying
 * anybody else. On its event loop only.
 */
final class GroupSharing {
  /** Bounds what the first request of a second tenant can find ahead of it. */
  static final long ALONE_FRAME_WORK = 32L * Work.TURN;

  private static final long COMMON_FRAME_WORK = 2L * Work.TURN;

  /** The operations of one type and tenant. */
  record Flow(BatchType<?, ?> type, int tenantId) {}

  private final Map<Flow, Long> commonWork = new HashMap<>();
  private boolean isShared;

  /** Records what the group's leader has last reported. */
  void reported(boolean shared) {
    isShared = shared;
  }

  /** The most work in a frame of several operations. */
  long frameWork(boolean isOfOneTenant) {
    if (!isShared) {
      return ALONE_FRAME_WORK;
    }
    return isOfOneTenant ? Work.TURN : COMMON_FRAME_WORK;
  }

  /** Whether an operation may use the common frames; if so, it is counted until it ends. */
  boolean admitsToCommon(BatchType<?, ?> type, PendingOperation<?, ?> pending) {
    pending.leaveCommonFrames();
    if (!isShared || pending.spansGroups || pending.isRenewal() || pending.done()) {
      return true;
    }
    Flow flow = new Flow(type, pending.tenantId);
    long work = commonWork.getOrDefault(flow, 0L) + pending.work;
    if (work > Work.TURN) {
      return false;
    }
    commonWork.put(flow, work);
    pending.onLeavingCommonFrames =
        () ->
            commonWork.computeIfPresent(
                flow, (same, held) -> held == pending.work ? null : held - pending.work);
    return true;
  }
}
