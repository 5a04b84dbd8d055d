package io.quorate.gateway.admin.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.client.admin.BackupInfo;
import io.quorate.client.admin.BackupRequests.PlanRestore;
import io.quorate.client.admin.GroupInfo;
import io.quorate.client.admin.RestorePlan;
import io.quorate.gateway.admin.action.ActionRoutes;
import io.quorate.gateway.admin.action.ActionRoutes.Call;
import io.quorate.gateway.admin.health.ClusterView;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.gateway.scan.KeyCounter;
import io.quorate.internal.v1.TenantUsage;
import io.quorate.proto.access.Principal;
import io.quorate.proto.auth.Permission;
import io.quorate.proto.backup.RestoreChecks;
import io.quorate.proto.plan.RestorePlanner;
import io.vertx.core.Future;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.Supplier;

/**
 * Shows what a restore would do: the planner's result, with a count of the current keys that it
 * would replace.
 *
 * @param views supplies a recent view of the cluster
 */
public record RestorePreview(
    BackupActions backups,
    CatalogClient client,
    KeyCounter keys,
    Supplier<Future<ClusterView>> views) {

  public void mount(ActionRoutes routes) {
    routes.serve(
        PlanRestore.class,
        call -> backups.find(call, call.request().backup()).compose(backup -> plan(call, backup)));
  }

  private Future<RestorePlan> plan(Call<PlanRestore> call, BackupInfo backup) {
    PlanRestore given = call.request();
    String at = RestoreChecks.timestamp(given.at(), System.currentTimeMillis());
    PlanRestore request =
        new PlanRestore(
            given.backup(), given.into(), given.source(), given.target(), at, given.prefix());
    RestorePlan plan =
        new RestorePlanner(backups.catalogs().current(), request, backup)
            .plan(call.caller().isStaff());
    return plan.kind().equals("in_place")
        ? counted(plan, backup, call.caller())
        : Future.succeededFuture(plan);
  }

  private Future<RestorePlan> counted(RestorePlan plan, BackupInfo backup, Principal caller) {
    String target = Objects.requireNonNull(plan.target());
    String prefix = plan.prefix();
    if (backup.group() != null) {
      return views
          .get()
          .map(view -> view.group(target).map(GroupInfo::keys).orElse(0L))
          .map(all -> replacing(plan, all, prefix != null));
    }
    int tenantId = backups.catalogs().tenantOf(caller, target).getTenantId();
    // Counts by prefix reveal the names of keys, so only callers who can restore the keys get them.
    Future<OptionalLong> counted =
        prefix != null && caller.has(Permission.BACKUP_RESTORE)
            ? keys.count(tenantId, prefix.getBytes(UTF_8))
            : Future.succeededFuture(OptionalLong.empty());
    return counted.compose(
        count ->
            count.isPresent()
                ? Future.succeededFuture(replacing(plan, count.getAsLong(), false))
                : allKeys(tenantId).map(all -> replacing(plan, all, prefix != null)));
  }

  private Future<Long> allKeys(int tenantId) {
    return client
        .usage(tenantId)
        .map(usage -> usage.getTenantsList().stream().mapToLong(TenantUsage::getKeys).sum());
  }

  private static RestorePlan replacing(RestorePlan plan, long keys, boolean isUpperBound) {
    return new RestorePlan(
        plan.backupId(),
        plan.kind(),
        plan.source(),
        plan.target(),
        plan.createdAt(),
        plan.keys(),
        plan.sizeBytes(),
        keys,
        plan.estimatedSeconds(),
        plan.at(),
        plan.prefix(),
        isUpperBound,
        plan.warning());
  }
}
