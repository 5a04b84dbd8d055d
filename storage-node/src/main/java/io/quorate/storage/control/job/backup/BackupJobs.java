package io.quorate.storage.control.job.backup;

import static io.quorate.storage.control.admin.transaction.AdminErrors.conflict;

import io.quorate.internal.v1.AdvanceJobRequest;
import io.quorate.internal.v1.BackupStep;
import io.quorate.internal.v1.BackupWork;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogChanged;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.RestoreCounts;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.backup.RestoreChecks;
import io.quorate.model.backup.RestoreTally;
import io.quorate.model.catalog.BackupWorkKind;
import io.quorate.model.catalog.BackupWorks;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.EtcdTenants;
import io.quorate.model.catalog.LostShards;
import io.quorate.model.catalog.Memberships;
import io.quorate.model.catalog.VersionLosses;
import io.quorate.model.job.BackupJob;
import io.quorate.model.job.Job;
import io.quorate.storage.control.admin.tenant.TenantLifecycle;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import io.quorate.storage.control.admin.transaction.TenantLimits;
import io.quorate.storage.control.job.AffectedTenants.Affected;
import io.quorate.storage.control.job.Deadline;
import io.quorate.storage.control.job.JobContext;
import io.quorate.storage.control.job.JobKind;
import io.quorate.storage.control.job.step.PauseRule;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Backups and restores, as jobs: the leader of each group copies what it holds of the tenant. A
 * tenant that is being restored is suspended, and deleted if that fails. Pure.
 */
public final class BackupJobs implements JobKind {
  /** Bounds the job's record and its audit line. */
  private static final int NAMED_EXPIRED = 20;

  @Override
  public boolean owns(JobRecord job) {
    return Job.of(job) instanceof BackupJob;
  }

  @Override
  public boolean apply(
      CatalogChange change,
      CatalogChanged.Builder answer,
      CatalogTransaction catalog,
      TenantLimits limits) {
    switch (change.getChangeCase()) {
      case CREATE_BACKUP -> answer.setJob(Backups.create(change.getCreateBackup(), catalog));
      case RESTORE_BACKUP ->
          answer.setJob(Backups.restore(change.getRestoreBackup(), catalog, limits));
      case RESTORE_IN_PLACE ->
          answer.setJob(Backups.restoreInPlace(change.getRestoreInPlace(), catalog));
      case RESTORE_CATALOG ->
          answer.setJob(CatalogRestore.apply(change.getRestoreCatalog(), catalog));
      case AUDIT_RESTORE -> answer.setJob(GroupRestores.audit(change.getAuditRestore(), catalog));
      case ADOPT_BACKUP_STORE ->
          answer.setBackupStore(BackupStores.adopt(change.getAdoptBackupStore(), catalog));
      case RECORD_ARCHIVE_GAP ->
          answer.setBackupStore(BackupStores.recordGap(change.getRecordArchiveGap(), catalog));
      case BACKUP_INVENTORY ->
          answer.setBackupStore(BackupStores.inventory(change.getBackupInventory(), catalog));
      case ACCEPT_BACKUP_KEYS ->
          answer.setBackupStore(BackupStores.acceptKeys(change.getAcceptBackupKeys(), catalog));
      default -> {
        return false;
      }
    }
    return true;
  }

  @Override
  public boolean hasWork(JobRecord job) {
    return BackupWorks.current(job).getGroupsCount() > 0;
  }

  /** The group may have committed already. */
  @Override
  public boolean mayCancel(JobRecord job, long nowMs) {
    return !job.getOverwrite().getCommitting() && JobKind.super.mayCancel(job, nowMs);
  }

  @Override
  public Optional<Deadline> deadline(JobRecord job) {
    return job.getOverwrite().getCommitting() ? Optional.empty() : JobKind.super.deadline(job);
  }

  /** A node copies one group at a time, so a step that is queued there shares its progress. */
  @Override
  public long workDone(JobRecord job, JobContext context) {
    return workOfNodes(job, context);
  }

  /** The work for all jobs at the nodes that have a step of this one. */
  static long workOfNodes(JobRecord job, JobContext context) {
    return context.observed().getNodesMap().values().stream()
        .filter(node -> node.containsJobWork(job.getJobId()))
        .flatMap(node -> node.getJobWorkMap().values().stream())
        .reduce(0L, Long::sum);
  }

  @Override
  public void saved(JobRecord job, CatalogTransaction catalog) {
    if (job.getEndedAtMs() > 0) {
      ScheduledBackups.ended(job, catalog);
      CatalogRestore.ended(job, catalog);
    }
  }

  @Override
  public Map<String, String> auditDetails(JobRecord ended) {
    Map<String, String> details = new LinkedHashMap<>();
    details.put("backup", BackupWorks.last(ended).getBackupId());
    details.put("expired", String.join(", ", ended.getBackup().getExpiredList()));
    if (ended.hasOverwrite()) {
      details.put("saved", ended.getBackup().getBackupId());
    }
    return details;
  }

