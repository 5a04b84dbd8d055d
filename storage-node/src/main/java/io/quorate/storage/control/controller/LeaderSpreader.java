package io.quorate.storage.control.controller;

import io.quorate.internal.v1.CatalogView;
import io.quorate.model.catalog.Memberships;
import io.quorate.model.job.MembershipJob;
import io.quorate.model.placement.LeaderBalance;
import io.quorate.model.placement.Placement;
import io.quorate.model.placement.ZonePreference;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.raft.LeaderChange.Cause;
import io.quorate.storage.data.raft.RaftReplica;
import io.quorate.storage.data.replica.Replicas;
import io.quorate.storage.platform.clock.MonotonicClock;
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
 * minutes after an election or an operator's transfer.
 *
 * <p>Leader zones come before the balance: {@link ZoneReturn} moves leaders to better zones, and
 * balancing stays among nodes of one rank. A drain comes before both.
 *
 * <p>On the reconciler thread, except for {@link #hold}, {@link #firstLeaderReady} and {@link
 * #setLeaderCounts}.
 */
public final class LeaderSpreader {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderSpreader.class);
  private static final long FIRST_TRANSFER_TIMEOUT_MS = 15_000;

  /** Minimum tenure before rebalancing: longer than the maintenance for which a node is drained. */
  private static final long MIN_TENURE_NANOS = TimeUnit.MINUTES.toNanos(5);

  private static final long SLOT_MS = 5_000;
  private static final long OBSERVE_EVERY_MS = 1_000;

  private final String nodeId;
  // Group to the System.nanoTime at which to give up.
  private final Map<String, Long> pending = new ConcurrentHashMap<>();
  // Group to the System.nanoTime since when this node leads it.
  private final Map<String, Long> ledSince = new HashMap<>();
  private volatile Map<String, Integer> leaderCounts = Map.of();
  private final Map<String, ZoneReturn> returns = new ConcurrentHashMap<>();
  private ZonePreference preference = ZonePreference.of(CatalogView.getDefaultInstance());
  private final RecentImpairments impaired = new RecentImpairments();
  private long observedMs = MonotonicClock.nowMs();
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

  /** Called before an operator makes this replica the leader, despite these leader zones. */
  public void hold(RaftReplica replica, List<String> overriddenZones) {
    zoneReturn(replica).hold(overriddenZones, replica.status().term(), MonotonicClock.nowMs());
  }

  private ZoneReturn zoneReturn(RaftReplica replica) {
    return returns.computeIfAbsent(replica.groupId(), groupId -> new ZoneReturn());
  }

  void tick(Replicas replicas, CatalogView view) {
    preference = ZonePreference.of(view);
    returns.keySet().removeIf(groupId -> replicas.find(groupId).isEmpty());
    draining = LeaderBalance.draining(view);
    joining = LeaderBalance.joining(view);
    observeImpairments(replicas);
    boolean isDraining = draining.contains(nodeId);
    if (!isDraining) {
      spreadNew(replicas, view);
      if (preference.rank(nodeId) > 0 && replicas.led().findAny().isPresent()) {
        returnToZone(replicas, view);
      }
    }
    if (inFlight.toCompletableFuture().isDone() && (isDraining || isOwnNewSlot(view))) {
      balance(replicas, view, isDraining);
    }
  }

  private void observeImpairments(Replicas replicas) {
    long nowMs = MonotonicClock.nowMs();
    if (nowMs - observedMs >= OBSERVE_EVERY_MS) {
      observedMs = nowMs;
      replicas.led().forEach(group -> impaired.observe(group.replica().status().members(), nowMs));
    }
  }

  /** Begins the next transfer to a better zone, to the node that leads the fewest groups there. */
  private void returnToZone(Replicas replicas, CatalogView view) {
    Set<String> excluded = new HashSet<>(draining);
    excluded.addAll(joining);
    view.getNodesList().stream()
        .filter(node -> MembershipJob.isDrained(node, view))
        .forEach(node -> excluded.add(node.getNodeId()));
    List<LeaderBalance.LocalGroup> groups =
        replicas.serving().map(group -> describeForZone(group.replica(), view, excluded)).toList();
    if (inFlight.toCompletableFuture().isDone()) {
      LeaderBalance.next(nodeId, groups, leaderCounts, true)
          .ifPresent(next -> returnToZone(replicas, next));
    }
  }

  private void returnToZone(Replicas replicas, LeaderBalance.Transfer next) {
    replicas
        .led(next.group().groupId())
        .map(Group::replica)
        .ifPresent(replica -> {
          zoneReturn(replica).attempted(MonotonicClock.nowMs());
          transfer(replica, next.target());
        });
  }

  private LeaderBalance.LocalGroup describeForZone(
      RaftReplica replica, CatalogView view, Set<String> excluded) {
    String groupId = replica.groupId();
    Set<String> targets =
        replica.isLeader()
            ? zoneReturn(replica)
                .targets(nodeId, replica.status(), preference, excluded, MonotonicClock.nowMs())
            : Set.of();
    // A change of members takes the leadership away from a voter that leaves.
    boolean mayMove =
        !targets.isEmpty()
            && Memberships.group(view, groupId).filter(group -> !group.hasChange()).isPresent();
    return new LeaderBalance.LocalGroup(
        groupId, replica.leaderHint(), mayMove ? targets : Set.of(), "");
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
        .ifPresent(next ->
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
    Set<String> targets = settled || (leads && isDraining) ? caughtUp(replica) : Set.of();
    return new LeaderBalance.LocalGroup(
        groupId,
        replica.leaderHint(),
        isDraining ? targets : impaired.without(targets),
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
          || preference.rank(target) != preference.rank(nodeId)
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
            .transferLeadership(target, Cause.BALANCE)
            .handle((leader, error) -> {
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
   * node is being drained and there is no other candidate. A drain chooses the best zone, and
   * balancing keeps the rank.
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
    return draining.contains(nodeId)
        ? preference.best(warm.isEmpty() ? ready : warm)
        : preference.withRank(preference.rank(nodeId), warm);
  }
}
