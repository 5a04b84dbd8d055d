package io.quorate.storage.control.autopilot;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.internal.v1.ObservedCluster;
import io.quorate.internal.v1.ObservedGroup;
import io.quorate.internal.v1.ObservedMember;
import io.quorate.internal.v1.ObservedNode;
import io.quorate.internal.v1.WantedMembers;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.Memberships;
import io.quorate.model.job.Claims;
import io.quorate.model.job.MembershipJob;
import io.quorate.model.job.Use;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Which nodes have which replicas, with their sizes and load, while one decision is made. Not
 * thread-safe.
 */
final class ReplicaLayout {
  /**
   * A replica costs threads and memory even without data, so empty groups are spread by their
   * number.
   */
  private static final long EMPTY_GROUP_BYTES = 1 << 20;

  /** A new replica has its store, the snapshot that it came from, and soon another. */
  static final int COPIES_ON_DISK = 3;

  /** How long a node gets no replicas for balance, after one has failed there. */
  private static final long AVOIDED_MS = 3_600_000;

  /** A node, and the sums over its replicas. */
  static final class Host {
    final NodeRecord record;
    final ObservedNode observed;
    final boolean isUp;
    final boolean hasFailedLately;
    final boolean isInLeaderZone;
    final List<PlacedGroup> groups = new ArrayList<>();
    long bytes;
    long load;
    private long freeBytes;

    private Host(
        NodeRecord record,
        ObservedNode observed,
        boolean isUp,
        boolean isInLeaderZone,
        long nowMs) {
      this.record = record;
      this.observed = observed;
      this.isUp = isUp;
      this.isInLeaderZone = isInLeaderZone;
      this.hasFailedLately = isWithin(AVOIDED_MS, record.getAvoidedAtMs(), nowMs);
      this.freeBytes = observed.getDiskFreeBytes();
    }

    String id() {
      return record.getNodeId();
    }

    boolean isAvailable() {
      return isUp && !observed.getRestarting() && !record.getMaintenance() && !isDrained();
    }

    /** Whether it is the last choice for a repair, and no choice for balancing. */
    boolean isAvoided() {
      return hasFailedLately || observed.getDownMsCount() > 0;
    }

    boolean isSilent() {
      return observed.hasSilentMs();
    }

    boolean isDown(PlacedGroup group) {
      return observed.containsDownMs(group.id());
    }

    /** The sum of the recent outages of a replica that is down; 0 for one that serves. */
    long downMs(PlacedGroup group) {
      return observed.getDownMsOrDefault(group.id(), 0);
    }

    boolean hasDiverged(PlacedGroup group) {
      return observed.getDivergedGroupsList().contains(group.id());
    }

    /** After a cancelled drain, a node has replicas that no job takes away. */
    boolean isDrained() {
      return record.getDrained() && groups.stream().noneMatch(PlacedGroup::isIdle);
    }

    boolean hasFree(double share, long afterAddingBytes) {
      return freeBytes - afterAddingBytes >= share * observed.getDiskTotalBytes();
    }

    /** Whether it can take a replica, and still has this share of its disk free. */
    boolean canTake(PlacedGroup group, double freeShare) {
      return isAvailable() && !group.hosts.contains(this) && hasFree(freeShare, group.diskBytes());
    }

    /** Counts a replica that a decision gives to this node. */
    void take(PlacedGroup group) {
      add(group);
      freeBytes -= group.diskBytes();
    }

    private void add(PlacedGroup group) {
      groups.add(group);
      bytes += group.bytes();
      load += group.observed.getEntriesPerSecond();
    }
  }

  /**
   * A group and its nodes.
   *
   * @param isIdle whether no job changes it, and its leader has the members that the catalog has
   * @param movesShards whether shards are on their way to or from it, so that its size will change
   */
  record PlacedGroup(
      GroupRecord record,
      ObservedGroup observed,
      List<Host> hosts,
      boolean isIdle,
      boolean movesShards) {
    String id() {
      return record.getGroupId();
    }

    /**
     * The size of files varies with the history and among replicas, so it would relocate replicas
     * back and forth.
     */
    long bytes() {
      return id().equals(CatalogKeys.GROUP) ? 0 : EMPTY_GROUP_BYTES + observed.getDataBytes();
    }

    long diskBytes() {
      return COPIES_ON_DISK * observed.getSizeBytes();
    }

    boolean isVoter(Host host) {
      return !record.getLearnersList().contains(host.id());
    }

    boolean isHealthy() {
      return isIdle
          && observed.getMembersList().stream().allMatch(ObservedMember::getCaughtUp)
          && hosts.stream().noneMatch(host -> host.observed.getRestarting());
    }

    boolean hasCaughtUpQuorum() {
      return 2
              * observed.getMembersList().stream()
                  .filter(member -> member.getCaughtUp() && !member.getLearner())
                  .count()
          > record.getReplicasCount() - record.getLearnersCount();
    }

    /**
     * The voters besides the one that leaves which are in a node's zone. A node without a zone
     * shares none.
     */
    int neighbours(Host host, Host leaving) {
      String zone = host.record.getZone();
      int count = 0;
      for (Host other : hosts) {
        if (other != leaving
            && !zone.isEmpty()
            && zone.equals(other.record.getZone())
            && isVoter(other)) {
          count++;
        }
      }
      return count;
    }
  }

