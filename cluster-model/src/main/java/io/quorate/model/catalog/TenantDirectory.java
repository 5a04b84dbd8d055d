package io.quorate.model.catalog;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.UsageTotals;
import io.quorate.model.sharing.ListDiff;
import io.quorate.model.sharing.SharedMap;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * The tenants and routes of a catalog view, indexed. The directory of the next view is derived from
 * the records that have changed. Immutable.
 */
public final class TenantDirectory {
  public static final TenantDirectory EMPTY = new TenantDirectory();

  private final CatalogView view;
  private final SharedMap<Integer, TenantRecord> byId;
  private final SharedMap<String, TenantRecord> byName;
  private final SharedMap<Integer, List<ShardRangeRecord>> routes;
  private final Map<String, Integer> shardsByGroup = new HashMap<>();
  private final Map<String, Integer> reservations = new HashMap<>();
  private final Set<Integer> changed = new HashSet<>();
  private final int highestId;

  private TenantDirectory() {
    view = CatalogView.getDefaultInstance();
    byId = SharedMap.copyOf(Map.of());
    byName = SharedMap.copyOf(Map.of());
    routes = SharedMap.copyOf(Map.of());
    highestId = 0;
  }

  private TenantDirectory(TenantDirectory previous, CatalogView view) {
    this.view = view;
    ListDiff<TenantRecord> tenants =
        ListDiff.of(previous.view.getTenantsList(), view.getTenantsList());
    byId = updated(previous.byId, tenants, TenantRecord::getTenantId);
    byName = updated(previous.byName, tenants, TenantRecord::getName);
    reservations.putAll(previous.reservations);
    tenants.removed().forEach(tenant -> count(tenant, -1));
    tenants.added().forEach(tenant -> count(tenant, 1));
    highestId =
        tenants.added().stream()
            .mapToInt(TenantRecord::getTenantId)
            .reduce(previous.highestId, Math::max);
    shardsByGroup.putAll(previous.shardsByGroup);
    routes =
        updatedRoutes(previous, ListDiff.of(previous.view.getRoutesList(), view.getRoutesList()));
  }

  public static TenantDirectory of(CatalogView view) {
    return EMPTY.next(view);
  }

  /** The directory of any other view. */
  public TenantDirectory next(CatalogView other) {
    return new TenantDirectory(this, other);
  }

  private static <K> SharedMap<K, TenantRecord> updated(
      SharedMap<K, TenantRecord> index,
      ListDiff<TenantRecord> diff,
      Function<TenantRecord, K> key) {
    Map<K, TenantRecord> added = new HashMap<>();
    diff.added().forEach(tenant -> added.put(key.apply(tenant), tenant));
    return index.with(diff.removed().stream().map(key).toList(), added);
  }

  private SharedMap<Integer, List<ShardRangeRecord>> updatedRoutes(
      TenantDirectory previous, ListDiff<ShardRangeRecord> diff) {
    Map<Integer, List<ShardRangeRecord>> lists = new HashMap<>();
    Function<ShardRangeRecord, List<ShardRangeRecord>> listOf =
        route ->
            lists.computeIfAbsent(route.getTenantId(), id -> new ArrayList<>(previous.routes(id)));
    for (ShardRangeRecord route : diff.removed()) {
      listOf.apply(route).remove(route);
      add(shardsByGroup, route.getGroupId(), -shards(route));
    }
    for (ShardRangeRecord route : diff.added()) {
      listOf.apply(route).add(route);
      add(shardsByGroup, route.getGroupId(), shards(route));
    }
    List<Integer> touched = List.copyOf(lists.keySet());
    changed.addAll(touched);
    lists.values().removeIf(List::isEmpty);
    lists.replaceAll((id, list) ->
        list.stream().sorted(Comparator.comparingInt(ShardRangeRecord::getFirstShard)).toList());
    return previous.routes.with(touched, lists);
  }

  private void count(TenantRecord tenant, int sign) {
    changed.add(tenant.getTenantId());
    tenant.getAllowedGroupsList().forEach(group -> add(reservations, group, sign));
  }

  /** The number of shards in a route. */
  public static int shards(ShardRangeRecord route) {
    return route.getLastShard() - route.getFirstShard() + 1;
  }

  private static void add(Map<String, Integer> counts, String key, int number) {
    counts.merge(key, number, Integer::sum);
    counts.remove(key, 0);
  }

  public CatalogView view() {
    return view;
  }

  /** Finds a tenant, even if it is deleted. */
  public Optional<TenantRecord> find(int tenantId) {
    return Optional.ofNullable(byId.get(tenantId));
  }

  public Optional<TenantRecord> find(String name) {
    return Optional.ofNullable(byName.get(name));
  }

  /** A tenant's record. An unknown tenant gets an empty one, without shards, rules or losses. */
  public TenantRecord recordOrEmpty(int tenantId) {
    return byId.getOrDefault(tenantId, TenantRecord.getDefaultInstance());
  }

  /** A tenant's routes, by ascending shard. */
  public List<ShardRangeRecord> routes(int tenantId) {
    return routes.getOrDefault(tenantId, List.of());
  }

  /** The groups that have a tenant's shards, sorted. */
  public List<String> groups(int tenantId) {
    return routes(tenantId).stream().map(ShardRangeRecord::getGroupId).distinct().sorted().toList();
  }

  /**
   * Whether totals have all of a tenant's usage. They settle after a while even if a group never
   * reports, so that quotas apply again.
   */
  public boolean isUsageComplete(int tenantId, UsageTotals totals) {
    return totals.getSettled()
        && routes(tenantId).stream()
            .noneMatch(route -> totals.getUnknownGroupsList().contains(route.getGroupId()));
  }

  /** The number of shards of each group that has any. */
  public Map<String, Integer> shardsByGroup() {
    return Collections.unmodifiableMap(shardsByGroup);
  }

  /** The groups that tenants name as their own. */
  public Set<String> reservedGroups() {
    return Collections.unmodifiableSet(reservations.keySet());
  }

  /** No tenant of this view has a higher id. */
  public int highestId() {
    return highestId;
  }

  /** The ids whose record or routes differ from the directory that this one was derived from. */
  public Set<Integer> changed() {
    return Collections.unmodifiableSet(changed);
  }
}
