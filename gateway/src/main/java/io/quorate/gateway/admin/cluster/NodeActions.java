package io.quorate.gateway.admin.cluster;

import io.quorate.client.admin.ClusterRequests.GetNode;
import io.quorate.client.admin.ClusterRequests.ListNodes;
import io.quorate.client.admin.JobInfo;
import io.quorate.client.admin.JoinTokenInfo;
import io.quorate.client.admin.MemberRequests.CreateJoinToken;
import io.quorate.client.admin.MemberRequests.RemoveNode;
import io.quorate.client.admin.MemberRequests.RestartNodes;
import io.quorate.client.admin.MemberRequests.UpdateNode;
import io.quorate.client.admin.NodeInfo;
import io.quorate.gateway.admin.action.ActionRoutes;
import io.quorate.gateway.admin.action.ActionRoutes.Call;
import io.quorate.gateway.admin.health.ClusterView;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogChanged;
import io.quorate.internal.v1.CreateJoinTokenRequest;
import io.quorate.internal.v1.RemoveNodeRequest;
import io.quorate.internal.v1.RestartNodesRequest;
import io.quorate.internal.v1.UpdateNodeRequest;
import io.quorate.model.catalog.Memberships;
import io.quorate.model.health.ClusterObservation;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.time.TimeSpan;
import io.quorate.proto.time.Timestamps;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.Supplier;

/**
 * Actions on storage nodes that change no group's members. One per event loop.
 *
 * @param views supplies a recent view of the cluster
 * @param newestViews supplies a view probed after the call
 */
public record NodeActions(
    CatalogClient client,
    Supplier<Future<ClusterView>> views,
    Supplier<Future<ClusterView>> newestViews) {
  public void mount(ActionRoutes routes) {
    routes.serve(ListNodes.class, call -> views.get().map(ClusterView::nodes));
    routes.serve(GetNode.class, call -> node(call.request().node()));
    routes.serve(UpdateNode.class, call -> update(call).mapEmpty());
    routes.serve(RemoveNode.class, call -> remove(call).mapEmpty());
    routes.serve(CreateJoinToken.class, this::createJoinToken);
    routes.serve(RestartNodes.class, this::restart);
  }

  private Future<NodeInfo> node(String nodeId) {
    return views
        .get()
        .map(view ->
            view.node(nodeId)
                .orElseThrow(() -> ErrorCode.NOT_FOUND.error("there is no node " + nodeId)));
  }

  private Future<CatalogChanged> update(Call<UpdateNode> call) {
    var update =
        UpdateNodeRequest.newBuilder()
            .setNodeId(call.request().node())
            .setMaintenance(call.request().maintenance());
    return call.submit(client, CatalogChange.newBuilder().setUpdateNode(update));
  }

  private Future<CatalogChanged> remove(Call<RemoveNode> call) {
    var remove = RemoveNodeRequest.newBuilder().setNodeId(call.request().node());
    return call.submit(client, CatalogChange.newBuilder().setRemoveNode(remove));
  }

  private Future<JoinTokenInfo> createJoinToken(Call<CreateJoinToken> call) {
    CreateJoinTokenRequest.Builder create = CreateJoinTokenRequest.newBuilder();
    String ttl = call.request().ttl();
    if (ttl != null) {
      create.setTtlMs(TimeSpan.parseMs(ttl).orElseThrow());
    }
    return client
        .change(call.actor(), CatalogChange.newBuilder().setCreateJoinToken(create))
        .map(changed -> changed.getJoinToken())
        .map(made -> new JoinTokenInfo(made.getToken(), Timestamps.of(made.getExpiresAtMs())));
  }

  private Future<JobInfo> restart(Call<RestartNodes> call) {
    List<String> named = call.request().nodes();
    return (named.isEmpty()
            ? newestViews.get().map(NodeActions::restartable)
            : Future.succeededFuture(named))
        .compose(nodeIds ->
            JobActions.begin(
                client,
                call,
                CatalogChange.newBuilder()
                    .setRestartNodes(RestartNodesRequest.newBuilder().addAllNodeIds(nodeIds))));
  }

  /** All nodes but dead ones that were replaced, for which a rolling restart would wait forever. */
  private static List<String> restartable(ClusterView view) {
    ClusterObservation seen = view.observation();
    return Memberships.nodeIds(seen.catalog()).stream()
        .filter(id ->
            seen.statusOf(id).isPresent() || !Memberships.groupsOf(seen.catalog(), id).isEmpty())
        .toList();
  }
}
