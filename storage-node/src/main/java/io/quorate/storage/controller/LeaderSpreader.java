package io.quorate.storage.controller;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.GroupChange;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.internal.v1.WantedMembers;
import io.quorate.storage.controller.placement.Placement;
import io.quorate.storage.group.Group;
import io.quorate.storage.raft.RaftReplica;
import io.quorate.storage.replica.Replica;
import io.quorate.storage.replica.Replicas;
import java.util.ArrayList;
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
  private static final long GIVE_UP_AFTER_MS = 15_000;

  /** Minimum tenure before rebalancing: longer than the maintenance for which a node is drained. */
  private static final long SETTLED_NANOS = TimeUnit.MINUTES.toNanos(5);

  private static final long TURN_MS = 5_000;

  private final String nodeId;
  // Group to the System.nanoTime at which to give up.
  private final Map<String, Long> pending = new ConcurrentHashMap<>();
  // Group to the System.nanoTime since when this node leads it.
  private final Map<String, Long> ledSince = new HashMap<>();
  private volatile Map<String, Integer> leaderCounts = Map.of();
  private long lastTurn;
  private Set<String> resting = Set.of();
  private Set<String> joining = Set.of();
  private CompletionStage<?> underWay = CompletableFuture.completedStage(null);

  public LeaderSpreader(String nodeId) {
    this.nodeId = nodeId;
  }

  /** Called when this node is the group's first leader, and the group owns its shards. */
  void firstLeaderReady(String groupId) {
    pending.put(groupId, System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(GIVE_UP_AFTER_MS));
  }

  /** Takes the number of groups that each node leads, as the leader of {@code meta} knows it. */
  void setLeaderCounts(Map<String, Integer> counts) {
    leaderCounts = counts;
  }

  void tick(Replicas replicas, CatalogView view) {
    resting = resting(view);
    joining = joining(view);
    boolean rests = resting.contains(nodeId);
    if (!rests) {
      spreadNew(replicas, view);
    }
    if (underWay.toCompletableFuture().isDone() && (rests || isNextTurn(view))) {
      balance(replicas, view, rests);
    }
  }

  /** Nodes in maintenance, and the one that a rolling restart waits for, lead no groups. */
  private static Set<String> resting(CatalogView view) {
    Set<String> nodeIds = new HashSet<>();
    view.getNodesList().stream()
        .filter(NodeRecord::getMaintenance)
        .forEach(node -> nodeIds.add(node.getNodeId()));
    view.getJobsList().stream()
        .filter(job -> job.getRestartsCount() > 0 && job.getNodeStartedAtMs() != 0)
        .forEach(job -> nodeIds.add(job.getRestarts(0)));
    return nodeIds;
  }

  /** Nodes that jobs are adding replicas to: they are busy, and not warmed up yet. */
  static Set<String> joining(CatalogView view) {
    Map<String, List<String>> present = new HashMap<>();
    List<WantedMembers> wanted = new ArrayList<>();
    for (GroupRecord group : view.getGroupsList()) {
      GroupChange change = group.getChange();
      present.put(
          group.getGroupId(),
          group.hasChange() ? change.getBefore().getVotersList() : group.getReplicasList());
      if (group.hasChange()) {
        wanted.add(change.getWanted());
      }
    }
    view.getJobsList().forEach(job -> wanted.addAll(job.getStepsList()));
    Set<String> nodeIds = new HashSet<>();
    for (WantedMembers members : wanted) {
      Set<String> added = new HashSet<>(members.getVotersList());
      present.getOrDefault(members.getGroupId(), members.getVotersList()).forEach(added::remove);
      nodeIds.addAll(added);
    }
    return nodeIds;
  }

  private boolean isNextTurn(CatalogView view) {
    long turn = System.currentTimeMillis() / TURN_MS;
    List<String> nodeIds = view.getNodesList().stream().map(NodeRecord::getNodeId).toList();
    if (turn == lastTurn || !LeaderBalance.isTurn(nodeId, nodeIds, turn)) {
      return false;
    }
    lastTurn = turn;
    return true;
  }

  /**
   * Begins the next transfer.
   *
   * @param rests whether this node is being drained of leaders
   */
  private void balance(Replicas replicas, CatalogView view, boolean rests) {
    List<LeaderBalance.Led> groups = new ArrayList<>();
    for (Replica replica : replicas.all()) {
      replica.serving().ifPresent(group -> groups.add(led(group.replica(), view, rests)));
    }
    LeaderBalance.next(nodeId, groups, leaderCounts, rests)
        .ifPresent(
            next ->
                replicas
                    .serving(next.group().groupId())
                    .ifPresent(group -> transfer(group.replica(), next.target())));
  }

  private LeaderBalance.Led led(RaftReplica replica, CatalogView view, boolean rests) {
    String groupId = replica.groupId();
    boolean leads = replica.isLeader();
    long now = System.nanoTime();
    if (!leads) {
      ledSince.remove(groupId);
    }
    boolean settled = leads && now - ledSince.computeIfAbsent(groupId, g -> now) > SETTLED_NANOS;
    return new LeaderBalance.Led(
        groupId,
        replica.leaderHint(),
        settled || (leads && rests) ? caughtUp(replica) : Set.of(),
        Placement.preferredLeader(view, groupId));
  }

  private void spreadNew(Replicas replicas, CatalogView view) {
    for (Iterator<Map.Entry<String, Long>> i = pending.entrySet().iterator(); i.hasNext(); ) {
      if (!underWay.toCompletableFuture().isDone()) {
        return;
      }
      Map.Entry<String, Long> entry = i.next();
      Optional<Group> group =
          replicas.serving(entry.getKey()).filter(led -> led.replica().isLeader());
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
    underWay =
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
            .filter(candidate -> !candidate.equals(nodeId) && !resting.contains(candidate))
            .collect(Collectors.toSet());
    Set<String> settled = new HashSet<>(ready);
    settled.removeAll(joining);
    return settled.isEmpty() && resting.contains(nodeId) ? ready : settled;
  }
}
