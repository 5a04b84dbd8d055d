package io.quorate.gateway.admin.health;

import io.quorate.client.admin.Finding;
import io.quorate.client.admin.GroupPlan;
import io.quorate.internal.v1.AbsentShards;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.ReplicaStatus;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.catalog.LostShards;
import io.quorate.model.catalog.Memberships;
import io.quorate.model.health.ClusterObservation;
import io.quorate.model.plan.TornTransactions;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Names the tenants that have lost shards in a recovery, or that a planned one can damage. Pure.
 */
public final class LossAssessment {
  private LossAssessment() {}

  static List<Finding> assess(CatalogView catalog) {
    return catalog.getTenantsList().stream()
        .filter(tenant -> LostShards.isDamaged(tenant) && tenant.getRemoveAtMs() == 0)
        .map(tenant ->
            new Finding(
                FindingCollector.ERROR,
                "shards_lost",
                "tenant/" + tenant.getName(),
                "a recovery has lost the keys of tenant %s in shards %s, which don't serve"
                    .formatted(tenant.getName(), LostShards.text(tenant)),
                LostShards.remedy(tenant.getName())))
        .toList();
  }

  /**
   * Adds a warning for each tenant whose shards the survivor of a planned recovery lacks, and one
   * for the transactions that it can tear.
   */
  public static GroupPlan warned(GroupPlan plan, String survivor, ClusterObservation observation) {
    Map<String, SortedMap<String, ReplicaStatus>> replicas = observation.replicas();
    List<String> warnings = new ArrayList<>(plan.warnings());
    Stream<AbsentShards> lacking =
        Stream.ofNullable(replicas.get(plan.groupId()))
            .flatMap(byNode -> Stream.ofNullable(byNode.get(survivor)))
            .flatMap(replica -> replica.getAbsentShardsList().stream());
    byTenant(lacking, observation.catalog())
        .forEach((tenant, shards) ->
            warnings.add(
                "tenant %s loses shards %s, which the replica on %s lacks, unless its log or another group still has them; lost shards don't serve until you restore the tenant or accept the loss"
                    .formatted(tenant, LostShards.text(shards), survivor)));
    byTenant(misplaced(plan.groupId(), observation), observation.catalog())
        .forEach((tenant, shards) ->
            warnings.add(
                "tenant %s may lose shards %s: their group does not have them, and the recovered catalog may have missed their move"
                    .formatted(tenant, LostShards.text(shards))));
    CatalogView catalog = observation.catalog();
    Memberships.group(catalog, plan.groupId())
        .flatMap(TornTransactions.of(catalog)::ofRecovery)
        .ifPresent(warnings::add);
    return new GroupPlan(
        plan.groupId(),
        plan.voters(),
        plan.learners(),
        plan.failuresToleratedBefore(),
        plan.failuresTolerated(),
        plan.copyBytes(),
        warnings,
        plan.votersBefore());
  }

  /** The shards that their groups don't have, and that a lost move may have brought to this one. */
  private static Stream<AbsentShards> misplaced(String groupId, ClusterObservation observation) {
    CatalogView catalog = observation.catalog();
    if (Memberships.group(catalog, groupId).orElseThrow().getKnownEpoch() == 0) {
      return Stream.empty();
    }
    return catalog.getGroupsList().stream()
        .map(GroupRecord::getGroupId)
        .filter(other -> !other.equals(groupId))
        .flatMap(other -> absent(other, observation));
  }

  /** What the most advanced replica of a group lacks; all its shards if no replica is left. */
  private static Stream<AbsentShards> absent(String groupId, ClusterObservation observation) {
    return observation.replicas().getOrDefault(groupId, new TreeMap<>()).values().stream()
        .filter(replica -> replica.getRevision() > 0)
        .max(
            Comparator.comparing((ReplicaStatus replica) -> replica.getRole().equals("leader"))
                .thenComparingLong(ReplicaStatus::getRevision))
        .map(best -> best.getAbsentShardsList().stream())
        .orElseGet(() ->
            observation.catalog().getRoutesList().stream()
                .filter(route -> route.getGroupId().equals(groupId))
                .map(route ->
                    AbsentShards.newBuilder()
                        .setTenantId(route.getTenantId())
                        .setFirstShard(route.getFirstShard())
                        .setLastShard(route.getLastShard())
                        .build()));
  }

  private static SortedMap<String, BitSet> byTenant(
      Stream<AbsentShards> ranges, CatalogView catalog) {
    Map<Integer, BitSet> byId = new HashMap<>();
    ranges.forEach(range ->
        byId.computeIfAbsent(range.getTenantId(), id -> new BitSet())
            .set(range.getFirstShard(), range.getLastShard() + 1));
    SortedMap<String, BitSet> byName = new TreeMap<>();
    for (TenantRecord tenant : catalog.getTenantsList()) {
      BitSet shards = byId.get(tenant.getTenantId());
      if (shards != null) {
        byName.put(tenant.getName(), shards);
      }
    }
    return byName;
  }
}
