package io.quorate.gateway.admin.cluster;

import io.quorate.client.admin.GroupInfo;
import io.quorate.client.admin.ZoneRequests.GetLeaderZones;
import io.quorate.client.admin.ZoneRequests.LeaderZones;
import io.quorate.client.admin.ZoneRequests.SetLeaderZones;
import io.quorate.client.admin.ZoneRequests.ZoneInfo;
import io.quorate.gateway.admin.action.ActionRoutes;
import io.quorate.gateway.admin.action.ActionRoutes.Call;
import io.quorate.gateway.admin.health.ClusterView;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.gateway.routing.CatalogSource;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.internal.v1.SetLeaderZonesRequest;
import io.quorate.model.catalog.DefinitionTags;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.placement.ZonePreference;
import io.quorate.proto.error.QuorateException;
import io.vertx.core.Future;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/**
 * Actions on the leader zones. One per event loop.
 *
 * @param views supplies a recent view of the cluster
 */
public record ZoneActions(
    CatalogSource catalogs, CatalogClient client, Supplier<Future<ClusterView>> views) {
  public void mount(ActionRoutes routes) {
    routes.serve(GetLeaderZones.class, call -> views.get().map(this::describe));
    routes.serve(SetLeaderZones.class, this::set);
  }

  private Future<Void> set(Call<SetLeaderZones> call) {
    List<String> zones = call.request().zones();
    if (zones.stream().anyMatch(Objects::isNull)) {
      throw QuorateException.invalidField("zones", "must not contain null");
    }
    FormatLevel.OPERATIONS.require(catalogs.current(), "setting leader zones");
    SetLeaderZonesRequest request = SetLeaderZonesRequest.newBuilder().addAllZones(zones).build();
    return client
        .change(
            call.actor(),
            ActionRoutes.conditional(call.request().ifMatch(), null).setSetLeaderZones(request))
        .mapEmpty();
  }

  private LeaderZones describe(ClusterView view) {
    CatalogView catalog = catalogs.current();
    return new LeaderZones(
        catalog.getCluster().getLeaderZonesList(),
        ZonePreference.zonesOf(catalog.getNodesList()).stream()
            .map(zone -> describe(zone, catalog, view.groups()))
            .toList(),
        DefinitionTags.of(DefinitionTags.leaderZones(catalog.getCluster())));
  }

  private static ZoneInfo describe(String zone, CatalogView catalog, List<GroupInfo> groups) {
    List<String> nodes =
        catalog.getNodesList().stream()
            .filter(node -> node.getZone().equals(zone))
            .map(NodeRecord::getNodeId)
            .toList();
    return new ZoneInfo(
        zone,
        nodes,
        groups.stream()
            .filter(group -> group.leader() != null && nodes.contains(group.leader()))
            .map(GroupInfo::groupId)
            .toList());
  }
}
