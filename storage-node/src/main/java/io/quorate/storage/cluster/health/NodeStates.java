package io.quorate.storage.cluster.health;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.GroupChange;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.internal.v1.NodeState;
import io.quorate.internal.v1.NodeState.LedGroup;
import io.quorate.internal.v1.WantedMembers;
import io.quorate.model.catalog.Memberships;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The state of each node and of the groups that it leads, as reported to the leader of {@code meta}
 * every one or two seconds. In memory only, since nodes report again to the next leader.
 * Thread-safe.
 */
public final class NodeStates {
  private static final long FRESH_MS = 5_000;

  /** A little more than the interval of an idle node. */
  private static final long PUNCTUAL_MS = 2_500;

  // All guarded by this.
  private final Map<String, NodeState> nodes = new HashMap<>();
  private final Map<String, Led> groups = new HashMap<>();
  private final Map<String, Long> reportedAtMs = new HashMap<>();
  private Set<String> lost = Set.of();
  private long term;
  private long changes;
  private long changedAtMs;
  private long firstReportAtMs;

  private record Led(LedGroup group, long atMs) {}

  /**
   * Records a node's report.
   *
   * @param leaderTerm the term of {@code meta}: reports from other terms are discarded
   * @param nowMs monotonic
   */
  public synchronized void report(long leaderTerm, NodeState state, long nowMs) {
    if (leaderTerm != term) {
      term = leaderTerm;
      firstReportAtMs = nowMs;
      nodes.clear();
      groups.clear();
      reportedAtMs.clear();
    }
    if (!state.equals(nodes.put(state.getNode().getNodeId(), state))) {
      changes++;
      changedAtMs = nowMs;
    }
    reportedAtMs.put(state.getNode().getNodeId(), nowMs);
    state.getGroupsList().forEach(led -> groups.put(led.getGroupId(), new Led(led, nowMs)));
  }

  /**
   * Discards the reports that nodes sent before a recovery gave them up: they are no sign of life.
   */
  public synchronized void forgetLost(CatalogView view) {
    Set<String> now =
        view.getNodesList().stream()
            .filter(NodeRecord::getLost)
            .map(NodeRecord::getNodeId)
            .collect(Collectors.toSet());
    now.stream().filter(nodeId -> !lost.contains(nodeId)).forEach(nodes::remove);
    lost = now;
  }

  /** The number of reports that have differed from their node's previous one. */
  public synchronized long changes() {
    return changes;
  }

  /** Whether these nodes report on time, and no report has changed recently. */
  public synchronized boolean isQuiet(List<String> nodeIds, long nowMs) {
    return nowMs - changedAtMs >= FRESH_MS
        && nodeIds.stream()
            .map(reportedAtMs::get)
            .allMatch(atMs -> atMs != null && nowMs - atMs <= PUNCTUAL_MS);
  }

  /** The configured records of the nodes that have reported. */
  public synchronized List<NodeRecord> nodes() {
    return nodes.values().stream().map(NodeState::getNode).toList();
  }

  /** When a node started for the last time, by its clock; 0 while it has not reported. */
  public synchronized long nodeStartedAtMs(String nodeId) {
    return nodes.getOrDefault(nodeId, NodeState.getDefaultInstance()).getNodeStartedAtMs();
  }

  /** Per reporting node, the catalog epoch up to which it has deleted its removed replicas. */
  public synchronized Map<String, Long> catalogEpochs() {
    Map<String, Long> epochs = new HashMap<>();
    nodes.forEach(
        // Older versions don't report an epoch: never wait for them.
        (nodeId, state) ->
            epochs.put(nodeId, state.hasCatalogEpoch() ? state.getCatalogEpoch() : Long.MAX_VALUE));
    return epochs;
  }

  /** Per reporting node, the number of groups that it leads. */
  public synchronized Map<String, Integer> leaderCounts() {
    Map<String, Integer> counts = new HashMap<>();
    nodes.forEach((nodeId, state) -> counts.put(nodeId, state.getGroupsCount()));
    return counts;
  }

  /**
   * The report of a group's leader, if it has completed this change, and has the wanted members.
   * The epoch alone is no proof: a catalog that was recovered may have used it before.
   */
  public synchronized Optional<LedGroup> completionOf(String groupId, GroupChange change) {
    return led(groupId)
        .map(Led::group)
        .filter(led -> led.getChangedEpoch() == change.getEpoch())
        .filter(
            led -> !led.hasMembers() || Memberships.areSame(led.getMembers(), change.getWanted()));
  }

  /** Why the survivor has rejected a recovery; empty if it has not. */
  public synchronized String rejectionOf(GroupChange change) {
    return nodes
        .getOrDefault(change.getWanted().getSurvivor(), NodeState.getDefaultInstance())
        .getRejectedRecoveriesOrDefault(change.getEpoch(), "");
  }

