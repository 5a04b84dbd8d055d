package io.quorate.gateway.admin.health;

import io.quorate.client.admin.GroupContents;
import io.quorate.client.admin.GroupContents.TenantShare;
import io.quorate.client.admin.GroupMove;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.GroupChange;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.ObservedTenant;
import io.quorate.internal.v1.ReplicaStatus;
import io.quorate.internal.v1.ShardMove;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.catalog.Memberships;
import io.quorate.model.catalog.TenantDirectory;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Indexes a catalog by group: the tenants of each group, and what jobs are moving. Immutable. */
final class GroupOccupancy {
  private static final int MAX_NAMED = 6;

  private final CatalogView catalog;
  private final Map<Integer, String> names = new HashMap<>();
  private final Map<String, List<String>> reservations = new HashMap<>();

  /** By group and tenant id, the number of shards. */
  private final Map<String, Map<Integer, Integer>> shards = new HashMap<>();

  GroupOccupancy(CatalogView catalog) {
    this.catalog = catalog;
    for (TenantRecord tenant : catalog.getTenantsList()) {
      names.put(tenant.getTenantId(), tenant.getName());
      for (String groupId : Set.copyOf(tenant.getAllowedGroupsList())) {
        reservations.computeIfAbsent(groupId, id -> new ArrayList<>()).add(tenant.getName());
      }
    }
    for (ShardRangeRecord route : catalog.getRoutesList()) {
      shards
          .computeIfAbsent(route.getGroupId(), id -> new HashMap<>())
          .merge(route.getTenantId(), TenantDirectory.shards(route), Integer::sum);
    }
  }

  /** The names of the tenants that a group is dedicated to. */
  List<String> dedicatedTo(String groupId) {
    return reservations.getOrDefault(groupId, List.of());
  }

  /**
   * Returns a group's tenants. A leader measures only its large and its busy tenants, so the others
   * are named only if there is room for all of them.
   *
   * @param best the status of the leader, or else of the most advanced replica
   */
  GroupContents contents(String groupId, ReplicaStatus best) {
    Map<Integer, Integer> unmeasured = new HashMap<>(shards.getOrDefault(groupId, Map.of()));
    int tenants = unmeasured.size();
    List<ObservedTenant> measured = new ArrayList<>(best.getTenantsList());
    measured.sort(Comparator.comparingLong(ObservedTenant::getDataBytes).reversed());
    List<TenantShare> largest = new ArrayList<>();
    for (ObservedTenant tenant : measured) {
      Integer count = unmeasured.remove(tenant.getTenantId());
      if (count != null && largest.size() < MAX_NAMED) {
        largest.add(
            new TenantShare(
                name(tenant.getTenantId()),
                count,
                tenant.getDataBytes(),
                tenant.getOperationsPerSecond()));
      }
    }
    if (tenants <= MAX_NAMED) {
      unmeasured.entrySet().stream()
          .map(tenant -> new TenantShare(name(tenant.getKey()), tenant.getValue(), null, null))
          .sorted(Comparator.comparing(TenantShare::name))
          .forEach(largest::add);
    }
    // A node of an early version reports keys, but not their bytes.
    boolean hasBytes =
        best.getTerm() > 0 && (best.getDataBytes() > 0 || best.getKeys() == 0 || tenants == 0);
    return new GroupContents(
        tenants,
        hasBytes ? best.getDataBytes() : null,
        best.getRole().equals("leader") ? best.getOperationsPerSecond() : null,
        largest,
        best.getBusiestList().stream()
            .filter(work -> names.containsKey(work.getTenantId()))
            .map(work -> WorkFigures.of(groupId, name(work.getTenantId()), work))
            .toList());
  }

  /** The group's replicas that are moving, and the shards that are leaving it. */
  List<GroupMove> moves(GroupRecord group) {
    List<GroupMove> moves = new ArrayList<>();
    for (JobRecord job : catalog.getJobsList()) {
      if (group.hasChange() && group.getChange().getJobId() == job.getJobId()) {
        moves.addAll(replicaMoves(job, group.getChange()));
      }
      ShardMove move = job.getMove().getCurrent();
      if (move.getSource().equals(group.getGroupId())) {
        moves.add(shardMove(job, move));
      }
    }
    return moves;
  }

  /** Pairs the nodes that lose a replica with those that gain one. */
  private static List<GroupMove> replicaMoves(JobRecord job, GroupChange change) {
    List<String> gaining = Memberships.added(change);
    List<String> losing = new ArrayList<>(Memberships.all(change.getBefore()));
    losing.removeAll(Memberships.all(change.getWanted()));
    List<GroupMove> moves = new ArrayList<>();
    for (int i = 0; i < Math.max(gaining.size(), losing.size()); i++) {
      moves.add(
          new GroupMove(
              id(job),
              GroupMove.REPLICA,
              orNull(losing, i),
              orNull(gaining, i),
              null,
              null,
              isOfAutopilot(job)));
    }
    return moves;
  }

  private GroupMove shardMove(JobRecord job, ShardMove move) {
    int first = move.getFirstShard();
    int last = move.getLastShard();
    return new GroupMove(
        id(job),
        GroupMove.SHARDS,
        move.getSource(),
        move.getTarget(),
        name(move.getTenantId()),
        first == last ? Integer.toString(first) : first + "-" + last,
        isOfAutopilot(job));
  }

  private String name(int tenantId) {
    return names.getOrDefault(tenantId, Integer.toString(tenantId));
  }

  private static String id(JobRecord job) {
    return Long.toUnsignedString(job.getJobId());
  }

  private static boolean isOfAutopilot(JobRecord job) {
    return !job.getAutopilotReason().isEmpty();
  }

  private static @Nullable String orNull(List<String> nodes, int index) {
    return index < nodes.size() ? nodes.get(index) : null;
  }
}
