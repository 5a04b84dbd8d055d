package io.quorate.gateway.admin.cluster;

import io.quorate.client.admin.ClusterRequests.GetCluster;
import io.quorate.client.admin.ClusterRequests.GetConfiguration;
import io.quorate.client.admin.ClusterRequests.GetHealth;
import io.quorate.client.admin.GroupInfo;
import io.quorate.client.admin.JobInfo;
import io.quorate.client.admin.MemberRequests.RaiseRevisions;
import io.quorate.client.admin.ProcessConfiguration;
import io.quorate.gateway.admin.action.ActionRoutes;
import io.quorate.gateway.admin.action.ActionRoutes.Call;
import io.quorate.gateway.admin.action.NodeFanOut;
import io.quorate.gateway.admin.health.ClusterView;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.gateway.routing.CatalogSource;
import io.quorate.gateway.upstream.NodeClient;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.RaiseRevisionsRequest;
import io.quorate.internal.v1.StatusRequest;
import io.quorate.proto.rpc.Methods;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

/**
 * Actions on the cluster as a whole. One per event loop.
 *
 * @param settings the configuration of this gateway
 * @param views supplies a recent view of the cluster
 * @param newestViews supplies a view probed after the call
 */
public record ClusterActions(
    CatalogSource catalogs,
    CatalogClient client,
    NodeClient nodes,
    Map<String, String> settings,
    Supplier<Future<ClusterView>> views,
    Supplier<Future<ClusterView>> newestViews) {
  public void mount(ActionRoutes routes) {
    routes.serve(GetCluster.class, call -> views.get().map(ClusterView::cluster));
    routes.serve(GetHealth.class, call -> views.get().map(ClusterView::health));
    routes.serve(GetConfiguration.class, call -> configuration());
    routes.serve(RaiseRevisions.class, this::raiseRevisions);
  }

  private Future<List<ProcessConfiguration>> configuration() {
    StatusRequest request = StatusRequest.newBuilder().setConfiguration(true).build();
    String clusterId = catalogs.current().getCluster().getClusterId();
    return NodeFanOut.askAll(catalogs, nodes, Methods.NODE_STATUS, request)
        .map(
            replies -> {
              List<ProcessConfiguration> all = new ArrayList<>();
              all.add(process("gateway", settings));
              replies.forEach(
                  (id, reply) -> {
                    if (reply.getClusterId().equals(clusterId)) {
                      all.add(process(id, reply.getConfigurationMap()));
                    }
                  });
              return all;
            });
  }

  private static ProcessConfiguration process(String source, Map<String, String> settings) {
    return new ProcessConfiguration(
        source,
        settings.entrySet().stream()
            .sorted(Map.Entry.comparingByKey())
            .map(setting -> new ProcessConfiguration.Entry(setting.getKey(), setting.getValue()))
            .toList());
  }

  private Future<JobInfo> raiseRevisions(Call<RaiseRevisions> call) {
    return newestViews
        .get()
        .map(view -> view.groups().stream().mapToLong(GroupInfo::revision).max().orElse(0))
        .map(highest -> Math.max(highest, Objects.requireNonNullElse(call.request().above(), 0L)))
        .map(highest -> RaiseRevisionsRequest.newBuilder().setHighestRevision(highest))
        .compose(
            raise ->
                JobActions.begin(
                    client, call, CatalogChange.newBuilder().setRaiseRevisions(raise)));
  }
}
