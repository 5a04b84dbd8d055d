package io.quorate.storage.control.controller;

import io.quorate.model.placement.ZonePreference;
import io.quorate.storage.data.raft.RaftReplica;
import io.quorate.storage.data.raft.RaftReplica.Member;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the leader of one group hands over to a voter in a better leader zone.
 *
 * <p>The voter must have caught up, and have replied unimpaired ever since for a probation time.
 * That time doubles with each recent attempt of this node, so an unstable zone causes ever fewer
 * elections. A leader that an operator has chosen stays for five minutes. Other leader zones reset
 * all of this.
 *
 * <p>The caller passes in the time of a monotonic clock. Thread-safe.
 */
final class ZoneReturn {
  static final long PROBATION_MS = 10_000;
  static final long HOLD_MS = TimeUnit.MINUTES.toMillis(5);
  static final long RECENT_MS = TimeUnit.MINUTES.toMillis(15);
  private static final int MAX_DOUBLINGS = 5;

  private final Map<String, Long> caughtUpAtMs = new HashMap<>();
  private List<String> zones = List.of();
  private long term;
  private int doublings;
  private long attemptedAtMs;
  private @Nullable ManualChoice choice;

  private record ManualChoice(List<String> zones, long lastTerm, long untilMs) {}

  /** Keeps the leadership that this node has in the current term, or gets in the next. */
  synchronized void hold(List<String> overriddenZones, long currentTerm, long nowMs) {
    choice = new ManualChoice(overriddenZones, currentTerm + 1, nowMs + HOLD_MS);
  }

  /**
   * Observes the followers, and returns those that should take over now.
   *
   * @param excluded nodes that must not get leaders
   */
  synchronized Set<String> targets(
      String selfId,
      RaftReplica.Status status,
      ZonePreference preference,
      Set<String> excluded,
      long nowMs) {
    if (status.term() != term || !preference.zones().equals(zones)) {
      caughtUpAtMs.clear();
    }
    if (nowMs - attemptedAtMs > RECENT_MS || !preference.zones().equals(zones)) {
      doublings = 0;
    }
    term = status.term();
    zones = preference.zones();
    List<Member> better =
        status.members().stream()
            .filter(member ->
                member.alive()
                    && !member.learner()
                    && !member.isImpaired()
                    && !excluded.contains(member.nodeId()))
            .filter(member -> preference.rank(member.nodeId()) < preference.rank(selfId))
            .toList();
    caughtUpAtMs.keySet().retainAll(better.stream().map(Member::nodeId).toList());
    Set<String> ready = new HashSet<>();
    for (Member member : better) {
      // A distant follower under load always lacks many entries, so their number does not count.
      if (member.hasApplied()
          && nowMs - caughtUpAtMs.computeIfAbsent(member.nodeId(), id -> nowMs)
              >= (PROBATION_MS << doublings)) {
        ready.add(member.nodeId());
      }
    }
    return isHeld(nowMs) ? Set.of() : preference.best(ready);
  }

  /** Records the start of a transfer. One that fails has also paused the group's writes. */
  synchronized void attempted(long nowMs) {
    caughtUpAtMs.clear();
    attemptedAtMs = nowMs;
    doublings = Math.min(doublings + 1, MAX_DOUBLINGS);
  }

  private boolean isHeld(long nowMs) {
    return choice != null
        && choice.zones().equals(zones)
        && term <= choice.lastTerm()
        && nowMs < choice.untilMs();
  }
}
