package io.quorate.storage.control.job.backup;

import io.quorate.internal.v1.BackupWork;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.ListCatalogResponse;
import io.quorate.internal.v1.RestoreCatalogRequest;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.UserRecord;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.TenantDirectory;
import io.quorate.model.catalog.VersionLosses;
import io.quorate.proto.error.ErrorCode;
import io.quorate.storage.background.backup.restore.RestoredCatalog;
import io.quorate.storage.control.admin.access.ApiKeys;
import io.quorate.storage.control.admin.access.Sessions;
import io.quorate.storage.control.admin.tenant.TenantCreation;
import io.quorate.storage.control.admin.tenant.TenantPurge;
import io.quorate.storage.control.admin.transaction.CatalogNumbers;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import io.quorate.storage.control.job.Jobs;
import io.quorate.storage.control.job.raise.LostHistory;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Restores tenants, users, roles and API keys of another cluster's catalog, as part of a cluster
 * restore job. Tenants keep their ids, since other records and keys refer to them; each gets as
 * many groups as it had, and they are suspended until all keys are restored. What this cluster got
 * at its bootstrap is removed if the other one had deleted it. Idempotent. Pure.
 */
final class CatalogRestore {
  private static final long GRACE_MS = TimeUnit.DAYS.toMillis(7);

  private CatalogRestore() {}

  static JobRecord apply(RestoreCatalogRequest request, CatalogTransaction catalog) {
    catalog.describe("backup.restore_catalog", "job/" + request.getJobId());
    JobRecord.Builder job = Jobs.requireRunning(request.getJobId(), catalog).toBuilder();
    if (request.hasCut()) {
      begin(request, job.getBackupBuilder(), catalog);
    }
    Map<String, Integer> shardsByGroup = new HashMap<>(catalog.placement().shardsByGroup());
    LostHistory.raiseAllGroups(request.getHighestRevision(), job, catalog);
    List<String> reserved =
        RestoredPlacement.keptReservations(request.getReservedGroupsList(), job, catalog);
    List<String> shared =
        catalog.dataGroupIds().stream().filter(id -> !reserved.contains(id)).toList();
    for (ListCatalogResponse.Row row : request.getRowsList()) {
      if (row.getName().startsWith(CatalogKeys.TENANTS)) {
        TenantRecord tenant = tenant(row, reserved, job, catalog);
        if (tenant.getShards() > 0) {
          List<String> groups =
              tenant.getAllowedGroupsCount() > 0 ? tenant.getAllowedGroupsList() : shared;
          int count =
              Math.min(
                  tenant.getShards(),
                  request.getGroupCountsOrDefault(tenant.getTenantId(), groups.size()));
          place(tenant, groups, Math.min(count, groups.size()), shardsByGroup, catalog);
        }
      } else {
        catalog.putBytes(row.getName(), row.getRecord().toByteArray());
      }
    }
    return Jobs.save(job, catalog);
  }

  /** Rows are only added, so a second attempt must write those of the same cut. */
  private static void begin(
      RestoreCatalogRequest first, BackupWork.Builder work, CatalogTransaction catalog) {
    if (work.hasCut() && !work.getCut().equals(first.getCut())) {
      throw ErrorCode.UNAVAILABLE.error("an earlier attempt has begun to restore another time");
    }
    work.setCut(first.getCut())
        .setByClocks(first.getByClocks())
        .setCatalogAtMs(first.getCatalogAtMs())
        .clearAbsentUsers()
        .addAllAbsentUsers(first.getAbsentUsersList());
    catalog
        .findTenant(first.getAbsentTenantId())
        .ifPresent(absent -> TenantPurge.discard(absent, catalog));
  }

  /**
   * Deletes the bootstrap users that the restored catalog lacks, when the restore has succeeded.
   * Their access tokens expire by themselves, so a waiting client still sees the job's result.
   */
  static void ended(JobRecord job, CatalogTransaction catalog) {
    if (!job.getResult().equals("ok")) {
      return;
    }
    for (String name : job.getBackup().getAbsentUsersList()) {
      catalog.get(name, UserRecord.parser()).ifPresent(user -> delete(user, catalog));
    }
  }

  private static void delete(UserRecord user, CatalogTransaction catalog) {
    int tenantId = user.getTenantId();
    catalog.detail("deleted_user", user.getUsername());
    catalog.delete(CatalogKeys.user(tenantId, user.getUsername()));
    catalog
        .names(CatalogKeys.sessions(tenantId, user.getUsername()), Sessions.MAX_PER_USER + 1)
        .forEach(catalog::delete);
    ApiKeys.ofUser(catalog, tenantId, user.getUsername())
        .forEach(key -> catalog.delete(ApiKeys.name(key)));
  }

  private static TenantRecord tenant(
      ListCatalogResponse.Row row,
      List<String> reserved,
      JobRecord.Builder job,
      CatalogTransaction catalog) {
    TenantRecord tenant =
        RestoredCatalog.parse(row.getName(), row.getRecord().toByteArray(), TenantRecord.parser());
    if (tenant.getShards() == 0) {
      catalog.put(row.getName(), tenant);
      return tenant;
    }
    List<String> suspended = job.getBackup().getSuspendedList();
    if (tenant.getSuspended() && !suspended.contains(tenant.getName())) {
      job.getBackupBuilder().addSuspended(tenant.getName());
    }
    TenantRecord.Builder next = tenant.toBuilder().setSuspended(true).clearAllowedGroups();
    tenant.getAllowedGroupsList().stream()
        .filter(reserved::contains)
        .forEach(next::addAllowedGroups);
    // A tenant must not be purged while it is being restored.
    if (tenant.getRemoveAtMs() > 0) {
      next.clearGraceMs().setRemoveAtMs(catalog.time().latestMs() + GRACE_MS);
    }
    if (tenant.getExpiresAtMs() > 0) {
      next.setExpiresAtMs(catalog.time().latestMs() + GRACE_MS);
    }
    TenantRecord restored = VersionLosses.withAll(next.build(), catalog.nowMs());
    catalog.put(row.getName(), restored);
    CatalogNumbers.noteTenantId(tenant.getTenantId(), catalog);
    return restored;
  }

  /** Routes a tenant to some of the groups, unless it has such routes already. */
  private static void place(
      TenantRecord tenant,
      List<String> groups,
      int count,
      Map<String, Integer> shardsByGroup,
      CatalogTransaction catalog) {
    List<ShardRangeRecord> routes =
        catalog.listWritten(CatalogKeys.routes(tenant.getTenantId()), ShardRangeRecord.parser());
    int placed = routes.stream().mapToInt(TenantDirectory::shards).sum();
    List<String> current = routes.stream().map(ShardRangeRecord::getGroupId).distinct().toList();
    if (placed != tenant.getShards() || current.size() != count || !groups.containsAll(current)) {
      // Only the bootstrap tenant has other routes.
      for (ShardRangeRecord one : routes) {
        catalog.delete(CatalogKeys.route(one.getTenantId(), one.getFirstShard()));
        shardsByGroup.merge(one.getGroupId(), -TenantDirectory.shards(one), Integer::sum);
      }
      TenantCreation.place(tenant, groups, count, shardsByGroup, catalog);
    }
  }
}
