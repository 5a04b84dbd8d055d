package io.quorate.storage.control.job.backup;

import static io.quorate.storage.control.admin.transaction.AdminErrors.conflict;
import static io.quorate.storage.control.admin.transaction.AdminErrors.notFound;

import io.quorate.internal.v1.BackupSchedule;
import io.quorate.internal.v1.BackupWork;
import io.quorate.internal.v1.CreateBackupRequest;
import io.quorate.internal.v1.CreateTenantRequest;
import io.quorate.internal.v1.Cut;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.RestoreBackupRequest;
import io.quorate.internal.v1.RestoreInPlaceRequest;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.access.Principal;
import io.quorate.model.catalog.BackupWorks;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.EtcdTenants;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.catalog.LostShards;
import io.quorate.model.catalog.Memberships;
import io.quorate.model.catalog.MoveWorks;
import io.quorate.model.catalog.TenantDirectory;
import io.quorate.model.job.Claim;
import io.quorate.model.job.Use;
import io.quorate.model.kv.KeySelector;
import io.quorate.proto.error.ErrorCode;
import io.quorate.storage.background.backup.store.BackupId;
import io.quorate.storage.control.admin.access.RestoredCopies;
import io.quorate.storage.control.admin.tenant.BackupSchedules;
import io.quorate.storage.control.admin.tenant.TenantCreation;
import io.quorate.storage.control.admin.transaction.AuditLog;
import io.quorate.storage.control.admin.transaction.CatalogNumbers;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import io.quorate.storage.control.admin.transaction.FormatLevels;
import io.quorate.storage.control.admin.transaction.TenantLimits;
import io.quorate.storage.control.job.AffectedTenants;
import io.quorate.storage.control.job.AffectedTenants.Affected;
import io.quorate.storage.control.job.Jobs;
import io.quorate.storage.control.job.raise.LostHistory;
import io.quorate.storage.control.job.step.PauseRule;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Checks the requests for backups and restores, and begins their jobs. The tenant {@code system}
 * stands for the whole cluster. Pure.
 */
final class Backups {
  private Backups() {}

  static JobRecord create(CreateBackupRequest request, CatalogTransaction catalog) {
    TenantRecord tenant =
        idleTenant("backup.create", Use.BACKUP, request.getTenant(), request.getGroup(), catalog);
    requireWhole(tenant, request.getGroup(), catalog);
    BackupSchedule schedule = BackupSchedule.getDefaultInstance();
    if (request.getScheduled()) {
      schedule =
          BackupSchedules.update(
                  tenant.getName(),
                  request.getGroup(),
                  due ->
                      BackupSchedules.next(due, catalog).toBuilder()
                          .setLastAtMs(catalog.nowMs())
                          .build(),
                  catalog)
              .orElseThrow(() -> conflict("the schedule was deleted"));
      if (!request.getGroup().isEmpty()
          && !catalog.placement().shardsByGroup().containsKey(request.getGroup())) {
        // Empty backups would displace those that have the keys of the tenants that have left.
        catalog.detail("skipped", "the group has no shards");
        return JobRecord.getDefaultInstance();
      }
    }
    JobRecord.Builder job =
        Jobs.create(
            request.getScheduled() ? schedule.getPriority() : request.getPriority(), catalog);
    BackupWork.Builder work =
        backup(
                work(tenant, request.getGroup(), catalog),
                job.getJobId(),
                request.hasCut() ? Optional.of(request.getCut()) : Optional.empty(),
                catalog)
            .setKeep(schedule.getKeep());
    if (!request.getGroup().isEmpty()) {
      work.addGroups(BackupWorks.NEWER);
    }
    if (request.getIsFirst()) {
      catalog.put(tenant.toBuilder().setFirstBackupAtMs(catalog.nowMs()).build());
      work.setIsFirst(true);
    } else if (!request.getScheduled()) {
      ManualBackups.begin(request, work, catalog);
    }
    return begin(job.setBackup(work), catalog);
  }

  /**
   * A backup of lost shards would look complete, and a schedule would replace good ones by it. A
   * cluster backup continues, because it records which tenants are damaged.
   */
  private static void requireWhole(TenantRecord tenant, String group, CatalogTransaction catalog) {
    Stream<TenantRecord> copied =
        group.isEmpty()
            ? Stream.of(tenant)
            : catalog.tenants().stream()
                .filter(one -> catalog.placement().groups(one.getTenantId()).contains(group));
    Optional<String> damaged =
        copied.filter(LostShards::isDamaged).map(TenantRecord::getName).findFirst();
    if (damaged.isPresent()) {
      throw conflict(
          "tenant %s has lost shards, so the backup would be incomplete. %s"
              .formatted(damaged.get(), LostShards.remedy(damaged.get())));
    }
  }

