package io.quorate.gateway.admin.backup;

import io.quorate.client.admin.BackupInfo;
import io.quorate.client.admin.BackupRequests.GetRestoreRange;
import io.quorate.client.admin.RestoreRange;
import io.quorate.gateway.admin.action.ActionRoutes;
import io.quorate.gateway.admin.action.ActionRoutes.Call;
import io.quorate.gateway.admin.action.NodeFanOut;
import io.quorate.gateway.upstream.NodeClient;
import io.quorate.internal.v1.NodeStatus;
import io.quorate.internal.v1.StatusRequest;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.access.Principal;
import io.quorate.model.backup.BackupTimes;
import io.quorate.model.backup.RestoreChecks;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.Memberships;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.rpc.Methods;
import io.vertx.core.Future;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the backup for a restore to a time, and shows which times are possible. One per event
 * loop.
 */
public record RestoreRanges(BackupActions backups, NodeClient nodes) {
  /**
   * The backup for a time.
   *
   * @param warning why a later one was skipped
   */
  record Choice(BackupInfo backup, @Nullable String warning) {}

  public void mount(ActionRoutes routes) {
    routes.serve(
        GetRestoreRange.class,
        call -> {
          String at = RestoreChecks.timestamp(call.request().at(), backups.clusterTime().millis());
          Future<List<BackupInfo>> all = candidates(call.caller(), call.request().tenant());
          Future<UnusableBackups> unusable = unusable();
          Future<Boolean> archive = isArchiving();
          return Future.all(all, unusable, archive)
              .map(found -> range(call, at, all.result(), unusable.result(), archive.result()));
        });
  }

  private RestoreRange range(
      Call<GetRestoreRange> call,
      @Nullable String at,
      List<BackupInfo> all,
      UnusableBackups unusable,
      boolean isArchiving) {
    String tenant = call.caller().isStaff() ? call.request().tenant() : call.caller().tenant();
    Choice choice = at == null ? null : choose(all, unusable, RestoreChecks.moment(at));
    return new RestoreRange(
        tenant != null || all.isEmpty() ? tenant : all.get(0).tenants().get(0).name(),
        isArchiving,
        isArchiving ? earliest(all.stream().filter(unusable::isUsable).toList()) : null,
        at,
        choice == null ? null : choice.backup().backupId(),
        choice == null ? null : choice.warning());
  }

  private Future<UnusableBackups> unusable() {
    return UnusableBackups.find(backups.catalogs().current(), backups.client());
  }

  /**
   * The last usable backup with a tenant's keys before a time. Without a name, it has only one
   * tenant.
   */
  Future<Choice> choose(Principal caller, @Nullable String tenant, long atMs) {
    return candidates(caller, tenant)
        .compose(all -> unusable().map(unusable -> choose(all, unusable, atMs)));
  }

  private Choice choose(List<BackupInfo> all, UnusableBackups unusable, long atMs) {
    BackupInfo last = lastBefore(all, atMs);
    String problem = unusable.problemOf(last).orElse(null);
    List<BackupInfo> usable =
        all.stream()
            .filter(unusable::isUsable)
            .filter(one -> BackupTimes.stateMs(one) <= atMs)
            .toList();
    // Without another backup, the plan and the job report the problem.
    if (problem == null || usable.isEmpty()) {
      return new Choice(last, null);
    }
    BackupInfo earlier = lastBefore(usable, atMs);
    return new Choice(earlier, RestoreChecks.fallbackNote(problem, earlier.backupId()));
  }

  /** This cluster's backups that have all keys of a tenant, oldest first. */
  private Future<List<BackupInfo>> candidates(Principal caller, @Nullable String tenant) {
    if (tenant != null && !caller.isStaff()) {
      var _ = backups.catalogs().tenantOf(caller, tenant);
    }
    // The backups of a former tenant with the same name are not the tenant's.
    Map<String, Integer> idByName =
        backups.catalogs().current().getTenantsList().stream()
            .collect(Collectors.toMap(TenantRecord::getName, TenantRecord::getTenantId));
    String clusterId = backups.catalogs().current().getCluster().getClusterId();
    return backups
        .list(caller)
        .map(all -> {
          List<BackupInfo> found =
              all.stream()
                  .filter(backup -> backup.group() == null && backup.clusterId().equals(clusterId))
                  .filter(backup ->
                      backup.tenants().stream()
                          .anyMatch(saved ->
                              (tenant == null || saved.name().equals(tenant))
                                  && saved.lostShards() == null
                                  && idByName.getOrDefault(saved.name(), saved.tenantId())
                                      == saved.tenantId()))
                  .sorted(Comparator.comparingLong(RestoreRanges::createdMs))
                  .toList();
          if (tenant == null
              && found.stream().flatMap(RestoreRanges::names).distinct().count() > 1) {
            throw QuorateException.invalid(
                "the backups have several tenants: name the one to restore (`quorate restore start --source TENANT`)");
          }
          return found;
        });
  }

  private static Stream<String> names(BackupInfo backup) {
    return backup.tenants().stream().map(BackupInfo.Tenant::name);
  }

  private static long createdMs(BackupInfo backup) {
    return Instant.parse(backup.createdAt()).toEpochMilli();
  }

  private BackupInfo lastBefore(List<BackupInfo> all, long atMs) {
    return all.stream()
        .filter(backup -> BackupTimes.stateMs(backup) <= atMs)
        .reduce((first, second) -> newer(first, second, backups.clusterTime().millis()))
        .orElseThrow(() ->
            ErrorCode.BACKUP_NOT_FOUND.error(
                all.isEmpty()
                    ? "this cluster has no backup of the tenant; `quorate backup list` lists all backups"
                    : "the tenant has no backup from before that time; its oldest is of "
                        + all.get(0).createdAt()));
  }

  /**
   * The newer of two backups that are in the order of their dates. Dates usually decide, because
   * copies of a cluster repeat revisions. If a date is in the future, the catalog's revision does.
   */
  private static BackupInfo newer(BackupInfo first, BackupInfo second, long nowMs) {
    return createdMs(second) > nowMs && catalogRevision(second) < catalogRevision(first)
        ? first
        : second;
  }

  private static long catalogRevision(BackupInfo backup) {
    return backup.history().stream()
        .filter(group -> group.groupId().equals(CatalogKeys.GROUP))
        .mapToLong(BackupInfo.History::revision)
        .findFirst()
        .orElse(0);
  }

  private @Nullable String earliest(List<BackupInfo> all) {
    long gapMs = backups.catalogs().current().getCluster().getBackupStore().getArchiveGapAtMs();
    return all.stream()
        .filter(backup -> createdMs(backup) >= gapMs)
        .map(BackupInfo::createdAt)
        .findFirst()
        .orElse(null);
  }

  /**
   * Any node of this cluster can answer, since health reports nodes that differ in this setting.
   */
  private Future<Boolean> isArchiving() {
    String clusterId = backups.catalogs().current().getCluster().getClusterId();
    Predicate<NodeStatus> isMember = status -> status.getClusterId().equals(clusterId);
    return NodeFanOut.askUntil(
            Memberships.nodeIds(backups.catalogs().current()),
            nodes,
            Methods.NODE_STATUS,
            node -> StatusRequest.getDefaultInstance(),
            replies -> replies.stream().anyMatch(isMember))
        .map(replies ->
            replies.values().stream()
                .filter(isMember)
                .findFirst()
                .orElseThrow(
                    () -> ErrorCode.UNAVAILABLE.error("no storage node replies; retry later")))
        .map(status ->
            !status.getSharedSettingsOrDefault("backup.archive_interval_ms", "0").equals("0"));
  }
}
