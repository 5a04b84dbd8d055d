package io.quorate.model.placement;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.catalog.Memberships;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * All rules of placement: which nodes get the replicas of a new cluster, which node gets a further
 * replica, and which groups get a new tenant's shards. Pure.
 */
public final class Placement {
  private static final Comparator<Map.Entry<String, Integer>> BY_NAME = Map.Entry.comparingByKey();

  private Placement() {}

  /**
   * Places groups {@code g1..gN} on the nodes round-robin. A group's first replica is its preferred
   * leader, so leaders are spread like the replicas.
   */
  public static List<GroupRecord> groups(int groups, List<String> nodeIds, int replicas) {
    int voters = Math.min(replicas, nodeIds.size());
    List<GroupRecord> placed = new ArrayList<>(groups);
    for (int g = 0; g < groups; g++) {
      GroupRecord.Builder group = GroupRecord.newBuilder().setGroupId("g" + (g + 1));
      for (int i = 0; i < voters; i++) {
        group.addReplicas(nodeIds.get((g + i) % nodeIds.size()));
      }
      placed.add(group.build());
    }
    return placed;
  }

  /**
   * Chooses the node for a further replica of a group. It prefers a zone that the other members are
   * not in, then the node with the fewest replicas.
   *
   * @param candidates at least one of them is not among the others
   * @param zones returns a node's zone, which is empty if it has none
   * @param replicas the number of replicas by node
   */
  public static String replica(
      List<String> candidates,
      List<String> others,
      UnaryOperator<String> zones,
      Map<String, Integer> replicas) {
    Set<String> taken =
        others.stream().map(zones).filter(zone -> !zone.isEmpty()).collect(Collectors.toSet());
    return candidates.stream()
        .filter(node -> !others.contains(node))
        .min(
            Comparator.<String, Boolean>comparing(node -> taken.contains(zones.apply(node)))
                .thenComparing(node -> replicas.getOrDefault(node, 0))
                .thenComparing(Comparator.naturalOrder()))
        .orElseThrow();
  }

  /** The node that should lead a group; empty when the group is not known. */
  public static String preferredLeader(CatalogView view, String groupId) {
    return Memberships.group(view, groupId)
        .flatMap(group -> group.getReplicasList().stream().findFirst())
        .orElse("");
  }

  /**
   * Places a new tenant's shards in the allowed groups that have the fewest shards.
   *
   * @param groups the data groups that may get them
   * @throws QuorateException if an allowed group does not exist, or no group is available
   */
  public static List<ShardRangeRecord> place(
      TenantRecord tenant,
      List<String> groups,
      int maxGroups,
      Map<String, Integer> shardsByGroup,
      long epoch) {
    Map<String, Integer> shardsOf = new HashMap<>();
    for (String group : allowed(tenant, groups)) {
      shardsOf.put(group, shardsByGroup.getOrDefault(group, 0));
    }
    List<String> chosen =
        shardsOf.entrySet().stream()
            .sorted(Map.Entry.<String, Integer>comparingByValue().thenComparing(BY_NAME))
            .limit(maxGroups)
            .map(Map.Entry::getKey)
            .sorted()
            .toList();
    return routes(tenant.getTenantId(), tenant.getShards(), chosen, epoch);
  }

  private static Collection<String> allowed(TenantRecord tenant, List<String> groups) {
    List<String> own = tenant.getAllowedGroupsList();
    for (String group : own) {
      if (!groups.contains(group)) {
        throw QuorateException.invalid("there is no data group " + group);
      }
    }
    Set<String> free = new TreeSet<>(own.isEmpty() ? groups : own);

    if (free.isEmpty()) {
      throw ErrorCode.CONFLICT.error(
          "all groups are reserved for other tenants; name this tenant's groups (allowed_groups, or"
              + " --groups), add a group, or lift a reservation with quorate tenant share-groups");
    }
    return free;
  }

  /**
   * Splits a tenant's shards over the groups, in contiguous ranges whose lengths differ by one at
   * most.
   */
  public static List<ShardRangeRecord> routes(
      int tenantId, int shards, List<String> groups, long epoch) {
    List<ShardRangeRecord> routes = new ArrayList<>();
    int first = 0;
    for (int g = 0; g < groups.size(); g++) {
      int next = (int) ((long) shards * (g + 1) / groups.size());
      if (next > first) {
        routes.add(
            ShardRangeRecord.newBuilder()
                .setTenantId(tenantId)
                .setFirstShard(first)
                .setLastShard(next - 1)
                .setGroupId(groups.get(g))
                .setEpoch(epoch)
                .build());
      }
      first = next;
    }
    return routes;
  }
}