  /** The replacement of one replica. The new one catches up before the old one leaves. */
  record Relocation(PlacedGroup group, Host from, Host to) {
    WantedMembers members() {
      // During a repair, only the change says whether the replica is a learner.
      WantedMembers current =
          group.record.hasChange()
              ? group.record.getChange().getWanted()
              : Memberships.of(group.record);
      return Memberships.of(
          group.id(),
          Memberships.replaced(current.getVotersList(), from.id(), to.id()),
          Memberships.replaced(current.getLearnersList(), from.id(), to.id()));
    }

    /** Whether the group then has a voter in the first leader zone. */
    boolean hasVoterInLeaderZone() {
      return group.hosts.stream()
          .anyMatch(host -> group.isVoter(host) && (host == from ? to : host).isInLeaderZone);
    }

    /** Whether it takes the group's last voter out of the first leader zone. */
    boolean leavesLeaderZone() {
      return from.isInLeaderZone && !hasVoterInLeaderZone();
    }

    /** Negative if the relocation spreads the group over more zones, and positive if over fewer. */
    int crowding() {
      return group.neighbours(to, from) - group.neighbours(from, from);
    }
  }

  final Map<String, Host> hosts = new LinkedHashMap<>();
  final List<PlacedGroup> groups = new ArrayList<>();

  ReplicaLayout(CatalogView view, ObservedCluster observed) {
    Set<String> up = new HashSet<>(observed.getReachableNodesList());
    observed.getRejectedNodesList().forEach(up::remove);
    for (NodeRecord node : view.getNodesList()) {
      hosts.put(
          node.getNodeId(),
          new Host(
              node,
              observed.getNodesOrDefault(node.getNodeId(), ObservedNode.getDefaultInstance()),
              up.contains(node.getNodeId()),
              view.getCluster().getLeaderZonesList().indexOf(node.getZone()) == 0,
              observed.getAtMs()));
    }
    Set<String> moving = Claims.of(view).names(Use.SHARD_COPY);
    for (GroupRecord record : view.getGroupsList()) {
      ObservedGroup seen =
          observed.getGroupsOrDefault(record.getGroupId(), ObservedGroup.getDefaultInstance());
      boolean agrees =
          seen.getMembersCount() == record.getReplicasCount()
              && seen.getMembersList().stream()
                  .allMatch(member ->
                      record.getReplicasList().contains(member.getNodeId())
                          && member.getLearner()
                              == record.getLearnersList().contains(member.getNodeId()));
      PlacedGroup group =
          new PlacedGroup(
              record,
              seen,
              record.getReplicasList().stream().map(hosts::get).filter(Objects::nonNull).toList(),
              agrees && MembershipJob.isIdle(record, view),
              moving.contains(record.getGroupId()));
      groups.add(group);
      group.hosts.forEach(host -> host.add(group));
    }
  }

  /** Whether a time of the catalog is set and recent. A clock that is set back ends the period. */
  static boolean isWithin(long periodMs, long atMs, long nowMs) {
    return atMs != 0 && Math.abs(nowMs - atMs) < periodMs;
  }

  /**
   * The best place for a replica: in a zone that the group lacks, above all the first leader zone,
   * and then with the least data and load.
   */
  Optional<Relocation> bestRelocation(PlacedGroup group, Host from, double freeShare) {
    return hosts.values().stream()
        .filter(host -> host.canTake(group, freeShare))
        .min(
            Comparator.<Host, Boolean>comparing(Host::isAvoided)
                .thenComparingInt(host -> group.neighbours(host, from))
                .thenComparing(host -> !new Relocation(group, from, host).hasVoterInLeaderZone())
                .thenComparingLong(host -> host.bytes)
                .thenComparingLong(host -> host.load))
        .map(to -> new Relocation(group, from, to));
  }
}
