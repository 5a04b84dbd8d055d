package io.quorate.storage.control.job.backup;

import io.quorate.client.admin.BackupInfo;
import io.quorate.internal.v1.BackupWork;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.internal.v1.ShardScope;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.backup.GroupBackup;
import io.quorate.model.backup.ShardScopes;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.catalog.LostShards;
import io.quorate.model.catalog.TenantDirectory;
import io.quorate.model.catalog.VersionLosses;
import io.quorate.proto.error.ErrorCode;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import io.quorate.storage.control.job.AffectedTenants;
import io.quorate.storage.control.job.AffectedTenants.Affected;
import io.quorate.storage.control.job.Jobs;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What the restore of a group's backup adds to a restore in place: its scope, and its effects on
 * each tenant. Pure.
 */
final class GroupRestores {
  private GroupRestores() {}

  /**
   * The shards to restore; empty for another kind of backup, or while some nodes would ignore them.
   */
  static Optional<ShardScope> scope(BackupInfo backup, CatalogView view) {
    if (backup.group() == null || !FormatLevel.LONG_RUNNING.isActiveIn(view)) {
      requireSameShards(backup, view);
      return Optional.empty();
    }
    return Optional.of(new GroupBackup(backup, TenantDirectory.of(view)).scope());
  }

  /**
   * Without a scope, a restore would empty the shards that have arrived, and skip those that have
   * left.
   */
  static void requireSameShards(BackupInfo backup, CatalogView view) {
    if (backup.group() != null && new GroupBackup(backup, TenantDirectory.of(view)).hasMoved()) {
      throw ErrorCode.CONFLICT.error(
          "shards have moved to or from group %s since this backup of it: upgrade all storage nodes, and restore it again"
              .formatted(backup.group()));
    }
  }

  /** The work for the groups that have the shards of a scope now. */
  static BackupWork.Builder work(
      TenantRecord system, String group, ShardScope scope, CatalogTransaction catalog) {
    List<String> groups =
        ShardScopes.routes(catalog.placement().view(), scope).stream()
            .map(ShardRangeRecord::getGroupId)
            .distinct()
            .sorted()
            .toList();
    if (groups.isEmpty() && !catalog.dataGroupIds().contains(group)) {
      throw ErrorCode.CONFLICT.error(
          "there is nothing to restore: neither group %s nor any tenant of its backup exists"
              .formatted(group));
    }
    return BackupWork.newBuilder()
        .setTenant(system)
        .setGroup(group)
        .setScope(scope)
        .addAllGroups(groups.isEmpty() ? List.of(group) : groups);
  }

  /** The restored shards of the tenants whose audit logs lack the job, by tenant id. */
  static NavigableMap<Integer, BitSet> unaudited(JobRecord job) {
    BackupWork work = job.getOverwrite();
    return ShardScopes.byTenant(work.getScope().getRangesList())
        .tailMap(work.getAuditedTenantId(), false);
  }

  /**
   * Writes the next tenants' audit lines. The job records how far it is, so no line is repeated.
   */
  static JobRecord audit(long jobId, CatalogTransaction catalog) {
    catalog.describe("job.advance", "job/" + jobId);
    JobRecord job = Jobs.requireRunning(jobId, catalog);
    JobRecord.Builder next = job.toBuilder();
    TenantDirectory tenants = catalog.placement();
    for (Map.Entry<Integer, BitSet> shards :
        unaudited(job).entrySet().stream().limit(AffectedTenants.AUDITED_AT_ONCE).toList()) {
      affected(job, shards, tenants)
          .ifPresent(tenant -> AffectedTenants.announce(job, tenant, catalog));
      next.getOverwriteBuilder().setAuditedTenantId(shards.getKey());
    }
    return Jobs.save(next, catalog);
  }

  /** The tenants whose shards a job restores, in the order of their ids. */
  static Stream<Affected> affected(JobRecord job, TenantDirectory tenants) {
    return ShardScopes.byTenant(job.getOverwrite().getScope().getRangesList()).entrySet().stream()
        .flatMap(shards -> affected(job, shards, tenants).stream());
  }

  private static Optional<Affected> affected(
      JobRecord job, Map.Entry<Integer, BitSet> shards, TenantDirectory tenants) {
    BackupWork work = job.getOverwrite();
    Map<String, String> details = new LinkedHashMap<>();
    details.put("backup", work.getBackupId());
    details.put("group", work.getGroup());
    details.put("shards", LostShards.text(shards.getValue()));
    if (work.getCounts().getConflicts() > 0) {
      // The groups count the keys of all tenants together.
      details.put(
          "warning",
          "clients changed keys of the group meanwhile; if they were this tenant's, a transaction may be undone only in part");
    }
    boolean hasBegunLine = shards.getKey() <= work.getAuditedTenantId();
    return tenants.find(shards.getKey()).map(tenant -> new Affected(tenant, hasBegunLine, details));
  }

  /** Lets the lost shards serve again that a completed restore has written. */
  static void clearLostShards(ShardScope scope, CatalogTransaction catalog) {
    for (TenantRecord damaged : catalog.tenants().stream().filter(LostShards::isDamaged).toList()) {
      TenantRecord repaired = damaged;
      for (ShardRangeRecord range : scope.getRangesList()) {
        if (range.getTenantId() == damaged.getTenantId()) {
          repaired = LostShards.with(repaired, range.getFirstShard(), range.getLastShard(), false);
          repaired = VersionLosses.withAll(repaired, catalog.nowMs());
        }
      }
      var _ = catalog.update(damaged, repaired);
    }
  }
}
