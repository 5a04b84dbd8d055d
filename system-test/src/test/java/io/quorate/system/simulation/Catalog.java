package io.quorate.system.simulation;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.Handover;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.internal.v1.ShardMove;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.catalog.MoveWorks;
import io.quorate.model.routing.RoutingTable;
import io.quorate.system.simulation.ReferenceState.Place;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The true assignment of shards to groups, with their epochs. Gateways hold copies that may be
 * stale.
 */
final class Catalog {
  static final List<Integer> TENANTS = List.of(1, 2);
  static final int SHARDS = 4;

  /** A shard's group as of an epoch. */
  record Route(String groupId, long epoch) {}

  private final Map<Place, Route> routes = new LinkedHashMap<>();
  private final Map<Integer, List<ShardRangeRecord>> records = new TreeMap<>();
  private final List<String> groupIds;
  private final boolean hasTransactions;
  private long epoch = 1;
  private RoutingTable table;

  Catalog(World world, List<String> groupIds, boolean hasTransactions) {
    this.groupIds = groupIds;
    this.hasTransactions = hasTransactions;
    for (int tenant : TENANTS) {
      for (int shard = 0; shard < SHARDS; shard++) {
        String group = groupIds.get(world.below(groupIds.size()));
        routes.put(new Place(tenant, shard), new Route(group, epoch));
        records
            .computeIfAbsent(tenant, first -> new ArrayList<>())
            .add(
                ShardRangeRecord.newBuilder()
                    .setTenantId(tenant)
                    .setFirstShard(shard)
                    .setLastShard(shard)
                    .setGroupId(group)
                    .setEpoch(epoch)
                    .build());
      }
    }
    this.table = table();
  }

  long nextEpoch() {
    return ++epoch;
  }

  Set<Map.Entry<Place, Route>> routes() {
    return routes.entrySet();
  }

  Route route(Place place) {
    Route route = routes.get(place);
    if (route == null) {
      throw new IllegalStateException(place.toString());
    }
    return route;
  }

  /** The newest table. */
  RoutingTable newest() {
    return table;
  }

  /** Gives a shard a newer epoch in its group. */
  void renew(Place place, long newEpoch) {
    routes.put(place, new Route(route(place).groupId(), newEpoch));
    records
        .get(place.tenantId())
        .replaceAll(route ->
            route.getFirstShard() <= place.shard() && place.shard() <= route.getLastShard()
                ? route.toBuilder().setEpoch(newEpoch).build()
                : route);
    table = table();
  }

  void commit(ShardMove move, Handover handover) {
    for (int shard = move.getFirstShard(); shard <= move.getLastShard(); shard++) {
      routes.put(
          new Place(move.getTenantId(), shard), new Route(move.getTarget(), handover.getEpoch()));
    }
    records.compute(
        move.getTenantId(),
        (id, before) ->
            MoveWorks.rerouted(before, move.getFirstShard(), move.getLastShard(), handover));
    table = table();
  }

  private RoutingTable table() {
    CatalogView.Builder view = CatalogView.newBuilder().setRevision(epoch).setEpoch(epoch);
    if (hasTransactions) {
      view.getClusterBuilder().setFormatLevel(FormatLevel.SUPPORTED.number());
    }
    for (String node : Cluster.NODES) {
      view.addNodes(NodeRecord.newBuilder().setNodeId(node).setAddress("host:1"));
    }
    for (String group : groupIds) {
      view.addGroups(GroupRecord.newBuilder().setGroupId(group).addAllReplicas(Cluster.NODES));
    }
    for (int tenant : TENANTS) {
      view.addTenants(
          TenantRecord.newBuilder().setTenantId(tenant).setName("t" + tenant).setShards(SHARDS));
    }
    records.values().forEach(view::addAllRoutes);
    return RoutingTable.of(view.build());
  }
}