  /**
   * The restore of a group or of the cluster affects each tenant whose keys it writes. One into a
   * new tenant affects its source.
   */
  @Override
  public Stream<Affected> furtherTenants(JobRecord job, CatalogTransaction catalog) {
    if (job.getOverwrite().hasScope()) {
      return GroupRestores.affected(job, catalog.placement());
    } else if (BackupWorkKind.of(job.getBackup()) != BackupWorkKind.CLUSTER_RESTORE) {
      return Backups.copiedTenant(job, catalog).stream();
    }
    return catalog.placement().view().getTenantsList().stream()
        .filter(tenant -> tenant.getShards() > 0 && tenant.getCreatedAtMs() <= job.getStartedAtMs())
        .sorted(Comparator.comparingInt(TenantRecord::getTenantId))
        .map(tenant -> new Affected(tenant, false, auditDetails(job)));
  }

  @Override
  public JobRecord followUp(JobRecord ended, CatalogTransaction catalog, TenantLimits limits) {
    return ScheduledBackups.beginTrial(ended, catalog, limits);
  }

  @Override
  public Optional<AdvanceJobRequest.Builder> nextEvent(JobRecord job, JobContext context) {
    BackupWork work = BackupWorks.current(job);
    return work.getGroupsList().stream()
        .flatMap(groupId -> context.states().lastReport(groupId).getBackupStepsList().stream())
        .filter(step -> step.getJobId() == job.getJobId() && BackupWorks.isOf(step, work))
        .findFirst()
        .map(AdvanceJobRequest.newBuilder()::setBackup);
  }

  /** Records that a group has completed its step, or has failed. */
  @Override
  public void advance(AdvanceJobRequest event, JobRecord.Builder job, CatalogTransaction catalog) {
    BackupStep step = event.getBackup();
    BackupWork.Builder work =
        BackupWorks.groups(job.getBackup()).isEmpty()
            ? job.getOverwriteBuilder()
            : job.getBackupBuilder();
    if (!work.getGroupsList().contains(step.getGroupId()) || !BackupWorks.isOf(step, work)) {
      throw conflict("the group has done its part");
    }
    if (!step.getError().isEmpty()) {
      job.setResult(step.getError()).setError(step.getGroupId() + ": " + step.getDetail());
      // The other groups must still commit, since some of them may have done so.
      List<String> committing =
          work.getCommitting()
              ? Memberships.without(work.getGroupsList(), step.getGroupId())
              : List.of();
      cancel(job, catalog);
      work.addAllGroups(committing);
      return;
    }
    if (!step.getFallbackBackupId().isEmpty()) {
      fallBack(step, job, work, catalog);
      return;
    }
    List<String> others = Memberships.without(work.getGroupsList(), step.getGroupId());
    boolean isOver = others.equals(List.of(BackupWorks.NEWER)) && !job.hasOverwrite();
    work.clearGroups().addAllGroups(isOver ? List.of() : others);
    // A restore that began before the upgrade has no plan, so only one group can pause for it.
    if (job.hasOverwrite()
        && step.getTracked()
        && EtcdTenants.isServed(work.getTenant())
        && PauseRule.pauses(work.getTenant(), true, job.getOverwrite().getOnline(), catalog)) {
      job.getOverwriteBuilder().setPauses(true);
    }
    if (step.hasPart()) {
      work.addParts(step.getPart());
    }
    work.setBytesDone(work.getBytesDone() + step.getBytes());
    if (step.hasCounts()) {
      work.setCounts(RestoreTally.sum(work.getCounts(), step.getCounts()))
          .setCountedGroups(work.getCountedGroups() + 1);
    }
    if (step.hasSize()) {
      work.setSize(step.getSize());
    }
    if (step.getVersionRulesCount() > 0) {
      catalog
          .findTenant(work.getTenant().getTenantId())
          .map(copy ->
              copy.toBuilder()
                  .clearVersionRules()
                  .addAllVersionRules(step.getVersionRulesList())
                  .build())
          .ifPresent(catalog::put);
    }
    work.putAllRevisions(step.getRevisionsMap());
    if (step.hasCut()) {
      work.setCut(step.getCut()).setByClocks(step.getByClocks());
    }
    if (!work.getRestore() && step.getGroupId().equals(CatalogKeys.GROUP)) {
      BackupStores.completed(work, job.getStartedAtMs(), step.getDeletedBackupsList(), catalog);
      work.addAllExpired(step.getExpiredList().stream().limit(NAMED_EXPIRED).toList());
      if (!step.getWarning().isEmpty()) {
        warn(step.getWarning(), job);
      }
    }
    work.setLeastPauseMs(Math.max(work.getLeastPauseMs(), step.getLeastPauseMs()));
    if (others.isEmpty()
        && !beginNextPhase(work, step)
        && (!work.getCommitting() || job.getError().isEmpty())) {
      finish(work, catalog);
    }
  }

  /** A restore that pauses its tenant plans, writes and commits. Returns false after the last. */
  private static boolean beginNextPhase(BackupWork.Builder work, BackupStep last) {
    RestoreCounts counts = work.getCounts();
    if (!work.getPauses()
        || work.getCommitting()
        || (work.getPlanning()
            && counts.getUndeleted() + counts.getOverwritten() + counts.getDeleted() == 0)) {
      return false;
    } else if (work.getPlanning()) {
      work.clearPlanning().clearCounts().clearCountedGroups().clearBytesDone();
    } else {
      work.setCommitting(true);
    }
    work.addAllGroups(
        work.getWritersCount() == 0 ? List.of(last.getGroupId()) : work.getWritersList());
    return true;
  }

