package io.quorate.model.placement;

import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.ShardMove;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.catalog.Memberships;
import io.quorate.model.catalog.MoveWorks;
import io.quorate.model.catalog.TenantDirectory;
import io.quorate.model.job.Claims;
import io.quorate.model.job.Use;
import io.quorate.proto.error.ErrorCode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Which groups may get shards: those of a new tenant, or those of a group that is being removed.
 * Pure.
 */
public record GroupChoice(TenantDirectory tenants, List<GroupRecord> groups, Claims claims) {
  /** The data groups that are not being removed. */
  public List<String> staying() {
    Set<String> leaving = claims.names(Use.GROUP_REMOVAL);
    return Memberships.dataGroupIds(groups).stream().filter(id -> !leaving.contains(id)).toList();
  }

  /**
   * Of these, the groups that no tenant has reserved. A hot tenant's group counts only if there is
   * no other.
   */
  public List<String> shared() {
    List<String> free =
        staying().stream().filter(id -> !tenants.reservedGroups().contains(id)).toList();
    Set<String> hot =
        groups.stream()
            .filter(group -> tenants.groups(group.getHotTenantId()).contains(group.getGroupId()))
            .map(GroupRecord::getGroupId)
            .collect(Collectors.toSet());
    List<String> quiet = free.stream().filter(id -> !hot.contains(id)).toList();
    return quiet.isEmpty() ? free : quiet;
  }

  /**
   * The next moves that empty the group of a removal. A tenant's shards join its others if
   * possible, in the group that has the fewest shards. A tenant that loses its only dedicated group
   * gets an empty one.
   *
   * @throws QuorateException CONFLICT if no group may take a tenant
   */
  public List<ShardMove> evacuation(String groupId, String target, int limit) {
    Map<String, Integer> shards = new HashMap<>(tenants.shardsByGroup());
    List<String> shared = new ArrayList<>(target.isEmpty() ? shared() : List.of(target));
    shared.remove(groupId);
    Map<Integer, String> chosenFor = new HashMap<>();
    List<ShardMove> moves = new ArrayList<>();
    for (ShardRangeRecord route : tenants.view().getRoutesList()) {
      TenantRecord tenant = tenants.find(route.getTenantId()).orElse(null);
      if (tenant == null || !route.getGroupId().equals(groupId) || moves.size() == limit) {
        continue;
      }
      List<String> own = tenants.groups(tenant.getTenantId());
      // All ranges of a tenant get one target, so that a plan needs one entry for each tenant.
      String earlier = chosenFor.get(tenant.getTenantId());
      List<String> candidates =
          earlier != null
              ? List.of(earlier)
              : target.isEmpty() && tenant.getAllowedGroupsCount() > 0
                  ? dedicate(tenant, groupId, shared, shards)
                  : shared;
      String chosen =
          candidates.stream()
              .min(
                  Comparator.<String, Boolean>comparing(id -> !own.contains(id))
                      .thenComparing(id -> shards.getOrDefault(id, 0)))
              .orElseThrow(() ->
                  ErrorCode.CONFLICT.error(
                      "no other group may take tenant %s; add a group, or name one with --to"
                          .formatted(tenant.getName())));
      ShardMove move =
          ShardMove.newBuilder()
              .setTenantId(tenant.getTenantId())
              .setFirstShard(route.getFirstShard())
              .setLastShard(route.getLastShard())
              .setSource(groupId)
              .setTarget(chosen)
              .build();
      chosenFor.put(tenant.getTenantId(), chosen);
      shards.merge(chosen, MoveWorks.shards(move), Integer::sum);
      moves.add(move);
    }
    return moves;
  }

  /** A tenant's other dedicated groups, or else an empty group, which stops being shared. */
  private static List<String> dedicate(
      TenantRecord tenant, String removed, List<String> shared, Map<String, Integer> shards) {
    List<String> others = Memberships.without(tenant.getAllowedGroupsList(), removed);
    if (!others.isEmpty()) {
      return others;
    }
    List<String> empty =
        shared.stream().filter(id -> shards.getOrDefault(id, 0) == 0).limit(1).toList();
    shared.removeAll(empty);
    return empty;
  }
}
