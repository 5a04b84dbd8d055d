package io.quorate.gateway.admin.backup;

import io.quorate.client.admin.BackupInfo;
import io.quorate.client.admin.RestorePlan;
import io.quorate.gateway.admin.action.ActionRoutes.Call;
import io.quorate.gateway.admin.health.ClusterView;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.RestoreBackupRequest;
import io.quorate.model.access.Principal;
import io.quorate.model.backup.RestoreChecks;
import io.quorate.proto.error.QuorateException;
import io.vertx.core.Future;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Adds to a plan what the catalog would say to its restore: a rejection, or the job's warning.
 *
 * @param views supplies a recent view of the cluster
 */
record RestoreDryRun(
    BackupActions backups, CatalogClient client, Supplier<Future<ClusterView>> views) {
  Future<RestorePlan> checked(RestorePlan plan, BackupInfo backup, Call<?> call) {
    return change(plan, backup, call.caller())
        .compose(change -> client.dryRun(call.actor(), change))
        .map(planned -> with(plan, planned.getJob().getWarning(), plan.obstacle()))
        .recover(failure ->
            failure instanceof QuorateException rejection
                ? Future.succeededFuture(with(plan, "", rejection.detail()))
                : Future.failedFuture(failure));
  }

  private Future<CatalogChange.Builder> change(
      RestorePlan plan, BackupInfo backup, Principal caller) {
    long untilMs = RestoreChecks.moment(plan.at());
    CatalogChange.Builder change = CatalogChange.newBuilder();
    String source = plan.source();
    if (source == null) {
      return views
          .get()
          .map(view -> {
            view.groups().forEach(RestoreActions::requireEmpty);
            return change.setRestoreBackup(RestoreRequests.cluster(backup).setUntilMs(untilMs));
          });
    }
    if (plan.kind().equals("in_place")) {
      return backups
          .requireBelowLimit(caller)
          .map(
              change.setRestoreInPlace(
                  RestoreRequests.inPlace(backup, source).setUntilMs(untilMs)));
    }
    RestoreBackupRequest.Builder restore =
        RestoreRequests.newTenant(backup, caller.isStaff() ? source : backup.tenant(), caller)
            .setUntilMs(untilMs);
    // A plan need not name its tenant, and a trial gets a name from the cluster.
    restore
        .setTrial(caller.isStaff() && plan.target() == null)
        .getTenantBuilder()
        .setName(Objects.requireNonNullElse(plan.target(), ""));
    return Future.succeededFuture(change.setRestoreBackup(restore));
  }

  static RestorePlan with(RestorePlan plan, String warning, @Nullable String obstacle) {
    return new RestorePlan(
        plan.backupId(),
        plan.kind(),
        plan.source(),
        plan.target(),
        plan.createdAt(),
        plan.keys(),
        plan.sizeBytes(),
        plan.replacedKeys(),
        plan.estimatedSeconds(),
        plan.at(),
        plan.prefix(),
        plan.replacedKeysUpperBound(),
        warning.isEmpty() ? plan.warning() : warning,
        plan.comparison(),
        obstacle,
        plan.tenants(),
        plan.prefixes(),
        plan.patterns());
  }
}