  /** Changes the tenants of a phase whose groups have all done their part. */
  private static void finish(BackupWork.Builder work, CatalogTransaction catalog) {
    switch (BackupWorkKind.of(work)) {
      case TENANT_BACKUP, GROUP_BACKUP, CLUSTER_BACKUP -> {}
      case TRIAL_RESTORE -> remove(work, catalog);
      case TENANT_IN_PLACE, GROUP_IN_PLACE -> clearLostShards(work, catalog);
      case NEW_TENANT_RESTORE, CLUSTER_RESTORE ->
          restored(work, catalog)
              .filter(tenant -> !work.getSuspendedList().contains(tenant.getName()))
              .filter(tenant -> !isOfSuspended(tenant, work, catalog))
              .map(tenant -> tenant.toBuilder().clearSuspended().build())
              .forEach(catalog::put);
    }
  }

  /** A restore of all keys makes lost shards whole. A later loss would have failed the job. */
  private static void clearLostShards(BackupWork.Builder work, CatalogTransaction catalog) {
    if (!work.getPrefix().isEmpty() || work.hasSelected()) {
      return;
    }
    if (work.hasScope()) {
      GroupRestores.clearLostShards(work.getScope(), catalog);
    }
    catalog
        .findTenant(work.getTenant().getTenantId())
        .filter(LostShards::isDamaged)
        .map(damaged -> VersionLosses.withAll(damaged, catalog.nowMs()))
        .ifPresent(whole -> catalog.put(whole.toBuilder().clearLostShards().build()));
  }

  /**
   * Begins a restore again with an earlier backup. {@code meta} stays, so it verifies that one too.
   */
  private static void fallBack(
      BackupStep step, JobRecord.Builder job, BackupWork.Builder work, CatalogTransaction catalog) {
    String backupId = step.getFallbackBackupId();
    work.setBackupId(backupId);
    catalog.detail("fallback", backupId);
    warn(
        RestoreChecks.fallbackNote(step.getDetail(), backupId),
        job.setTarget("backup/" + backupId));
  }

  /** Whether the restored copy's source tenant was suspended in the meantime. */
  private static boolean isOfSuspended(
      TenantRecord copy, BackupWork.Builder work, CatalogTransaction catalog) {
    return BackupWorkKind.of(work).createsOneTenant()
        && catalog.tenants().stream()
            .filter(TenantRecord::getSuspended)
            .anyMatch(tenant -> tenant.getTenantId() == copy.getRestoredBy());
  }

  /** The tenants that a restore creates. */
  private static Stream<TenantRecord> restored(
      BackupWork.Builder work, CatalogTransaction catalog) {
    return BackupWorkKind.of(work).createsOneTenant()
        ? Stream.of(catalog.tenant(work.getTenant().getName()))
        : catalog.tenants().stream().filter(tenant -> tenant.getShards() > 0);
  }

  /**
   * Cancels all remaining steps, and deletes a partially restored tenant. After a cluster restore
   * the tenants stay suspended instead: once deleted, their ids could never be used here again.
   */
  @Override
  public void cancel(JobRecord.Builder job, CatalogTransaction catalog) {
    warnOfReplacedKeys(job);
    ManualBackups.cancelled(job.getBackup(), job.getStartedAtMs(), catalog);
    BackupWork.Builder work = job.getBackupBuilder().clearGroups();
    if (job.hasOverwrite()) {
      job.getOverwriteBuilder().clearGroups();
    }
    if (BackupWorkKind.of(work).createsOneTenant()) {
      remove(work, catalog);
    }
  }

  private static void warnOfReplacedKeys(JobRecord.Builder job) {
    if (!job.hasOverwrite()
        || job.getOverwrite().getGroupsList().contains(CatalogKeys.GROUP)
        || job.getOverwrite().getPlanning()) {
      return;
    }
    boolean isRolledBack = job.getOverwrite().getPauses() && !job.getOverwrite().getCommitting();
    String warning =
        (isRolledBack
                ? "the tenant keeps its earlier keys, unless a recovery or a full disk has dropped its group's history; backup %s has them too"
                : "some keys may be replaced already: restore again, or undo it by restoring backup %s in place")
            .formatted(job.getBackup().getBackupId());
    if (job.getError().isEmpty()) {
      warn(warning, job);
    } else {
      job.setError(job.getError() + "; " + warning);
    }
  }

  private static void warn(String warning, JobRecord.Builder job) {
    job.setWarning(job.getWarning().isEmpty() ? warning : job.getWarning() + "; " + warning);
  }

  private static void remove(BackupWork.Builder work, CatalogTransaction catalog) {
    restored(work, catalog)
        .map(tenant -> TenantLifecycle.deleted(tenant, 0, catalog))
        .forEach(catalog::put);
  }
}
