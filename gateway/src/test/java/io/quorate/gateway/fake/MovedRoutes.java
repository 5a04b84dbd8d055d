package io.quorate.gateway.fake;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.Handover;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.catalog.LostShards;
import io.quorate.model.catalog.MoveWorks;
import io.quorate.model.routing.RoutingTable;
import io.quorate.model.routing.TenantRoute;
import java.util.List;

/** The routes of a tenant with two shards, which start in g1. The cluster has g1 to g3. */
public final class MovedRoutes {
  public static final int TENANT = 2;

  private final CatalogView.Builder view = CatalogView.newBuilder().setEpoch(1);

  public MovedRoutes() {
    List.of("g1", "g2", "g3")
        .forEach(id -> view.addGroups(GroupRecord.newBuilder().setGroupId(id).addReplicas("n1")));
    view.addTenants(TenantRecord.newBuilder().setTenantId(TENANT).setName("t").setShards(2))
        .addRoutes(
            ShardRangeRecord.newBuilder()
                .setTenantId(TENANT)
                .setLastShard(1)
                .setGroupId("g1")
                .setEpoch(1));
  }

  /** The target has the shards from a revision on, and the source up to the one before. */
  public MovedRoutes move(int first, int last, String source, String target, long revision) {
    Handover handover =
        Handover.newBuilder()
            .setEpoch(view.getEpoch() + 1)
            .setSource(source)
            .setTarget(target)
            .setSourceRevision(revision - 1)
            .setTargetRevision(revision)
            .build();
    List<ShardRangeRecord> routes = MoveWorks.rerouted(view.getRoutesList(), first, last, handover);
    view.setEpoch(handover.getEpoch()).clearRoutes().addAllRoutes(routes);
    return this;
  }

  /** Marks a shard as lost by a recovery. */
  public MovedRoutes lose(int shard) {
    view.setTenants(0, LostShards.with(view.getTenants(0), shard, shard, true));
    return this;
  }

  public RoutingTable table() {
    return RoutingTable.of(view.build());
  }

  public TenantRoute tenant() {
    return table().tenant(TENANT);
  }
}
