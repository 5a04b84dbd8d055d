package io.quorate.storage.control.controller;

import io.quorate.internal.v1.CatalogView;
import io.quorate.proto.catalog.Memberships;
import io.quorate.proto.placement.LeaderBalance;
import io.quorate.proto.placement.Placement;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.raft.RaftReplica;
import io.quorate.storage.data.replica.Replicas;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Balances leaders over nodes. A new group's first leader transfers leadership to the preferred
 * leader, so that a new cluster does not start with all leaders on one node. Later, when a node has
 * come back after a failure, {@link LeaderBalance} rebalances slowly: one group at a time, and only
 * minutes after an election or an operator's transfer. On the reconciler thread, except for {@link
 * #firstLeaderReady} and {@link #setLeaderCounts}.
 */
public final class LeaderSpreader {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderSpreader.class);
  private static final long FIRST_TRANSFER_TIMEOUT_MS = 15_000;

  /** Minimum tenure before rebalancing: longer than the maintenance for which a node is drained. */
  private static final long MIN_TENURE_NANOS = TimeUnit.MINUTES.toNanos(5);

  private static final long SLOT_MS = 5_000;

  private final String nodeId;
  // Group to the System.nanoTime at which to give up.
  private final Map<String, Long> pending = new ConcurrentHashMap<>();
  // Group to the System.nanoTime since when this node leads it.
  private final Map<String, Long> ledSince = new HashMap<>();
  private volatile Map<String, Integer> leaderCounts = Map.of();
  private long lastSlot;
  private Set<String> draining = Set.of();
  private Set<String> joining = Set.of();
  private CompletionStage<?> inFlight = CompletableFuture.completedStage(null);

  public LeaderSpreader(String nodeId) {
    this.nodeId = nodeId;
  }

  /** Called when this node is the group's first leader, and the group owns its shards. */
  void firstLeaderReady(String groupId) {
    pending.put(
        groupId, System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(FIRST_TRANSFER_TIMEOUT_MS));
  }

  /** Takes the number of groups that each node leads, as the leader of {@code meta} knows it. */
  void setLeaderCounts(Map<String, Integer> counts) {
    leaderCounts = counts;
  }

  void tick(Replicas replicas, CatalogView view) {
    draining = LeaderBalance.draining(view);
    joining = LeaderBalance.joining(view);
    boolean isDraining = draining.contains(nodeId);
    if (!isDraining) {
      spreadNew(replicas, view);
    }
    if (inFlight.toCompletableFuture().isDone() && (isDraining || isOwnNewSlot(view))) {
      balance(replicas, view, isDraining);
    }
  }

  private boolean isOwnNewSlot(CatalogView view) {
    long slot = System.currentTimeMillis() / SLOT_MS;
    List<String> nodeIds = Memberships.nodeIds(view);
    if (slot == lastSlot || !LeaderBalance.ownsSlot(nodeId, nodeIds, slot)) {
      return false;
    }
    lastSlot = slot;
    return true;
  }

  /**
   * Begins the next transfer.
   *
   * @param isDraining whether this node is being drained of leaders
   */
  private void balance(Replicas replicas, CatalogView view, boolean isDraining) {
    List<LeaderBalance.LocalGroup> groups =
        replicas.serving().map(group -> describe(group.replica(), view, isDraining)).toList();
    LeaderBalance.next(nodeId, groups, leaderCounts, isDraining)
        .ifPresent(
            next ->
                replicas
                    .serving(next.group().groupId())
                    .ifPresent(group -> transfer(group.replica(), next.target())));
  }

  private LeaderBalance.LocalGroup describe(
      RaftReplica replica, CatalogView view, boolean isDraining) {
    String groupId = replica.groupId();
    boolean leads = replica.isLeader();
    long now = System.nanoTime();
    if (!leads) {
      ledSince.remove(groupId);
    }
    boolean settled = leads && now - ledSince.computeIfAbsent(groupId, g -> now) > MIN_TENURE_NANOS;
    return new LeaderBalance.LocalGroup(
        groupId,
        replica.leaderHint(),
        settled || (leads && isDraining) ? caughtUp(replica) : Set.of(),
        Placement.preferredLeader(view, groupId));
  }

  private void spreadNew(Replicas replicas, CatalogView view) {
    for (Iterator<Map.Entry<String, Long>> i = pending.entrySet().iterator(); i.hasNext(); ) {
      if (!inFlight.toCompletableFuture().isDone()) {
        return;
      }
      Map.Entry<String, Long> entry = i.next();
      Optional<Group> group = replicas.led(entry.getKey());
      String target = Placement.preferredLeader(view, entry.getKey());
      if (group.isEmpty()
          || target.isEmpty()
          || target.equals(nodeId)
          || System.nanoTime() - entry.getValue() > 0) {
        i.remove();
      } else if (caughtUp(group.get().replica()).contains(target)) {
        transfer(group.get().replica(), target);
      }
    }
  }

  private void transfer(RaftReplica replica, String target) {
    String groupId = replica.groupId();
    inFlight =
        replica
            .transferLeadership(target)
            .handle(
                (leader, error) -> {
                  if (error == null) {
                    pending.remove(groupId);
                    LOG.info("group {}: leadership handed to {}", groupId, leader);
                  } else {
                    LOG.debug("group {}: leadership not handed over yet", groupId, error);
                  }
                  return null;
                });
  }

  /**
   * The other voters that are caught up and not being drained. Joining nodes count only if this
   * node is being drained and there is no other candidate.
   */
  private Set<String> caughtUp(RaftReplica replica) {
    RaftReplica.Status status = replica.status();
    Set<String> ready =
        status.members().stream()
            .filter(member -> !member.learner() && member.alive())
            .filter(status::isUpToDate)
            .map(RaftReplica.Member::nodeId)
            .filter(candidate -> !candidate.equals(nodeId) && !draining.contains(candidate))
            .collect(Collectors.toSet());
    Set<String> warm = new HashSet<>(ready);
    warm.removeAll(joining);
    return warm.isEmpty() && draining.contains(nodeId) ? ready : warm;
  }
}
