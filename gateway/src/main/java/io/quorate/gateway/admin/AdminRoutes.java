package io.quorate.gateway.admin;

import io.quorate.client.admin.JobInfo;
import io.quorate.gateway.admin.access.AuditRoutes;
import io.quorate.gateway.admin.access.IssuerActions;
import io.quorate.gateway.admin.access.SigningKeyActions;
import io.quorate.gateway.admin.action.ActionRoutes;
import io.quorate.gateway.admin.backup.BackupActions;
import io.quorate.gateway.admin.backup.BackupStatusActions;
import io.quorate.gateway.admin.backup.DownloadActions;
import io.quorate.gateway.admin.backup.RestoreActions;
import io.quorate.gateway.admin.backup.RestorePreview;
import io.quorate.gateway.admin.backup.RestoreRanges;
import io.quorate.gateway.admin.backup.ScheduleActions;
import io.quorate.gateway.admin.backup.UploadActions;
import io.quorate.gateway.admin.cluster.AutopilotActions;
import io.quorate.gateway.admin.cluster.ClusterActions;
import io.quorate.gateway.admin.cluster.GroupActions;
import io.quorate.gateway.admin.cluster.JobActions;
import io.quorate.gateway.admin.cluster.MachineActions;
import io.quorate.gateway.admin.cluster.MachineDeparture;
import io.quorate.gateway.admin.cluster.MemberActions;
import io.quorate.gateway.admin.cluster.MoveActions;
import io.quorate.gateway.admin.cluster.NodeActions;
import io.quorate.gateway.admin.cluster.SecretsAction;
import io.quorate.gateway.admin.cluster.SettingsActions;
import io.quorate.gateway.admin.cluster.SnapshotActions;
import io.quorate.gateway.admin.cluster.TakeoverActions;
import io.quorate.gateway.admin.cluster.ZoneActions;
import io.quorate.gateway.admin.health.ClusterProbe;
import io.quorate.gateway.admin.health.ClusterView;
import io.quorate.gateway.admin.health.EventStreams;
import io.quorate.gateway.admin.metrics.MetricsActions;
import io.quorate.gateway.admin.tenant.DefinitionActions;
import io.quorate.gateway.admin.tenant.HistoryProbe;
import io.quorate.gateway.admin.tenant.TenantActions;
import io.quorate.gateway.admin.tenant.TenantReports;
import io.quorate.gateway.admin.tenant.VersionRuleActions;
import io.quorate.gateway.audit.AuditReader;
import io.quorate.gateway.audit.AuditTrail;
import io.quorate.gateway.auth.Access;
import io.quorate.gateway.catalog.AuthorityCalls;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.gateway.http.RouteModule;
import io.quorate.gateway.issuer.IssuerAccess;
import io.quorate.gateway.metrics.GatewayHistory;
import io.quorate.gateway.routing.CatalogSource;
import io.quorate.gateway.settings.GatewaySettings;
import io.quorate.gateway.upstream.NodeClient;
import io.quorate.model.access.Principal;
import io.quorate.proto.auth.Permission;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.ext.web.Router;
import java.time.Clock;
import java.time.InstantSource;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Mounts the admin API. Authorization comes first, so an unauthorized caller can't even learn which
 * groups exist. One per event loop.
 *
 * @param probe shared by all event loops
 * @param clock of this machine
 * @param clusterTime resolves ages such as {@code 5m}
 * @param history this gateway's in-memory metrics history
 * @param settings the configuration of this gateway
 * @param passwordHash hashes a password for storage
 */
public record AdminRoutes(
    Vertx vertx,
    Access access,
    ClusterProbe probe,
    CatalogSource catalogs,
    CatalogClient client,
    NodeClient nodes,
    Clock clock,
    InstantSource clusterTime,
    GatewayHistory history,
    GatewaySettings settings,
    IssuerAccess issuers,
    Function<String, Future<String>> passwordHash)
    implements RouteModule {
  @Override
  public void mount(Router router) {
    AuditTrail trail = new AuditTrail(vertx, client);
    ActionRoutes routes =
        new ActionRoutes(router, access, trail, client.revocations(), probe::forget);
    new SettingsActions(catalogs, client, nodes, settings).mount(routes);
    new ClusterActions(client, this::view, this::newestView).mount(routes);
    new NodeActions(client, this::view, this::newestView).mount(routes);
    MachineDeparture departure = new MachineDeparture(nodes, this::newestView);
    new MachineActions(client, new AuthorityCalls(catalogs, nodes), clusterTime, departure)
        .mount(routes);
    new SecretsAction(client, departure).mount(routes, vertx);
    GroupActions groups = new GroupActions(catalogs, nodes, this::view);
    groups.mount(routes);
    new SnapshotActions(nodes, groups, clusterTime).mount(routes);
    new MemberActions(catalogs, client, trail, this::view, this::newestView).mount(routes);
    JobActions jobs = new JobActions(client, this::view);
    jobs.mount(routes);
    new MoveActions(catalogs, client, trail, this::newestView).mount(routes);
    BackupActions backups = new BackupActions(catalogs, client, clusterTime);
    backups.mount(routes);
    new DownloadActions(backups, nodes, trail).mount(routes);
    new UploadActions(backups, nodes, trail).mount(routes);
    ScheduleActions schedules = new ScheduleActions(catalogs, client);
    schedules.mount(routes);
    RestoreRanges ranges = new RestoreRanges(backups, nodes);
    ranges.mount(routes);
    new RestoreActions(backups, ranges, client, this::view).mount(routes);
    new RestorePreview(backups, client, this::view).mount(routes);
    new BackupStatusActions(backups, client).mount(routes);

    new AutopilotActions(catalogs, client).mount(routes);
    new TakeoverActions(catalogs, client).mount(routes);
    new ZoneActions(catalogs, client, this::view).mount(routes);
    new IssuerActions(catalogs, client, issuers).mount(routes);
    new SigningKeyActions(catalogs, client, clock).mount(routes);
    TenantActions tenants = new TenantActions(catalogs, client, passwordHash);
    tenants.mount(routes);
    new MetricsActions(catalogs, nodes, tenants, history, clock).mount(routes);
    new TenantReports(catalogs, client, new HistoryProbe(nodes), tenants).mount(routes);
    new DefinitionActions(tenants, schedules).mount(routes);
    new VersionRuleActions(catalogs, client).mount(routes);
    new AuditRoutes(access, catalogs, client, new AuditReader(client), clusterTime)
        .mount(router, routes);
    EventStreams events = new EventStreams(vertx, access, this::view, probe::recent);
    router
        .get("/admin/v1/events")
        .handler(context -> {
          access.require(context.request(), Permission.CLUSTER_VIEW);
          events.open(context, null);
        });
    router
        .get("/admin/v1/jobs/:job/events")
        .handler(context -> {
          Principal caller = access.require(context.request(), Permission.BACKUP_VIEW);
          Supplier<Future<JobInfo>> job = () -> jobs.job(caller, context.pathParam("job"));
          job.get()
              .map(found -> {
                events.open(context, job);
                return found;
              })
              .onFailure(context::fail);
        });
  }

  private Future<ClusterView> view() {
    return probe.view(catalogs, nodes);
  }

  private Future<ClusterView> newestView() {
    return client
        .catchUp()
        .compose(caughtUp -> {
          probe.forget();
          return view();
        });
  }
}
