package io.quorate.storage.control.job.backup;

import io.quorate.internal.v1.BackupSchedule;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.CreateBackupRequest;
import io.quorate.internal.v1.Finding;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.ObservedCluster;
import io.quorate.internal.v1.ScheduleBackupsRequest;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.access.Principal;
import io.quorate.model.backup.Takeovers;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.catalog.LostShards;
import io.quorate.storage.control.job.JobContext;
import io.quorate.storage.platform.config.BackupConfig;
import io.quorate.storage.platform.finding.Findings;
import java.util.Optional;

/**
 * The backups that a cluster makes without an operator, and the finding that it has none. A store
 * gives the cluster a schedule once, so a deleted one stays deleted. The schedule waits for the
 * first write: an empty cluster may be about to restore another one, and its own backup would block
 * that restore, and be the newest in the store. Pure.
 */
public record DefaultBackups(BackupConfig config, CatalogView view) {
  private static final BackupSchedule NIGHTLY =
      BackupSchedule.newBuilder()
          .setCron("0 3 * * *")
          .setTimeZone("UTC")
          .setKeep(7)
          .setKeepDays(7)
          .setTrial(true)
          .build();

  /**
   * A new tenant's backup waits so long, since it would exclude the jobs that set the tenant up.
   */
  private static final long NEW_TENANT_MS = 5 * 60_000;

  /** From the start of an attempt, which a failing store can stall for a quarter of it. */
  private static final long RETRY_MS = 60 * 60_000;

  /** The default schedule or the first backup, if it is due. */
  public Optional<CatalogChange.Builder> next(JobContext context) {
    if (!config.hasStore()
        || config.isReadOnly()
        || !FormatLevel.FLEET.isActiveIn(view)
        || !view.getCluster().getBackupStore().hasKeys()) {
      return Optional.empty();
    }
    boolean isInUse = hasData(context.observed()) && view.getJobsCount() == 0;
    if (awaitsSchedule() && (isInUse || system(view).getLastBackupAtMs() > 0)) {
      return Optional.of(
          CatalogChange.newBuilder()
              .setScheduleBackups(
                  ScheduleBackupsRequest.newBuilder()
                      .setTenant(Principal.SYSTEM_TENANT)
                      .setSchedule(NIGHTLY)
                      .setIsDefault(true)));
    }
    if (config.isRequired()
        && awaitsFirstRun()
        && isInUse
        && view.getGroupsList().stream()
            .allMatch(group -> context.states().isLed(group.getGroupId(), context.monotonicMs()))) {
      return Optional.of(
          CatalogChange.newBuilder()
              .setCreateBackup(
                  CreateBackupRequest.newBuilder()
                      .setTenant(Principal.SYSTEM_TENANT)
                      .setScheduled(true)));
    }
    return Optional.empty();
  }

  /**
   * The first backup of a new tenant, if one is due. Schedules go first, and may make it needless.
   */
  public Optional<CatalogChange.Builder> nextOfNewTenant(JobContext context) {
    if (!config.hasStore() || config.isReadOnly()) {
      return Optional.empty();
    }
    return view.getTenantsList().stream()
        .filter(tenant -> needsFirstBackup(tenant, context))
        .findFirst()
        .map(tenant ->
            CatalogChange.newBuilder()
                .setCreateBackup(
                    CreateBackupRequest.newBuilder().setTenant(tenant.getName()).setIsFirst(true)));
  }

  /**
   * A restore to a time starts from a backup that has the tenant, so the archive alone is no help.
   */
  private boolean needsFirstBackup(TenantRecord tenant, JobContext context) {
    if (tenant.getLastBackupAtMs() > 0 || tenant.getShards() == 0 || view.getJobsCount() > 0) {
      return false;
    }
    TenantRecord system = system(view);
    return FormatLevel.SAFE_DEFAULTS.isActiveIn(view)
        && system.hasBackupSchedule()
        && system.getLastBackupAtMs() > 0
        && system.getLastBackupAtMs() < tenant.getCreatedAtMs()
        && !tenant.getSuspended()
        && tenant.getRemoveAtMs() == 0
        && tenant.getRestoredBy() == 0
        && !LostShards.isDamaged(tenant)
        && context.nowMs()
            >= Math.max(
                tenant.getCreatedAtMs() + NEW_TENANT_MS, tenant.getFirstBackupAtMs() + RETRY_MS)
        && view.getRoutesList().stream()
            .filter(route -> route.getTenantId() == tenant.getTenantId())
            .allMatch(route -> context.states().isLed(route.getGroupId(), context.monotonicMs()));
  }

  /**
   * Reports a cluster that could not be rebuilt, unless its backup is about to be made.
   *
   * @param isLost whether the store is known to have no usable backup of the cluster
   */
  Optional<Finding> finding(boolean isLost, boolean isStoreFailing) {
    if (!config.isRequired() || config.isReadOnly() || Takeovers.active(view).isPresent()) {
      return Optional.empty();
    }
    boolean hasBackup = system(view).getLastBackupAtMs() > 0 && !isLost;
    if (config.hasStore() && (hasBackup || (!isStoreFailing && isComing()))) {
      return Optional.empty();
    }
    return Optional.of(
        Findings.warning(
            "backup_missing",
            "The cluster has no %s, so it can't be rebuilt if its disks are lost."
                .formatted(config.hasStore() ? "usable backup" : "backup store"),
            config.hasStore()
                ? "Make a backup: quorate backup create --cluster"
                : "Set backup.s3.bucket or backup.directory on all nodes. If the data is disposable, set backup.required to false."));
  }

  private boolean isComing() {
    return view.getJobsList().stream().anyMatch(DefaultBackups::copiesCluster)
        || awaitsSchedule()
        || (awaitsFirstRun() && view.getJobsCount() == 0);
  }

  private static boolean copiesCluster(JobRecord job) {
    return job.getBackup().getTenant().getTenantId() == Principal.SYSTEM_TENANT_ID
        && job.getBackup().getGroup().isEmpty();
  }

  private boolean awaitsSchedule() {
    return config.hasDefaultSchedule() && !system(view).getBackupScheduleDecided();
  }

  private boolean awaitsFirstRun() {
    TenantRecord system = system(view);
    return system.hasBackupSchedule()
        && system.getBackupSchedule().getLastAtMs() == 0
        && system.getLastBackupAtMs() == 0;
  }

  /** A new cluster has the tenants {@code system} and {@code default}. */
  private boolean hasData(ObservedCluster observed) {
    return view.getTenantsCount() > 2
        || observed.getGroupsMap().entrySet().stream()
            .filter(group -> !group.getKey().equals(CatalogKeys.GROUP))
            .anyMatch(group -> group.getValue().getKeys() > 0);
  }

  static TenantRecord system(CatalogView view) {
    return view.getTenantsList().stream()
        .filter(tenant -> tenant.getTenantId() == Principal.SYSTEM_TENANT_ID)
        .findFirst()
        .orElse(TenantRecord.getDefaultInstance());
  }
}
