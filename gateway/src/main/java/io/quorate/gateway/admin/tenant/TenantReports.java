package io.quorate.gateway.admin.tenant;

import static java.util.stream.Collectors.toMap;

import io.quorate.client.admin.TenantActivity;
import io.quorate.client.admin.TenantRequests.GetTenantTraffic;
import io.quorate.client.admin.TenantRequests.GetTenantUsage;
import io.quorate.client.admin.TenantRequests.ListTenantActivity;
import io.quorate.client.admin.TenantTraffic;
import io.quorate.client.admin.TenantUsage;
import io.quorate.gateway.admin.action.ActionRoutes;
import io.quorate.gateway.admin.health.WorkFigures;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.gateway.routing.CatalogSource;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.TrafficCounts;
import io.quorate.internal.v1.TrafficReply;
import io.quorate.internal.v1.UsageTotals;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Reports the storage usage and the traffic of tenants. One per event loop. */
public record TenantReports(
    CatalogSource catalogs, CatalogClient client, HistoryProbe history, TenantActions tenants) {
  private static final io.quorate.internal.v1.TenantUsage NO_USAGE =
      io.quorate.internal.v1.TenantUsage.getDefaultInstance();
  private static final io.quorate.internal.v1.TenantTraffic NO_TRAFFIC =
      io.quorate.internal.v1.TenantTraffic.getDefaultInstance();
  private static final Comparator<TenantActivity> BUSIEST_FIRST =
      Comparator.comparingLong(TenantActivity::requestsPerSecond)
          .thenComparingLong(TenantActivity::bytes)
          .reversed()
          .thenComparing(TenantActivity::name);

  public void mount(ActionRoutes routes) {
    RecentReports<TenantUsage> usages = new RecentReports<>();
    routes.serve(
        GetTenantUsage.class,
        call ->
            tenants
                .tenant(call, call.request().tenant())
                .compose(tenant -> usages.get(call.caller(), () -> usage(tenant))));
    RecentReports<TenantTraffic> rates = new RecentReports<>();
    routes.serve(
        GetTenantTraffic.class,
        call ->
            tenants
                .tenant(call, call.request().tenant())
                .compose(tenant -> rates.get(call.caller(), () -> traffic(tenant))));
    routes.serve(ListTenantActivity.class, call -> activity());
  }

  private Future<TenantUsage> usage(TenantRecord tenant) {
    var measured = history.measure(catalogs.tenants(), tenant.getTenantId());
    return client
        .usage(tenant.getTenantId())
        .compose(totals -> measured.map(reported -> usage(tenant, totals, reported)));
  }

  private Future<TenantTraffic> traffic(TenantRecord tenant) {
    return client.traffic(tenant.getTenantId()).map(traffic -> traffic(tenant, traffic));
  }

  private Future<List<TenantActivity>> activity() {
    Future<UsageTotals> usages = client.usage(0);
    return client.traffic(0).compose(traffic -> usages.map(totals -> activity(totals, traffic)));
  }

  private List<TenantActivity> activity(UsageTotals totals, TrafficReply reply) {
    var usages = totals.getTenantsList().stream().collect(toMap(t -> t.getTenantId(), t -> t));
    var rates = reply.getTenantsList().stream().collect(toMap(t -> t.getTenantId(), t -> t));
    List<TenantActivity> all = new ArrayList<>();
    for (TenantRecord tenant : catalogs.current().getTenantsList()) {
      if (tenant.getShards() > 0) {
        var usage = usages.getOrDefault(tenant.getTenantId(), NO_USAGE);
        var traffic = rates.getOrDefault(tenant.getTenantId(), NO_TRAFFIC);
        all.add(
            new TenantActivity(
                tenant.getName(),
                usage.getKeys(),
                usage.getBytes(),
                quotaState(tenant, usage),
                traffic.getRequestsPerSecond(),
                traffic.getBytesPerSecond(),
                catalogs.tenants().isUsageComplete(tenant.getTenantId(), totals)));
      }
    }
    all.sort(BUSIEST_FIRST);
    return all;
  }

  private TenantUsage usage(
      TenantRecord tenant, UsageTotals totals, HistoryProbe.Measured measured) {
    var usage = totals.getTenantsCount() == 0 ? NO_USAGE : totals.getTenants(0);
    return new TenantUsage(
        tenant.getName(),
        usage.getKeys(),
        usage.getBytes(),
        catalogs.tenants().isUsageComplete(tenant.getTenantId(), totals),
        TenantActions.quota(tenant),
        quotaState(tenant, usage),
        measured.history().orElse(null),
        measured.work().entrySet().stream()
            .map(group -> WorkFigures.of(group.getKey(), tenant.getName(), group.getValue()))
            .toList(),
        usage.getKeptBytes());
  }

  private static String quotaState(TenantRecord tenant, io.quorate.internal.v1.TenantUsage usage) {
    var quota = tenant.getStorageQuota();
    double used =
        Math.max(
            part(usage.getBytes(), quota.getMaxBytes()), part(usage.getKeys(), quota.getMaxKeys()));
    return used >= 1
        ? "exceeded"
        : used * 100 >= TenantActions.warnPercent(quota) ? "warning" : "ok";
  }

  private static double part(long present, long most) {
    return most == 0 ? 0 : (double) present / most;
  }

  private static TenantTraffic traffic(TenantRecord tenant, TrafficReply traffic) {
    TrafficCounts counts = traffic.getSinceStart();
    return new TenantTraffic(
        tenant.getName(),
        traffic.getGateways(),
        traffic.getRequestsPerSecond(),
        traffic.getBytesPerSecond(),
        traffic.getConnections(),
        traffic.getWatches(),
        new TenantTraffic.Totals(
            counts.getReads(),
            counts.getWrites(),
            counts.getBatches(),
            counts.getScans(),
            counts.getWatches(),
            counts.getLeases(),
            counts.getRejected(),
            counts.getBytesIn(),
            counts.getBytesOut()),
        TenantActions.rates(tenant));
  }
}