  /**
   * Returns the job's tenant ({@code system} for a group); fails if another job excludes the use.
   */
  private static TenantRecord idleTenant(
      String action, Use use, String name, String group, CatalogTransaction catalog) {
    catalog.describe(action, group.isEmpty() ? "tenant/" + name : "group/" + group);
    TenantRecord tenant = catalog.tenant(group.isEmpty() ? name : Principal.SYSTEM_TENANT);
    AuditLog.includeTenant(tenant, catalog);
    catalog.claims().require(Claim.tenant(use, tenant));
    return tenant;
  }

  /**
   * Makes a work item that of a backup.
   *
   * @param cut the state to copy; empty until all nodes can take part in a cut
   */
  private static BackupWork.Builder backup(
      BackupWork.Builder work, long jobId, Optional<Cut> cut, CatalogTransaction catalog) {
    String clusterId = BackupStores.cluster(catalog).getClusterId();
    String name = work.getGroup().isEmpty() ? work.getTenant().getName() : work.getGroup();
    work.setBackupId(BackupId.of(name, catalog.nowMs(), clusterId, jobId, cut))
        .addGroups(CatalogKeys.GROUP);
    cut.ifPresent(work::setCut);
    if (work.hasCut() && !isCovered(work, catalog)) {
      throw ErrorCode.UNAVAILABLE.error("the catalog changed while the backup began; retry");
    }
    return work;
  }

  /**
   * Backs up the current keys of a tenant or group, then overwrites them from the given backup. No
   * tenant is suspended, and none is deleted on failure.
   */
  static JobRecord restoreInPlace(RestoreInPlaceRequest request, CatalogTransaction catalog) {
    String group = request.getGroup();
    TenantRecord tenant =
        idleTenant(
            "backup.restore_in_place", Use.RESTORE_IN_PLACE, request.getTenant(), group, catalog);
    if (group.isEmpty() && LostShards.areSome(tenant)) {
      throw conflict(
          "tenant %s has lost shards, so the newer keys of its other shards can't be saved for an undo. %s"
              .formatted(tenant.getName(), LostShards.remedy(tenant.getName())));
    }
    JobRecord.Builder job = Jobs.create(request.getPriority(), catalog);
    Optional<Cut> cut = request.hasCut() ? Optional.of(request.getCut()) : Optional.empty();
    BackupWork.Builder keys =
        request.hasScope()
            ? GroupRestores.work(tenant, group, request.getScope(), catalog)
            : work(tenant, group, catalog);
    job.setBackup(backup(keys.clone(), job.getJobId(), cut, catalog).addGroups(BackupWorks.NEWER))
        .setOverwrite(
            keys.setBackupId(request.getBackupId())
                .setRestore(true)
                .setOverwrite(true)
                .setOnline(request.getOnline())
                .addGroups(CatalogKeys.GROUP)
                .setSource(tenant.getName())
                .setUntilMs(request.getUntilMs())
                .setPrefix(request.getPrefix()));
    if ((group.isEmpty() || request.hasScope())
        && PauseRule.pauses(tenant, false, request.getOnline(), catalog)) {
      job.getOverwriteBuilder()
          .setPauses(true)
          .setPlanning(true)
          .setControllersStopped(request.getControllersStopped())
          .addAllWriters(Memberships.without(keys.getGroupsList(), CatalogKeys.GROUP));
    }
    if (request.hasSelected()) {
      FormatLevels.require(FormatLevel.FLEET, KeySelector.FEATURE, catalog);
      job.getOverwriteBuilder().setSelected(request.getSelected());
      KeySelector.auditDetails(request.getSelected()).forEach(catalog::detail);
    }
    catalog.detail("saved", job.getBackup().getBackupId());
    LostHistory.dataGoesBack(tenant.getName(), job.getJobId(), catalog);
    return begin(job, catalog);
  }

  /** Whether the cut has all groups, each after the arrival of its shards. */
  private static boolean isCovered(BackupWork.Builder work, CatalogTransaction catalog) {
    Cut cut = work.getCut();
    TenantDirectory placement = catalog.placement();
    List<ShardRangeRecord> routes =
        work.getTenant().getShards() == 0
            ? placement.view().getRoutesList()
            : placement.routes(work.getTenant().getTenantId());
    return work.getGroupsList().stream().allMatch(cut::containsGroups)
        && routes.stream()
            .filter(route -> cut.containsGroups(route.getGroupId()))
            .allMatch(route ->
                cut.getGroupsOrThrow(route.getGroupId()).getRevision()
                    >= MoveWorks.lastHandover(route).getTargetRevision());
  }

