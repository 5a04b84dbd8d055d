package io.quorate.gateway.admin.backup;

import io.quorate.client.admin.ArchiveLoss;
import io.quorate.client.admin.BackupInfo;
import io.quorate.client.admin.BackupRequests.GetBackupStatus;
import io.quorate.client.admin.BackupRequests.TryBackup;
import io.quorate.client.admin.BackupRequests.TryBackupStore;
import io.quorate.client.admin.BackupStatus;
import io.quorate.client.admin.JobInfo;
import io.quorate.client.admin.RestorableTimes;
import io.quorate.gateway.admin.action.ActionRoutes;
import io.quorate.gateway.admin.action.ActionRoutes.Call;
import io.quorate.gateway.catalog.CatalogClient;
import io.quorate.internal.v1.BackupTestWork;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.RestoreBackupRequest;
import io.quorate.internal.v1.SurveyBackupsRequest;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.TestBackupRequest;
import io.quorate.model.backup.BackupOwners;
import io.quorate.model.catalog.FormatLevel;
import io.vertx.core.Future;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Actions that show what can be restored, and that test backups. */
public record BackupStatusActions(BackupActions backups, CatalogClient client) {
  private static final long SURVEY_TIMEOUT_MS = 60_000;

  public void mount(ActionRoutes routes) {
    routes.serve(GetBackupStatus.class, this::status);
    routes.serve(
        TryBackup.class,
        call -> backups.find(call, call.request().backup()).compose(backup -> test(call, backup)));
    routes.serve(
        TryBackupStore.class,
        call -> {
          FormatLevel.OPERATIONS.require(backups.catalogs().current(), "testing all backups");
          return begin(call, BackupTestWork.newBuilder(), call.request().priority());
        });
  }

  private Future<BackupStatus> status(Call<GetBackupStatus> call) {
    FormatLevel.OPERATIONS.require(backups.catalogs().current(), "the status of backups");
    boolean isStaff = call.caller().isStaff();
    SurveyBackupsRequest.Builder request =
        SurveyBackupsRequest.newBuilder().setOwnBackups(!isStaff);
    String tenant = call.request().tenant();
    if (tenant != null) {
      request.setTenantId(backups.catalogs().tenantOf(call.caller(), tenant).getTenantId());
    } else if (!isStaff) {
      request.setTenantId(call.caller().tenantId());
    }
    return client
        .surveyBackups(request.build(), SURVEY_TIMEOUT_MS)
        .map(found -> isStaff ? found : forOwners(found));
  }

  /**
   * The archive's files belong to all tenants, so an owner only learns of a loss that has cost it
   * some times.
   */
  private static BackupStatus forOwners(BackupStatus found) {
    List<ArchiveLoss> losses =
        found.archiveLosses().stream()
            .filter(
                loss -> found.tenants().stream().anyMatch(times -> mayHaveLostTimes(times, loss)))
            .limit(1)
            .map(loss ->
                new ArchiveLoss(
                    "a file of the archive is lost, so some times can't be restored; make a new backup",
                    loss.foundAt()))
            .toList();
    return new BackupStatus(
        found.checkedAt(),
        found.archive(),
        found.tenants(),
        found.backups(),
        losses,
        found.complete());
  }

  private static boolean mayHaveLostTimes(RestorableTimes times, ArchiveLoss loss) {
    String newestAt = times.newestAt();
    return times.gaps() > 0
        || (newestAt != null && Instant.parse(newestAt).isBefore(Instant.parse(loss.foundAt())));
  }

  private Future<JobInfo> test(Call<TryBackup> call, BackupInfo backup) {
    CatalogView catalog = backups.catalogs().current();
    if (backup.shards() > 0 && !FormatLevel.OPERATIONS.isActiveIn(catalog)) {
      // Nodes of earlier versions test a backup by restoring it into a temporary tenant.
      RestoreBackupRequest.Builder trial =
          RestoreRequests.newTenant(backup, backup.tenant(), call.caller())
              .clearReservedGroups()
              .setPriority(BackupActions.priority(call, call.request().priority()))
              .setTrial(true);
      return backups.begin(call, CatalogChange.newBuilder().setRestoreBackup(trial));
    }
    FormatLevel.OPERATIONS.require(catalog, "testing the backup of a cluster or group");
    BackupTestWork.Builder work =
        BackupTestWork.newBuilder()
            .setBackupId(backup.backupId())
            .setTenant(backup.tenant())
            .setGroup(Objects.requireNonNullElse(backup.group(), ""))
            .setRequestedBy(call.caller().isStaff() ? 0 : call.caller().tenantId());
    backups
        .catalogs()
        .tenants()
        .find(backup.tenant())
        .map(TenantRecord::getTenantId)
        .filter(tenantId ->
            BackupOwners.isOf(
                backup, catalog.getCluster().getClusterId(), backup.tenant(), tenantId))
        .ifPresent(work::setTenantId);
    return begin(call, work, call.request().priority());
  }

  private Future<JobInfo> begin(
      Call<?> call, BackupTestWork.Builder work, @Nullable String priority) {
    TestBackupRequest.Builder test =
        TestBackupRequest.newBuilder()
            .setWork(work)
            .setPriority(BackupActions.priority(call, priority));
    return backups.begin(call, CatalogChange.newBuilder().setTestBackup(test));
  }
}
