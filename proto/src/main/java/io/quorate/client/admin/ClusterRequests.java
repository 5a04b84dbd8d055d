package io.quorate.client.admin;

import io.quorate.proto.auth.Permission;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Requests for the cluster's nodes, health, metrics and configuration. */
public interface ClusterRequests {

  @AdminRoute(value = "GET /admin/v1/cluster", summary = "Show a summary of the cluster")
  record GetCluster() implements AdminRequest<ClusterInfo> {}

  @AdminRoute(
      value = "GET /admin/v1/health",
      summary = "Show what is wrong and what to do about it")
  record GetHealth() implements AdminRequest<Health> {}

  @AdminRoute(value = "GET /admin/v1/nodes", summary = "List the storage nodes")
  record ListNodes() implements AdminRequest<List<NodeInfo>> {}

  @AdminRoute(
      value = "GET /admin/v1/gateways",
      summary = "List the gateways with their connections, watches and limits",
      description = "Each gateway reports them once a second. None of it is stored.")
  record ListGateways() implements AdminRequest<GatewayList> {}

  @AdminRoute(
      value = "GET /admin/v1/metrics",
      summary = "Show the metrics of all nodes and of this gateway over time",
      description =
          "From a history in memory. For more than a day, and for alerts, scrape"
              + " `/metrics` of each process with Prometheus.")
  record GetMetrics(
      @Schema(
              value = "How far back the series start, at most 24h; absent: 15m",
              maxLength = 16,
              format = Schema.TIME_SPAN)
          @Nullable String range)
      implements AdminRequest<MetricsInfo> {}

  @AdminRoute(
      value = "GET /admin/v1/cluster/metrics",
      summary = "Show the traffic, latency and usage of all tenants over time",
      description = "Covers all gateways. The series are those of a tenant.")
  record GetClusterMetrics(
      @Schema(
              value = "How far back the series start, at most 24h; absent: 15m",
              maxLength = 16,
              format = Schema.TIME_SPAN)
          @Nullable String range)
      implements AdminRequest<MetricsInfo> {}

  @AdminRoute(
      value = "GET /admin/v1/nodes/{node}/metrics",
      summary = "Show the metrics of a storage node over time",
      description = "They stay available while the node is down.")
  record GetNodeMetrics(
      @Schema(example = "n1") String node,
      @Schema(
              value = "How far back the series start, at most 24h; absent: 15m",
              maxLength = 16,
              format = Schema.TIME_SPAN)
          @Nullable String range)
      implements AdminRequest<MetricsInfo> {}

  @AdminRoute(
      value = "GET /admin/v1/configuration",
      summary = "Show the effective configuration",
      description = "Covers this gateway and the nodes that respond. Secrets are masked.")
  record GetConfiguration() implements AdminRequest<List<ProcessConfiguration>> {}

  @AdminRoute(
      value = "GET /admin/v1/settings",
      summary = "Show the settings of all nodes and gateways",
      description = "With several gateways, the response takes up to two seconds.")
  record ListSettings() implements AdminRequest<List<ServerSettings>> {}

  @RequiredPermission(Permission.CLUSTER_OPERATE)
  @AdminRoute(
      value = "POST /admin/v1/settings:reload",
      summary = "Reload the configuration files of all nodes and gateways",
      description =
          "All servers check their files first. If one rejects its file, no server changes, and the"
              + " request fails with `conflict`. A server that does not respond has the state `unknown`.",
      audit = "settings.reload")
  record ReloadSettings(@Schema("Only check the files, and show what would change") boolean dryRun)
      implements AdminRequest<List<ServerSettings>> {}

  @AdminRoute(value = "GET /admin/v1/nodes/{node}", summary = "Show a storage node")
  record GetNode(@Schema(example = "n1") String node) implements AdminRequest<NodeInfo> {}
}
