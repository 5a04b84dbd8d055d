package io.quorate.storage.control.controller;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.NodeState;
import io.quorate.internal.v1.NodeState.LedGroup;
import io.quorate.internal.v1.UsageTotals;
import io.quorate.internal.v1.WantedMembers;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.health.GroupMembers;
import io.quorate.storage.cluster.catalog.CatalogFeed;
import io.quorate.storage.cluster.client.NodeAddresses;
import io.quorate.storage.cluster.client.UsageReporter;
import io.quorate.storage.control.job.membership.MembershipSteps;
import io.quorate.storage.data.apply.state.UsageShares;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.raft.RaftReplica;
import io.quorate.storage.data.replica.Replicas;
import io.vertx.core.net.SocketAddress;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * What a node reports to the leader of {@code meta}: its state, and tenants' usage in the groups
 * that it leads. Also finds that leader's address. Thread-safe.
 *
 * @param process returns the part of the state that describes this process
 */
public record NodeReporter(
    Supplier<NodeState.Builder> process,
    Replicas replicas,
    NodeAddresses addresses,
    CatalogFeed feed,
    MembershipSteps members,
    NodeBackups backups,
    LeaderSpreader spreader)
    implements UsageReporter.Node {

  @Override
  public Map<String, UsageShares> usage() {
    Map<String, UsageShares> usages = new TreeMap<>();
    replicas
        .led()
        .filter(group -> !group.isMeta())
        // A new leader may still be replaying its log, and would report too little.
        .filter(group -> group.leaderTerm() > 0)
        .forEach(group -> usages.put(group.groupId(), group.machine().shares()));
    return usages;
  }

  @Override
  public NodeState state() {
    CatalogView view = feed.current().orElse(CatalogView.getDefaultInstance());
    return process
        .get()
        .setBackupLocation(backups.store().location())
        .addAllBackupKeyIds(backups.store().keyIds())
        .setCatalogEpoch(members.catalogEpoch())
        .setMaxCatalogAgeMs(feed.age().lease(view).getRemainingMs())
        .putAllDamaged(replicas.toRepair())
        .addAllGroups(replicas.led().map(group -> state(group, view)).toList())
        .build();
  }

  @Override
  public void onResponse(NodeState reported, UsageTotals totals) {
    reported
        .getGroupsList()
        .forEach(led -> members.confirmed(led.getGroupId(), led.getTerm(), totals.getEpoch()));
    members.confirmed(totals.getEpoch());
    members.setNodeEpochs(totals.getCatalogEpochsMap());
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
            .addAllBehind(behind(status));
    backups.addTo(state);
    if (view.getRemovedTenantsCount() > 0 && !group.isMeta()) {
      state.addAllRemovedTenants(TenantDataPurger.removed(group, view));
    }
    return state.build();
  }

  /** Only a leader of {@code meta} with an earlier version reads this. */
  private static List<String> behind(RaftReplica.Status status) {
    return status.members().stream()
        .filter(member ->
            !member.alive()
                || !member.hasApplied()
                || status.logLastIndex() - member.matchIndex() > GroupMembers.SMALL_LAG_ENTRIES)
        .map(RaftReplica.Member::nodeId)
        .toList();
  }

  /**
   * Addresses of the leader of {@code meta}, or of all candidates: a node that has just moved
   * learns of no leader until its report gives the leader its new address.
   */
  public List<SocketAddress> metaLeaderAddresses() {
    return replicas
        .serving(CatalogKeys.GROUP)
        .map(meta -> meta.replica().leaderId())
        .map(addresses::of)
        .orElseGet(addresses::otherNodes);
  }
}
