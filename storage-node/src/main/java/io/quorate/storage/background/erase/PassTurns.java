package io.quorate.storage.background.erase;

import io.quorate.internal.v1.ErasureReport;
import io.quorate.internal.v1.ReplicaErasure;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.raft.RaftReplica;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Mutual exclusion for passes: one replica of a group has the turn at a time, the followers by
 * their node ids and the leader last.
 *
 * <p>No node grants turns, so a change of the leader or the members loses none. A replica claims
 * the turn, and keeps it only if a later poll finds no other claim. Exclusion only protects the
 * group's latency, so the deadline comes first: a replica does not wait for one that is down or
 * stalled, and not beyond {@link ErasureTimes#latestTurnMs}.
 *
 * <p>For the thread of the passes, except where a method says otherwise.
 */
final class PassTurns {
  private static final Logger LOG = LoggerFactory.getLogger(PassTurns.class);

  private final ErasureLedger ledger;
  private final ErasureTimes times;
  private final Eraser.Host host;
  private final PeerErasures peers;
  private final Set<String> held = ConcurrentHashMap.newKeySet();
  private final Set<String> stalled = ConcurrentHashMap.newKeySet();
  private final Map<String, Wait> waits = new ConcurrentHashMap<>();

  /**
   * @param sinceAgeMs the age of the purge when the wait began
   */
  private record Wait(String forNodeId, long sinceAgeMs) {}

  PassTurns(ErasureLedger ledger, ErasureTimes times, Eraser.Host host) {
    this.ledger = ledger;
    this.times = times;
    this.host = host;
    this.peers = new PeerErasures(host, times.pollTimeoutMs());
  }

  /** Takes the turns of those groups that no other replica has or comes first for; blocks. */
  void acquire(List<Group> groups) {
    Map<String, List<String>> wanted = new HashMap<>();
    groups.stream()
        .filter(group -> !isHeld(group.groupId()))
        .forEach(group -> wanted.put(group.groupId(), order(group.replica())));
    poll(wanted);
    wanted.entrySet().removeIf(group -> mustWait(group.getKey(), group.getValue()));
    if (wanted.isEmpty()) {
      return;
    }
    // Of two replicas that claim a turn at once, at least one sees the other's claim.
    held.addAll(wanted.keySet());
    poll(wanted);
    wanted.forEach((groupId, order) -> {
      if (mustWait(groupId, order)) {
        held.remove(groupId);
      } else {
        begin(groupId, order);
      }
    });
  }

  private List<String> order(RaftReplica replica) {
    RaftReplica.Status status = replica.status();
    return Stream.of(
            status.members().stream().map(RaftReplica.Member::nodeId),
            status.oldVoters().stream(),
            Stream.of(host.nodeId()))
        .flatMap(nodeIds -> nodeIds)
        .distinct()
        .sorted(
            Comparator.<String, Boolean>comparing(nodeId -> nodeId.equals(status.leaderId()))
                .thenComparing(Comparator.naturalOrder()))
        .toList();
  }

  private void poll(Map<String, List<String>> orders) {
    Set<String> nodeIds = new HashSet<>();
    orders.values().forEach(nodeIds::addAll);
    nodeIds.remove(host.nodeId());
    peers.poll(nodeIds);
  }

  private Optional<String> firstInTheWay(String groupId, List<String> order) {
    long round = ledger.of(groupId).round();
    List<String> earlier = order.subList(0, order.indexOf(host.nodeId()));
    return order.stream()
        .filter(nodeId -> !nodeId.equals(host.nodeId()))
        .filter(nodeId -> {
          ReplicaErasure other = peers.replica(nodeId, groupId);
          // It may not have seen the round yet, so it does not say whether it waits.
          boolean isWaiting = other.getIsReady() && other.getErasedRound() < round;
          return other.getHasTurn() || (isWaiting && earlier.contains(nodeId));
        })
        .findFirst();
  }

  private boolean mustWait(String groupId, List<String> order) {
    Optional<String> other = firstInTheWay(groupId, order);
    if (other.isEmpty()) {
      return false;
    }
    long ageMs = ledger.of(groupId).passAgeMs();
    Wait earlier = waits.get(groupId);
    long sinceAgeMs = earlier == null ? ageMs : earlier.sinceAgeMs();
    waits.put(groupId, new Wait(other.get(), sinceAgeMs));
    return ageMs < times.latestTurnMs(sinceAgeMs, order.indexOf(host.nodeId()), order.size());
  }

  private void begin(String groupId, List<String> order) {
    waits.remove(groupId);
    firstInTheWay(groupId, order)
        .ifPresent(other ->
            LOG.warn("erasing out of turn for the deadline group={} beside={}", groupId, other));
    // A stalled pass takes and gives up its turn at each attempt.
    if (!stalled.contains(groupId)) {
      LOG.info("erasing purged data group={}", groupId);
    }
  }

  /** Gives up the turn of a pass that makes no progress. Other replicas stop waiting for it. */
  void stall(String groupId) {
    stalled.add(groupId);
    held.remove(groupId);
  }

  void resume(String groupId) {
    stalled.remove(groupId);
  }

  void release(String groupId) {
    held.remove(groupId);
    stalled.remove(groupId);
    waits.remove(groupId);
  }

  /** Releases all groups but these. */
  void retain(Set<String> groupIds) {
    held.retainAll(groupIds);
    stalled.retainAll(groupIds);
    waits.keySet().retainAll(groupIds);
  }

  /** For any thread. */
  boolean isHeld(String groupId) {
    return held.contains(groupId);
  }

  /** The node that a group's replica waits for; for any thread. */
  Optional<String> awaitedNode(String groupId) {
    return Optional.ofNullable(waits.get(groupId)).map(Wait::forNodeId);
  }

  /** What other nodes poll; for any thread. */
  ErasureReport report(Stream<Group> serving) {
    ErasureReport.Builder report = ErasureReport.newBuilder();
    serving.forEach(group -> {
      String groupId = group.groupId();
      RaftReplica replica = group.replica();
      // One that is cut off or far behind may not learn of the round for a long time.
      boolean isCurrent = replica.leaderId() != null && !replica.isCatchingUp();
      report.putReplicas(
          groupId,
          ReplicaErasure.newBuilder()
              .setHasTurn(isHeld(groupId))
              .setIsReady(isCurrent && !stalled.contains(groupId))
              .setErasedRound(ledger.of(groupId).erasedRound())
              .build());
    });
    return report.build();
  }
}
