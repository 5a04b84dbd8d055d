package io.quorate.gateway.admin.metrics;

import io.quorate.client.admin.ClusterRequests.GetClusterMetrics;
import io.quorate.client.admin.ClusterRequests.GetMetrics;
import io.quorate.client.admin.ClusterRequests.GetNodeMetrics;
import io.quorate.client.admin.GroupRequests.GetGroupMetrics;
import io.quorate.client.admin.MetricsInfo;
import io.quorate.client.admin.TenantRequests.GetTenantMetrics;
import io.quorate.gateway.admin.action.ActionRoutes;
import io.quorate.gateway.admin.action.NodeFanOut;
import io.quorate.gateway.admin.tenant.RecentReports;
import io.quorate.gateway.admin.tenant.TenantActions;
import io.quorate.gateway.metrics.GatewayHistory;
import io.quorate.gateway.routing.CatalogSource;
import io.quorate.gateway.upstream.NodeClient;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.MetricsReply;
import io.quorate.internal.v1.MetricsRequest;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.Memberships;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.rpc.Methods;
import io.quorate.proto.time.Timestamps;
import io.quorate.runtime.metrics.MetricSource;
import io.vertx.core.Future;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Serves the time series that the members of {@code meta} keep of the cluster, its nodes, groups
 * and tenants. One per event loop.
 *
 * @param own this gateway's history
 */
public record MetricsActions(
    CatalogSource catalogs,
    NodeClient nodes,
    TenantActions tenants,
    GatewayHistory own,
    Clock clock) {
  public void mount(ActionRoutes routes) {
    routes.serve(GetMetrics.class, call -> ofProcesses(axis(call.request().range())));
    routes.serve(GetClusterMetrics.class, call -> ofCluster(axis(call.request().range())));
    routes.serve(
        GetNodeMetrics.class, call -> ofNode(call.request().node(), axis(call.request().range())));
    routes.serve(
        GetGroupMetrics.class,
        call -> ofGroup(call.request().group(), axis(call.request().range())));
    Map<Long, RecentReports<MetricsReply>> byStep = new HashMap<>();
    routes.serve(
        GetTenantMetrics.class,
        call -> {
          TimeAxis axis = axis(call.request().range());
          RecentReports<MetricsReply> recent =
              byStep.computeIfAbsent(axis.stepMs(), step -> new RecentReports<>());
          return tenants
              .tenant(call, call.request().tenant())
              .compose(tenant ->
                  recent
                      .get(
                          call.caller(),
                          () -> read(MetricSource.TENANT.key(tenant.getTenantId()), axis))
                      .map(reply -> ofTenant(tenant, reply, axis)));
        });
  }

  private TimeAxis axis(@Nullable String range) {
    return TimeAxis.endingAt(clock.millis(), range);
  }

  private Future<MetricsInfo> ofProcesses(TimeAxis axis) {
    return read(MetricSource.NODE.key(), axis)
        .map(reply -> {
          List<MetricsInfo.Series> series =
              new ArrayList<>(axis.series(own.read(axis.stepMs()), key -> "gateway", 0));
          series.addAll(axis.series(reply, MetricSource.NODE::id, 0));
          series.sort(Comparator.comparing(MetricsInfo.Series::source));
          return info(axis, series, reply.getUnansweredList());
        });
  }

  private Future<MetricsInfo> ofCluster(TimeAxis axis) {
    return read(MetricSource.CLUSTER.key(), axis)
        .map(reply ->
            info(axis, axis.series(reply, key -> "cluster", 0), reply.getUnansweredList()));
  }

  private Future<MetricsInfo> ofNode(String nodeId, TimeAxis axis) {
    if (!Memberships.nodeIds(catalogs.current()).contains(nodeId)) {
      throw ErrorCode.NOT_FOUND.error(
          "there is no node %s: see quorate cluster nodes".formatted(nodeId));
    }
    return ofOne(MetricSource.NODE, nodeId, axis);
  }

  private Future<MetricsInfo> ofGroup(String groupId, TimeAxis axis) {
    if (Memberships.group(catalogs.current(), groupId).isEmpty()) {
      throw Memberships.noGroup(groupId);
    }
    return ofOne(MetricSource.GROUP, groupId, axis);
  }

  private Future<MetricsInfo> ofOne(MetricSource kind, String id, TimeAxis axis) {
    return read(kind.key(id), axis)
        .map(reply -> info(axis, axis.series(reply, kind::id, 0), reply.getUnansweredList()));
  }

  /**
   * A tenant's users learn nothing about nodes or scrapes. They see no earlier time than that of
   * the tenant's creation, because a recovery of the catalog can issue an id again.
   */
  private static MetricsInfo ofTenant(TenantRecord tenant, MetricsReply reply, TimeAxis axis) {
    if (reply.getStepMs() == 0) {
      throw ErrorCode.UNAVAILABLE.error("no node that keeps the metrics responds; retry later");
    }
    return new MetricsInfo(
        Timestamps.of(axis.fromMs()),
        axis.stepMs(),
        axis.series(reply, key -> tenant.getName(), tenant.getCreatedAtMs()),
        List.of());
  }

  private MetricsInfo info(
      TimeAxis axis, List<MetricsInfo.Series> series, List<String> unanswered) {
    return new MetricsInfo(
        Timestamps.of(axis.fromMs()),
        axis.stepMs(),
        series,
        unanswered,
        Timestamps.orNull(own.scrapedAtMs()));
  }

  /**
   * Takes the most complete reply of a majority, because a member that has just started lacks older
   * samples, and one that was cut off has only its own rows in them. Without a majority, any reply
   * will do, and without any, all members count as silent.
   */
  private Future<MetricsReply> read(String selector, TimeAxis axis) {
    List<String> members =
        Memberships.group(catalogs.current(), CatalogKeys.GROUP)
            .<List<String>>map(GroupRecord::getReplicasList)
            .orElse(List.of());
    MetricsRequest request =
        MetricsRequest.newBuilder().setSelector(selector).setStepMs(axis.stepMs()).build();
    return NodeFanOut.askUntil(
            members,
            nodes,
            Methods.NODE_METRICS,
            id -> request,
            replies -> 2 * replies.size() > members.size())
        .map(replies ->
            replies.values().stream()
                .max(Comparator.comparingInt(MetricsReply::getKnownValues))
                .orElseGet(() -> MetricsReply.newBuilder().addAllUnanswered(members).build()));
  }
}
