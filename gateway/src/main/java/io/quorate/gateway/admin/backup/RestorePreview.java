package io.quorate.gateway.admin.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.quorate.client.admin.BackupInfo;
import io.quorate.client.admin.BackupRequests.PlanRestore;
import io.quorate.client.admin.GroupInfo;
import io.quorate.client.admin.RestoreComparison;
import io.quorate.client.admin.RestorePlan;
import io.quorate.client.admin.RevertPreview.RevertedKey;
import io.quorate.gateway.admin.action.ActionRoutes;
import io.quorate.gateway.admin.action.ActionRoutes.Call;
import io.quorate.gateway.admin.health.ClusterView;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.internal.v1.PreviewRestoreRequest;
import io.quorate.internal.v1.RestoreDifferences;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.TenantUsage;
import io.quorate.model.access.Principal;
import io.quorate.model.backup.RestoreChecks;
import io.quorate.model.backup.RestoreTally;
import io.quorate.model.kv.KeySelector;
import io.quorate.model.kv.MatchTally;
import io.quorate.model.plan.RestorePlanner;
import io.quorate.proto.auth.Permission;
import io.quorate.proto.error.QuorateException;
import io.vertx.core.Future;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Shows what a restore would do: the planner's result, and for a restore in place the nodes'
 * comparison with the current keys.
 *
 * @param views supplies a recent view of the cluster
 */
