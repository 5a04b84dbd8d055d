package io.quorate.gateway.admin.cluster;

import io.quorate.client.admin.ClusterRequests.GetConfiguration;
import io.quorate.client.admin.ClusterRequests.ListSettings;
import io.quorate.client.admin.ClusterRequests.ReloadSettings;
import io.quorate.client.admin.ProcessConfiguration;
import io.quorate.client.admin.ServerSettings;
import io.quorate.gateway.admin.action.ActionRoutes;
import io.quorate.gateway.admin.action.ActionRoutes.Call;
import io.quorate.gateway.admin.action.NodeFanOut;
import io.quorate.gateway.admin.cluster.SettingsComparison.Reported;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.gateway.routing.CatalogSource;
import io.quorate.gateway.settings.GatewaySettings;
import io.quorate.gateway.upstream.NodeClient;
import io.quorate.internal.v1.GatewayReports;
import io.quorate.internal.v1.SettingsReport;
import io.quorate.internal.v1.SettingsRequest;
import io.quorate.internal.v1.SettingsRequest.Action;
import io.quorate.internal.v1.StatusRequest;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.catalog.Memberships;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.rpc.Methods;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;

/** Shows and reloads the settings of all nodes and gateways. One per event loop. */
public record SettingsActions(
    CatalogSource catalogs, CatalogClient client, NodeClient nodes, GatewaySettings own) {
  private static final long SHOW_TIMEOUT_MS = 8_000;

  /** A node probes a new backup store for up to 15 seconds. */
  private static final long RELOAD_TIMEOUT_MS = 25_000;

  public void mount(ActionRoutes routes) {
    routes.serve(GetConfiguration.class, call -> configuration());
    routes.serve(ListSettings.class, call -> atAllServers(Action.SHOW));
    routes.serve(ReloadSettings.class, this::reload);
  }

  private Future<List<ServerSettings>> reload(Call<ReloadSettings> call) {
    Future<List<ServerSettings>> checked =
        atAllServers(Action.CHECK)
            .map(all -> requireAccepted(all, "no server was reloaded"))
            .map(SettingsActions::requireOneStore);
    return call.request().dryRun()
        ? checked
        : checked
            .compose(accepted -> atAllServers(Action.RELOAD))
            .map(all -> {
              ReloadAudit.describe(all, call.outcome());
              return requireAccepted(all, "not all servers were reloaded");
            });
  }

  private static List<ServerSettings> requireAccepted(
      List<ServerSettings> servers, String outcome) {
    List<String> reasons =
        servers.stream()
            .filter(server -> server.state().equals("rejected"))
            .map(server ->
                "%s %s rejects %s".formatted(server.kind(), server.server(), server.error()))
            .toList();
    if (!reasons.isEmpty()) {
      throw ErrorCode.CONFLICT.error(outcome + ": " + String.join("; ", reasons));
    }
    return servers;
  }

  /** Backups fail while the nodes have different stores or keys. */
  private static List<ServerSettings> requireOneStore(List<ServerSettings> servers) {
    boolean changesStore =
        servers.stream()
            .flatMap(server -> server.applied().stream())
            .anyMatch(
                change -> change.key().matches("backup\\.(directory|s3\\.(bucket|prefix)|key_.*)"));
    for (ServerSettings server : servers) {
      if (changesStore && server.kind().equals("node") && server.state().equals("unknown")) {
        throw ErrorCode.CONFLICT.error(
            "no server was reloaded: all nodes must change the backup store or key together, but %s does not respond (%s); bring it back, or send SIGHUP to the others"
                .formatted(server.server(), server.error()));
      }
    }
    return servers;
  }

  /** A server that does not respond is listed with the reason. */
  private Future<List<ServerSettings>> atAllServers(Action action) {
    SettingsRequest request =
        SettingsRequest.newBuilder().setAction(action).setCallerId(own.gatewayId()).build();
    long timeoutMs = action == Action.SHOW ? SHOW_TIMEOUT_MS : RELOAD_TIMEOUT_MS;
    List<Reported> reports = new ArrayList<>();
    List<Future<?>> calls = new ArrayList<>();
    for (String nodeId : Memberships.nodeIds(catalogs.current())) {
      calls.add(
          nodes
              .call(nodeId, Methods.SETTINGS_OF_NODE, request, timeoutMs)
              .otherwise(failure -> unreachable(failure).build())
              .map(report -> reports.add(new Reported("node", nodeId, report))));
    }
    calls.add(own.handle(action).map(report -> reports.add(Reported.gateway(report))));
    calls.add(
        client
            .gatewaySettings(request, timeoutMs)
            .map(GatewayReports::getReportsList)
            .otherwise(failure -> List.of(unreachable(failure).setGatewayName("others").build()))
            .map(others -> reports.addAll(others.stream().map(Reported::gateway).toList())));
    return Future.all(calls).map(done -> SettingsComparison.of(reports));
  }

  private SettingsReport.Builder unreachable(Throwable failure) {
    String reason = failure instanceof QuorateException known ? known.detail() : failure.toString();
    return SettingsReport.newBuilder()
        .setUnreachable(
            FormatLevel.OPERATIONS.isActiveIn(catalogs.current())
                ? reason
                : reason + "; a node of an earlier release must be upgraded first");
  }

  private Future<List<ProcessConfiguration>> configuration() {
    StatusRequest request = StatusRequest.newBuilder().setConfiguration(true).build();
    String clusterId = catalogs.current().getCluster().getClusterId();
    return NodeFanOut.askAll(catalogs, nodes, Methods.NODE_STATUS, request)
        .map(replies -> {
          List<ProcessConfiguration> all = new ArrayList<>();
          all.add(new ProcessConfiguration("gateway", SettingsComparison.entries(own.inForce())));
          replies.forEach((id, reply) -> {
            if (reply.getClusterId().equals(clusterId)) {
              all.add(
                  new ProcessConfiguration(
                      id, SettingsComparison.entries(reply.getConfigurationMap())));
            }
          });
          return all;
        });
  }
}