  static JobRecord restore(
      RestoreBackupRequest request, CatalogTransaction catalog, TenantLimits limits) {
    LostHistory.beforeRestore(request, catalog);
    TenantRecord tenant;
    JobRecord.Builder job =
        Jobs.create(request.getPriority(), catalog).setWarning(request.getWarning());
    if (request.hasTenant()) {
      CreateTenantRequest.Builder create = request.getTenant().toBuilder();
      if (request.getTrial()) {
        create.setName("trial-" + job.getJobId());
      } else if (request.getByOwner()) {
        // Generate the name: choosing one would let owners probe which tenants exist.
        create.setName(request.getSource() + "-r" + job.getJobId());
      }
      if (catalog
          .findTenant(request.getSource())
          .filter(source -> source.getShards() == 1 && !EtcdTenants.isServed(source))
          .isPresent()) {
        create.getSettingsBuilder().setEtcd(false);
      }
      RestoredPlacement.reserve(request.getReservedGroupsList(), create, job, catalog);
      TenantRecord.Builder made =
          TenantCreation.apply(create.build(), catalog, limits.historyMs()).toBuilder()
              .setSuspended(true);
      if (request.getByOwner()) {
        TenantRecord source = catalog.tenant(request.getSource());
        RestoredCopies.limit(source, made, catalog, limits.ownerRestores());
        if (!request.getTrial()) {
          RestoredCopies.admitOwner(source, made, catalog);
        }
      }
      tenant = made.build();
      catalog.put(tenant);
    } else {
      tenant = catalog.tenant(Principal.SYSTEM_TENANT);
      requireNew(catalog);
      var _ = RestoredPlacement.keptReservations(request.getReservedGroupsList(), job, catalog);
    }
    catalog.describe("backup.restore", "tenant/" + tenant.getName());
    if (request.getByOwner() || request.getTrial()) {
      catalog.audit().setTenant(request.getSource());
    }
    job.setKind(catalog.audit().getAction());
    BackupWork work =
        work(tenant, "", catalog)
            .setBackupId(request.getBackupId())
            .setRestore(true)
            .addGroups(CatalogKeys.GROUP)
            .setSource(request.getSource())
            .setUntilMs(request.getUntilMs())
            .setPrefix(request.getPrefix())
            .setTrial(request.getTrial())
            .setSourceTenantId(request.getSourceTenantId())
            .build();
    job.setBackup(work);
    if (request.hasTakeover() && !request.hasTenant()) {
      FormatLevels.require(FormatLevel.FLEET, "a takeover", catalog);
      catalog.detail("take_over", "true");
      job.getBackupBuilder().setTakeover(request.getTakeover());
    }
    JobRecord begun = begin(job, catalog);
    copiedTenant(begun, catalog)
        .ifPresent(source -> AffectedTenants.announce(begun, source, catalog));
    return begun;
  }

  /** The tenant whose keys staff restore into a new one, if it exists in this cluster. */
  static Optional<Affected> copiedTenant(JobRecord job, CatalogTransaction catalog) {
    BackupWork work = job.getBackup();
    return work.getSourceTenantId() == 0
        ? Optional.empty()
        : catalog
            .findTenant(work.getSourceTenantId())
            .map(source -> new Affected(source, true, Map.of("backup", work.getBackupId())));
  }

  /**
   * Fails unless the cluster has only its bootstrap tenants and no running jobs, and has never
   * purged a tenant: groups reject that id permanently, and restored tenants keep their ids.
   */
  private static void requireNew(CatalogTransaction catalog) {
    int tenants = catalog.names(CatalogKeys.TENANTS, 3).size();
    if (tenants > 2 || !catalog.claims().running().isEmpty()) {
      throw conflict(
          "this cluster has tenants or running jobs: restore the backup into a new cluster, or one of"
              + " its tenants into a new tenant");
    }
    if (CatalogNumbers.lastTenantId(catalog) > tenants) {
      throw conflict(
          "this cluster has had other tenants, whose ids can't be used again: restore the backup"
              + " into a new cluster");
    }
  }

  private static JobRecord begin(JobRecord.Builder job, CatalogTransaction catalog) {
    String backupId = BackupWorks.last(job).getBackupId();
    catalog.detail("backup", backupId);
    return Jobs.save(job.setTarget("backup/" + backupId), catalog);
  }

  /**
   * Builds the work item for a tenant's keys, or for all keys if the tenant is {@code system}.
   *
   * @param group restricts the work to this group; empty: all groups
   */
  private static BackupWork.Builder work(
      TenantRecord tenant, String group, CatalogTransaction catalog) {
    Stream<String> groups =
        tenant.getShards() == 0
            ? catalog.dataGroupIds().stream()
            : catalog.routes(tenant.getTenantId()).stream()
                .map(ShardRangeRecord::getGroupId)
                .distinct();
    List<String> wanted = groups.filter(id -> group.isEmpty() || id.equals(group)).toList();
    if (wanted.isEmpty()) {
      throw notFound("there is no such group, or it has no keys of tenants");
    }
    return BackupWork.newBuilder().setTenant(tenant).setGroup(group).addAllGroups(wanted);
  }
}