public record RestorePreview(
    BackupActions backups, CatalogClient client, Supplier<Future<ClusterView>> views) {

  public void mount(ActionRoutes routes) {
    routes.serve(
        PlanRestore.class,
        call ->
            backups
                .findSource(call, call.request().backup())
                .compose(backup -> planIfUsable(call, backup)));
  }

  /** As the job would, the plan of a time replaces an unusable backup by an earlier one. */
  private Future<RestorePlan> planIfUsable(Call<PlanRestore> call, BackupInfo named) {
    return UnusableBackups.find(backups.catalogs().current(), client)
        .compose(unusable -> {
          String problem = unusable.problemOf(named).orElse(null);
          if (problem == null) {
            return plan(call, named, named);
          }
          return backups
              .list(call.caller())
              .map(all -> earlier(call.request(), named, all.stream().filter(unusable::isUsable)))
              .compose(earlier ->
                  plan(call, named, earlier.orElse(named))
                      .map(plan ->
                          earlier.isPresent()
                              ? RestoreDryRun.with(plan, warning(plan, problem), plan.obstacle())
                              : RestoreDryRun.with(plan, "", problem)));
        });
  }

  private static Optional<BackupInfo> earlier(
      PlanRestore request, BackupInfo named, Stream<BackupInfo> usable) {
    String source = request.target() == null ? request.source() : request.target();
    int tenantId =
        named.tenants().stream()
            .filter(saved -> named.shards() > 0 || saved.name().equals(source))
            .mapToInt(BackupInfo.Tenant::tenantId)
            .findFirst()
            .orElse(0);
    return usable
        .filter(backup -> request.at() != null && named.group() == null)
        .filter(backup -> RestoreChecks.canReplace(backup, named, tenantId))
        .findFirst();
  }

  private static String warning(RestorePlan plan, String problem) {
    String note = RestoreChecks.fallbackNote(problem, plan.backupId());
    return plan.warning() == null ? note : note + "; " + plan.warning();
  }

  /** A cluster's backup that replaces a tenant's must be told the tenant. */
  private static @Nullable String source(PlanRestore request, BackupInfo named) {
    return request.source() == null && named.shards() > 0 ? named.tenant() : request.source();
  }

  private Future<RestorePlan> plan(Call<PlanRestore> call, BackupInfo named, BackupInfo backup) {
    PlanRestore given = call.request();
    boolean isOfCluster =
        named.shards() == 0
            && named.group() == null
            && Stream.of(given.into(), given.source(), given.target()).allMatch(Objects::isNull);
    String at =
        RestoreChecks.timestamp(
            isOfCluster ? RestoreActions.clusterTime(given.at(), named) : given.at(),
            backups.clusterTime().millis());
    PlanRestore request =
        new PlanRestore(
            backup.backupId(),
            given.into(),
            source(given, named),
            given.target(),
            at,
            given.prefix(),
            given.prefixes(),
            given.patterns());
    Optional<RequestedKeys> keys =
        RequestedKeys.ofText(
            given.prefix(), given.prefixes(), given.patterns(), backups.catalogs().current());
    RestorePlan plan =
        new RestorePlanner(backups.catalogs().current(), request, backup)
            .plan(call.caller().isStaff());
    return new RestoreDryRun(backups, client, views)
        .checked(plan, backup, call)
        .compose(checked ->
            plan.kind().equals("in_place")
                ? counted(checked, keys, backup, call.caller())
                : Future.succeededFuture(checked));
  }

  private Future<RestorePlan> counted(
      RestorePlan plan, Optional<RequestedKeys> keys, BackupInfo backup, Principal caller) {
    String group = backup.group();
    int tenantId =
        group == null
            ? backups.catalogs().tenantOf(caller, plan.target()).getTenantId()
            : Principal.SYSTEM_TENANT_ID;
    boolean isPart = plan.prefix() != null || keys.isPresent() || group != null;
    // Counts by prefix reveal the names of keys, so only callers who can restore the keys get them.
    if (!caller.has(Permission.BACKUP_RESTORE) || isSuspended(caller)) {
      return allKeys(tenantId, plan).map(all -> replacing(plan, all, isPart, null));
    }
    byte[] prefix = Objects.requireNonNullElse(plan.prefix(), "").getBytes(UTF_8);
    List<KeySelector.Span> spans =
        keys.map(requested -> KeySelector.of(requested.selected()).spans())
            .orElseGet(() -> List.of(new KeySelector.Span(ByteString.copyFrom(prefix), false)));
    boolean mayRead =
        !caller.isStaff()
            && spans.stream()
                .allMatch(span -> caller.data().read().covers(span.start(), span.end()));
    PreviewRestoreRequest.Builder request =
        PreviewRestoreRequest.newBuilder()
            .setBackupId(backup.backupId())
            .setTenantId(tenantId)
            .setGroup(Objects.requireNonNullElse(group, ""))
            .setUntilMs(RestoreChecks.moment(plan.at()))
            .setPrefix(ByteString.copyFrom(prefix));
    keys.ifPresent(some -> request.setSelected(some.selected()).setPrefix(some.commonPrefix()));
    return client
        .previewRestore(request.build())
        .recover(RestorePreview::notCompared)
        .compose(found -> {
          RestoreComparison comparison = comparison(found, mayRead);
          return found.getIncomplete().isEmpty() && found.getFailure().isEmpty()
              ? Future.succeededFuture(replacing(plan, found.getCurrentKeys(), false, comparison))
              : allKeys(tenantId, plan).map(all -> replacing(plan, all, isPart, comparison));
        });
  }

  /** The users of a suspended tenant may not read its keys. */
  private boolean isSuspended(Principal caller) {
    return !caller.isStaff()
        && backups
            .catalogs()
            .tenant(caller.tenantId())
            .map(TenantRecord::getSuspended)
            .orElse(true);
  }

  /** The rest of the plan is still of use, such as while nodes of an earlier version answer. */
  private static Future<RestoreDifferences> notCompared(Throwable failure) {
    return failure instanceof QuorateException error
        ? Future.succeededFuture(
            RestoreDifferences.newBuilder()
                .setIncomplete("the storage nodes did not compare them: " + error.detail())
                .build())
        : Future.failedFuture(failure);
  }

  private static RestoreComparison comparison(RestoreDifferences found, boolean withNames) {
    if (!found.getFailure().isEmpty()) {
      return new RestoreComparison(null, withNames ? List.of() : null, null, found.getFailure());
    }
    List<RevertedKey> keys =
        found.getKeysList().stream()
            .map(key -> new RevertedKey(key.getKey().toByteArray(), key.getEffect()))
            .toList();
    return new RestoreComparison(
        RestoreTally.changes(found.getCounts()),
        withNames ? keys : null,
        found.getIncomplete().isEmpty() ? null : found.getIncomplete(),
        null,
        MatchTally.infos(found.getSelectorsList()),
        withNames ? MatchTally.infos(found.getPrefixesList()) : List.of());
  }

  private Future<Long> allKeys(int tenantId, RestorePlan plan) {
    return tenantId == Principal.SYSTEM_TENANT_ID
        ? views
            .get()
            .map(view ->
                plan.tenants().stream()
                    .flatMap(tenant -> tenant.groups().stream())
                    .distinct()
                    .flatMap(group -> view.group(group).stream())
                    .mapToLong(GroupInfo::keys)
                    .sum())
        : client
            .usage(tenantId)
            .map(usage -> usage.getTenantsList().stream().mapToLong(TenantUsage::getKeys).sum());
  }

  private static RestorePlan replacing(
      RestorePlan plan, long keys, boolean isUpperBound, @Nullable RestoreComparison comparison) {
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
        plan.warning(),
        comparison,
        plan.obstacle(),
        plan.tenants(),
        plan.prefixes(),
        plan.patterns());
  }
}
