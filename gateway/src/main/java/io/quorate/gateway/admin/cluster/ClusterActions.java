package io.quorate.gateway.admin.cluster;

import io.quorate.client.admin.ClusterRequests.GetCluster;
import io.quorate.client.admin.ClusterRequests.GetHealth;
import io.quorate.client.admin.ClusterRequests.ListGateways;
import io.quorate.client.admin.GroupInfo;
import io.quorate.client.admin.JobInfo;
import io.quorate.client.admin.MemberRequests.RaiseRevisions;
import io.quorate.gateway.admin.action.ActionRoutes;
import io.quorate.gateway.admin.action.ActionRoutes.Call;
import io.quorate.gateway.admin.health.ClusterView;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.RaiseRevisionsRequest;
import io.vertx.core.Future;
import java.util.Objects;
import java.util.function.Supplier;

/**
 * Actions on the cluster as a whole. One per event loop.
 *
 * @param views supplies a recent view of the cluster
 * @param newestViews supplies a view probed after the call
 */
public record ClusterActions(
    CatalogClient client,
    Supplier<Future<ClusterView>> views,
    Supplier<Future<ClusterView>> newestViews) {
  public void mount(ActionRoutes routes) {
    routes.serve(GetCluster.class, call -> views.get().map(ClusterView::cluster));
    routes.serve(GetHealth.class, call -> views.get().map(ClusterView::health));
    routes.serve(ListGateways.class, call -> views.get().map(ClusterView::gateways));
    routes.serve(RaiseRevisions.class, this::raiseRevisions);
  }

  private Future<JobInfo> raiseRevisions(Call<RaiseRevisions> call) {
    return newestViews
        .get()
        .map(view -> view.groups().stream().mapToLong(GroupInfo::revision).max().orElse(0))
        .map(highest -> Math.max(highest, Objects.requireNonNullElse(call.request().above(), 0L)))
        .map(highest -> RaiseRevisionsRequest.newBuilder().setHighestRevision(highest))
        .compose(raise ->
            JobActions.begin(client, call, CatalogChange.newBuilder().setRaiseRevisions(raise)));
  }
}
