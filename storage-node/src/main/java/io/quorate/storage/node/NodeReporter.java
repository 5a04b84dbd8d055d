package io.quorate.storage.node;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.internal.v1.NodeState;
import io.quorate.internal.v1.NodeState.LedGroup;
import io.quorate.internal.v1.UsageTotals;
import io.quorate.internal.v1.WantedMembers;
import io.quorate.proto.catalog.CatalogKeys;
import io.quorate.storage.apply.Usage;
import io.quorate.storage.catalog.CatalogFeed;
import io.quorate.storage.controller.DataRemover;
import io.quorate.storage.controller.LeaderSpreader;
import io.quorate.storage.controller.MembershipSteps;
import io.quorate.storage.group.Group;
import io.quorate.storage.raft.RaftReplica;
import io.quorate.storage.replica.Replicas;
import io.quorate.storage.rpc.client.UsageReporter;
import io.vertx.core.net.SocketAddress;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * What a node reports to the leader of {@code meta}: its state, and tenants' usage in the groups
 * that it leads. Also finds that leader's address. Thread-safe.
 */
record NodeReporter(
    long startedAtMs,
    Supplier<NodeRecord> self,
    Replicas replicas,
    Network network,
    CatalogFeed feed,
    MembershipSteps members,
    NodeBackups backups,
    LeaderSpreader spreader)
    implements UsageReporter.Node {

  /** The lag up to which a follower counts as caught up, and can take over without a pause. */
  private static final long SMALL_LAG_ENTRIES = 1_000;

  @Override
  public Map<String, SortedMap<Integer, Usage>> usage() {
    Map<String, SortedMap<Integer, Usage>> usages = new TreeMap<>();
    replicas
        .led()
        .filter(group -> !group.groupId().equals(CatalogKeys.GROUP))
        .forEach(group -> usages.put(group.groupId(), group.machine().usageByTenant()));
    return usages;
  }

  @Override
  public NodeState state() {
    CatalogView view = feed.current().orElse(CatalogView.getDefaultInstance());
    return NodeState.newBuilder()
        .setNode(self.get())
        .setNodeStartedAtMs(startedAtMs)
        .setBackupLocation(backups.store.location())
        .setProcessId(network.processId())
        .setCatalogEpoch(members.catalogEpoch())
        .addAllGroups(replicas.led().map(group -> state(group, view)).toList())
        .build();
  }

  @Override
  public void answered(NodeState reported, UsageTotals totals) {
    reported
        .getGroupsList()
        .forEach(led -> members.confirmed(led.getGroupId(), led.getTerm(), totals.getEpoch()));
    members.confirmed(totals.getEpoch());
    members.nodesAreAt(totals.getCatalogEpochsMap());
    spreader.setLeaderCounts(totals.getLeaderCountsMap());
  }

  private LedGroup state(Group group, CatalogView view) {
    RaftReplica.Status status = group.replica().status();
    WantedMembers actual = MembershipSteps.members(status);
    LedGroup.Builder state =
        LedGroup.newBuilder()
            .setGroupId(group.groupId())
            .setTerm(status.term())
            .setMembers(actual)
            .setChangedEpoch(members.changedEpoch(group.groupId(), actual))
            .setRevision(group.machine().position().revision())
            .addAllBackupSteps(backups.steps.ended(group.groupId()))
            .setArchiveGapAtMs(backups.archiver.gapAtMs(group.groupId()))
            .addAllBehind(behind(status));
    if (view.getRemovedTenantsCount() > 0 && !group.groupId().equals(CatalogKeys.GROUP)) {
      state.addAllRemovedTenants(DataRemover.removed(group, view));
    }
    return state.build();
  }

  /** The highest replication lag, in entries, in the groups that this node leads. */
  double mostBehind() {
    return replicas
        .led()
        .map(group -> group.replica().status())
        .flatMapToLong(
            status ->
                status.members().stream()
                    // A new leader does not know every member's match index yet.
                    .filter(member -> member.matchIndex() > 0)
                    .mapToLong(member -> status.logLastIndex() - member.matchIndex()))
        .max()
        .orElse(0);
  }

  private static List<String> behind(RaftReplica.Status status) {
    return status.members().stream()
        .filter(
            member ->
                !member.alive()
                    || !member.hasApplied()
                    || status.logLastIndex() - member.matchIndex() > SMALL_LAG_ENTRIES)
        .map(RaftReplica.Member::nodeId)
        .toList();
  }

  /**
   * Addresses of the leader of {@code meta}, or of all candidates: a node that has just moved
   * learns of no leader until its report gives the leader its new address.
   */
  @Override
  public List<SocketAddress> listeners() {
    return replicas
        .serving(CatalogKeys.GROUP)
        .map(meta -> meta.replica().leaderId())
        .map(network::addresses)
        .orElseGet(network::otherNodes);
  }
}
