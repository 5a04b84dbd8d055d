package io.quorate.storage.background.cut;

import io.quorate.internal.v1.GroupActivity;
import io.quorate.internal.v1.RoundReply;
import java.util.HashSet;
import java.util.Set;

/**
 * Decides which periodic cuts hold writes and pause commits. They begin to when a cut has missed a
 * busy tenant, and continue while tenants write. Over slow links that is affordable only now and
 * then, and the cuts in between exclude the busy tenants. Pure, and not thread-safe.
 */
final class CutPacing {
  /** Commits are paused for at most a quarter of the time. */
  private static final int PAUSE_FACTOR = 4;

  private static final long PAUSE_BURST_MS = 1_000;

  /** A pause that seems longer was interrupted by a change of leader, and has ended by itself. */
  private static final long MAX_PAUSE_MS = 4_000;

  private boolean needsHold;
  private boolean needsPause;

  // Monotonic times.
  private long holdAllowedAtMs;
  private long pausesPaidAtMs;

  CutPacing(long nowMs) {
    holdAllowedAtMs = nowMs;
    pausesPaidAtMs = nowMs;
  }

  boolean hasBusyTenants() {
    return needsHold || needsPause;
  }

  /** Makes the next cut hold and pause, which otherwise takes an exclusion first. */
  void expectBusyTenants() {
    needsHold = true;
    needsPause = true;
  }

  /** A pause is of use only with the hold that follows it. */
  boolean shouldPause(long nowMs) {
    return needsPause && nowMs >= holdAllowedAtMs && pausesPaidAtMs - nowMs <= PAUSE_BURST_MS;
  }

  boolean shouldHold(long nowMs) {
    return needsHold && nowMs >= holdAllowedAtMs;
  }

  void paused(long fromMs, long toMs) {
    pausesPaidAtMs =
        Math.max(pausesPaidAtMs, fromMs) + PAUSE_FACTOR * Math.min(toMs - fromMs, MAX_PAUSE_MS);
  }

  /**
   * Learns from both rounds of a cut.
   *
   * @param hasAdvanced whether a group's revision differs from that of the previous cut
   */
  void ended(RoundReply result, boolean hasAdvanced, long nowMs) {
    holdAllowedAtMs = Math.max(holdAllowedAtMs, nowMs + LeaderRounds.holdWaitMs(result));
    Set<Integer> stuck = result.getStuckTenantsMap().keySet();
    // No cut is valid for a stuck tenant, but its writes spoil the cut for its group's backup too.
    boolean hasMissed =
        result.getChangedCount() > 0
            || result.getBusyGroupsCount() > 0
            || !stuck.containsAll(result.getBusyTenantsList());
    if (!hasMissed && !needsHold && !needsPause) {
      return;
    }
    // The groups' activity has all busy tenants but the paused ones, for which holds gain nothing.
    boolean hasAllActivity =
        result.getActivityCount() > 0
            && result.getActivityMap().keySet().containsAll(result.getPointsMap().keySet());
    Set<Integer> writing = new HashSet<>(hasAllActivity ? Set.of() : result.getBusyTenantsList());
    Set<Integer> committing = new HashSet<>();
    for (GroupActivity activity : result.getActivityMap().values()) {
      writing.addAll(activity.getChangedTenantsList());
      committing.addAll(activity.getCommittingTenantsList());
    }
    committing.removeAll(stuck);
    writing.removeAll(committing);
    // Nodes of earlier versions don't report the activity of their groups.
    boolean isUnknown =
        hasAdvanced
            && !result.getActivityMap().keySet().containsAll(result.getPointsMap().keySet());
    needsHold = !writing.isEmpty() || result.getChangedCount() > 0 || (isUnknown && needsHold);
    needsPause = !committing.isEmpty() || result.getHasTransactions() || (isUnknown && needsPause);
  }
}
