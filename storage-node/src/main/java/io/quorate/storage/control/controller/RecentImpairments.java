package io.quorate.storage.control.controller;

import io.quorate.storage.data.raft.RaftReplica.Member;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The nodes that were impaired lately. A node that stalls again and again looks sound in between,
 * and would get a leadership that it must give back within seconds.
 *
 * <p>The caller passes in the time of a monotonic clock. Not thread-safe.
 */
final class RecentImpairments {
  static final long PROBATION_MS = 30_000;

  private final Map<String, Long> impairedAtMs = new HashMap<>();

  /** Takes the members of a group that this node leads. */
  void observe(List<Member> members, long nowMs) {
    impairedAtMs.values().removeIf(atMs -> nowMs - atMs >= PROBATION_MS);
    members.stream()
        .filter(Member::isImpaired)
        .forEach(member -> impairedAtMs.put(member.nodeId(), nowMs));
  }

  /** The candidates that were not impaired within the probation before the last observation. */
  Set<String> without(Set<String> candidates) {
    Set<String> sound = new HashSet<>(candidates);
    sound.removeAll(impairedAtMs.keySet());
    return sound;
  }
}