  /** The last report of a group's leader, even if it is stale; the default instance if absent. */
  public synchronized LedGroup lastReport(String groupId) {
    return led(groupId).map(Led::group).orElse(LedGroup.getDefaultInstance());
  }

  /** A node's configured backup store; empty if it has none or has not reported. */
  public synchronized String backupLocation(String nodeId) {
    return nodes.getOrDefault(nodeId, NodeState.getDefaultInstance()).getBackupLocation();
  }

  /** The ids of a node's backup keys; empty unless it has reported them recently. */
  public synchronized List<String> backupKeyIds(String nodeId, long nowMs) {
    return recentNode(nodeId, nowMs)
        .<List<String>>map(NodeState::getBackupKeyIdsList)
        .orElse(List.of());
  }

  /** Whether a leader of the group has reported recently. */
  public synchronized boolean isLed(String groupId, long nowMs) {
    return recentReport(groupId, nowMs).isPresent();
  }

  /** The groups whose leaders have reported recently. */
  public synchronized Set<String> ledGroups(long nowMs) {
    return groups.keySet().stream()
        .filter(groupId -> isLed(groupId, nowMs))
        .collect(Collectors.toSet());
  }

  /**
   * A removal that the catalog has lost.
   *
   * @param epoch of a catalog that had it
   * @param hasReplica whether a running member has missed it too, and so still has its replica
   */
  public record LostRemoval(long epoch, boolean hasReplica) {}

  /** By group, the removals that a node has seen in epochs that the catalog has lost. */
  public synchronized Map<String, LostRemoval> lostRemovals(CatalogView view) {
    Map<String, LostRemoval> removals = new HashMap<>();
    for (GroupRecord group : view.getGroupsList()) {
      String groupId = group.getGroupId();
      long epoch =
          nodes.values().stream()
              .mapToLong(state -> state.getRemovedGroupsOrDefault(groupId, 0))
              .max()
              .orElse(0);
      if (epoch != 0) {
        boolean hasReplica =
            group.getReplicasList().stream()
                .map(nodes::get)
                .anyMatch(state -> state != null && !state.containsRemovedGroups(groupId));
        removals.put(groupId, new LostRemoval(epoch, hasReplica));
      }
    }
    return removals;
  }

  /** A group's Raft configuration, if its leader has reported it recently. */
  public synchronized Optional<WantedMembers> members(String groupId, long nowMs) {
    return recentReport(groupId, nowMs)
        .map(LedGroup::getMembers)
        .filter(members -> members.getVotersCount() > 0);
  }

  /** Whether a node has recently reported that its current replica of a group needs a repair. */
  public synchronized boolean isDamaged(String nodeId, GroupRecord group, long nowMs) {
    return recentNode(nodeId, nowMs)
        .map(state -> state.getDamagedMap().get(group.getGroupId()))
        // An earlier epoch is that of a replica which a repair has replaced.
        .filter(joinedEpoch -> joinedEpoch >= group.getJoinedOrDefault(nodeId, 0))
        .isPresent();
  }

  private Optional<NodeState> recentNode(String nodeId, long nowMs) {
    Long atMs = reportedAtMs.get(nodeId);
    return Optional.ofNullable(atMs != null && nowMs - atMs < FRESH_MS ? nodes.get(nodeId) : null);
  }

  /** What a leader of a group has reported recently. */
  public synchronized Optional<LedGroup> recentReport(String groupId, long nowMs) {
    return led(groupId).filter(led -> nowMs - led.atMs() < FRESH_MS).map(Led::group);
  }

  /** Whether reports arrive, and have done so for long enough to include every running node. */
  public synchronized boolean hasHadTimeForReports(long nowMs) {
    return nowMs - firstReportAtMs >= FRESH_MS
        && nodes.keySet().stream().anyMatch(nodeId -> recentNode(nodeId, nowMs).isPresent());
  }

  /** When the archive of any group was last restarted, after a gap; 0: none was. */
  public synchronized long archiveGapAtMs() {
    return groups.values().stream()
        .mapToLong(led -> led.group().getArchiveGapAtMs())
        .max()
        .orElse(0);
  }

  /** Whether all data groups have reported in this term that a removed tenant's data is purged. */
  public synchronized boolean isRemovedEverywhere(int tenantId, CatalogView view) {
    return Memberships.dataGroupIds(view.getGroupsList()).stream()
        .allMatch(groupId -> lastReport(groupId).getRemovedTenantsList().contains(tenantId));
  }

  /** Whether the leaders of all groups have reported at least this revision. */
  public synchronized boolean hasEveryGroupReached(long revision, CatalogView view) {
    return view.getGroupsList().stream()
        // A group that was created later has no floor.
        .filter(group -> group.getRevisionFloor() > 0)
        .allMatch(group ->
            led(group.getGroupId())
                .filter(led -> led.group().getRevision() >= revision)
                .isPresent());
  }

  private Optional<Led> led(String groupId) {
    return Optional.ofNullable(groups.get(groupId));
  }
}
