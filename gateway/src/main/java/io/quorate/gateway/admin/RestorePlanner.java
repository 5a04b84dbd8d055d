package io.quorate.gateway.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.client.admin.BackupInfo;
import io.quorate.client.admin.BackupRequests.PlanRestore;
import io.quorate.client.admin.GroupInfo;
import io.quorate.client.admin.RestorePlan;
import io.quorate.gateway.admin.ActionRoutes.Call;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.gateway.scan.KeyCounter;
import io.quorate.internal.v1.TenantUsage;
import io.quorate.proto.auth.Permission;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.vertx.core.Future;
import java.time.Instant;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Describes what a restore would do, with the checks of {@link RestoreActions}. It reads neither
 * the backup's files nor the archive.
 *
 * @param views supplies a recent view of the cluster
 */
record RestorePlanner(
    BackupActions backups,
    RestoreActions restores,
    CatalogClient client,
    KeyCounter keys,
    Supplier<Future<ClusterView>> views) {
  /** Restore throughput that the benchmark measured under concurrent writes. */
  private static final long KEYS_PER_SECOND = 10_000;

  /** The current keys that a restore compares with the backup. */
  private record Replaced(long keys, boolean isUpperBound) {
    static final Replaced NONE = new Replaced(0, false);
  }

  void mount(ActionRoutes routes) {
    routes.serve(
        PlanRestore.class,
        call -> backups.find(call, call.request().backup()).compose(backup -> plan(call, backup)));
  }

  private Future<RestorePlan> plan(Call<PlanRestore> call, BackupInfo backup) {
    PlanRestore request = call.request();
    if (request.at() != null
        && RestoreActions.moment(request.at()) < Instant.parse(backup.createdAt()).toEpochMilli()) {
      throw QuorateException.invalid(
          "invalid at: the backup was made later, at %s; choose an older backup"
              .formatted(backup.createdAt()));
    }
    String target =
        request.target() == null && request.into() == null ? backup.group() : request.target();
    if (target != null) {
      restores.requireTarget(target, backup);
      return replaced(call, target, backup)
          .map(replaced -> planned(request, backup, "in_place", target, target, replaced));
    }
    if (backup.shards() == 0 && request.source() == null && request.into() == null) {
      if (prefix(request) != null) {
        throw QuorateException.invalid(
            "invalid prefix: a new cluster gets all keys; name a source or a target");
      }
      return Future.succeededFuture(
          planned(request, backup, "new_cluster", null, null, Replaced.NONE));
    }
    String source = Objects.requireNonNullElse(request.source(), backup.tenant());
    int unused = RestoreActions.shardsOf(source, backup);
    if (call.caller().isStaff() && request.into() != null) {
      requireNone(request.into());
    }
    return Future.succeededFuture(
        planned(request, backup, "new_tenant", source, request.into(), Replaced.NONE));
  }

  private static RestorePlan planned(
      PlanRestore request,
      BackupInfo backup,
      String kind,
      @Nullable String source,
      @Nullable String target,
      Replaced replaced) {
    return new RestorePlan(
        backup.backupId(),
        kind,
        source,
        target,
        backup.createdAt(),
        backup.keys(),
        backup.sizeBytes(),
        replaced.keys(),
        1 + backup.keys() / KEYS_PER_SECOND,
        request.at(),
        prefix(request),
        replaced.isUpperBound());
  }

  private static @Nullable String prefix(PlanRestore request) {
    return request.prefix() == null || request.prefix().isEmpty() ? null : request.prefix();
  }

  private void requireNone(String tenant) {
    if (backups.named(tenant).findAny().isPresent()) {
      throw ErrorCode.CONFLICT.error(
          "a tenant with the name " + tenant + " exists; choose another name");
    }
  }

  private Future<Replaced> replaced(Call<PlanRestore> call, String target, BackupInfo backup) {
    String prefix = prefix(call.request());
    if (backup.group() != null) {
      return views
          .get()
          .map(
              view ->
                  new Replaced(view.group(target).map(GroupInfo::keys).orElse(0L), prefix != null));
    }
    int tenantId = backups.named(target).findAny().orElseThrow().getTenantId();
    // Counts by prefix reveal the names of keys, so only callers who can restore the keys get them.
    Future<OptionalLong> counted =
        prefix != null && Permission.BACKUP_RESTORE.grantedTo(call.caller())
            ? keys.count(tenantId, prefix.getBytes(UTF_8))
            : Future.succeededFuture(OptionalLong.empty());
    return counted.compose(
        count ->
            count.isPresent()
                ? Future.succeededFuture(new Replaced(count.getAsLong(), false))
                : allKeys(tenantId).map(all -> new Replaced(all, prefix != null)));
  }

  private Future<Long> allKeys(int tenantId) {
    return client
        .usage(tenantId)
        .map(usage -> usage.getTenantsList().stream().mapToLong(TenantUsage::getKeys).sum());
  }
}
