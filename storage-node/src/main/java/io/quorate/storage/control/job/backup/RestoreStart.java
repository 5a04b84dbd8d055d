package io.quorate.storage.control.job.backup;

import com.google.protobuf.ByteString;
import io.quorate.client.admin.BackupInfo;
import io.quorate.client.admin.VersionRuleInfo;
import io.quorate.internal.v1.BackupSize;
import io.quorate.internal.v1.BackupStep;
import io.quorate.internal.v1.BackupWork;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.Cut;
import io.quorate.internal.v1.HistoryPoint;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.RestoreCatalogRequest;
import io.quorate.model.backup.BackupTimes;
import io.quorate.model.backup.RestoreChecks;
import io.quorate.model.catalog.BackupWorkKind;
import io.quorate.model.catalog.BackupWorks;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.catalog.VersionRuleRecords;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.background.backup.archive.Archiver;
import io.quorate.storage.background.backup.archive.ChangeArchive;
import io.quorate.storage.background.backup.check.ArchiveCheck;
import io.quorate.storage.background.backup.replay.PointInTime;
import io.quorate.storage.background.backup.restore.RestoredCatalog;
import io.quorate.storage.background.backup.store.BackupContents;
import io.quorate.storage.background.backup.store.BackupCuts;
import io.quorate.storage.background.backup.store.BackupStore;
import io.quorate.storage.background.backup.store.BackupTenants;
import io.quorate.storage.background.backup.takeover.ClusterFiles;
import io.quorate.storage.background.backup.takeover.LivenessCheck;
import io.quorate.storage.background.backup.takeover.Succession;
import io.quorate.storage.cluster.catalog.BootstrapPlan;
import io.quorate.storage.control.catalog.CatalogService;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.platform.throttle.BackgroundThrottle;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;

/**
 * The first step of a restore, at the leader of {@code meta}: verifies the whole backup before any
 * of it is applied, and for a cluster restore adds its tenants and users to the catalog. Blocks.
 *
 * @param recordCutSoon triggers the next periodic cut
 */
public record RestoreStart(
    BackupStore store, CatalogService catalog, Archiver archiver, Runnable recordCutSoon) {
  private static final int BATCH_ROWS = 200;

  /** A time this far in the future is waited for, since the user's clock may be ahead. */
  private static final long MAX_AHEAD_MS = 2_000;

  /**
   * Whether this cluster's archive has yet to reach a restore's time, or for the latest state the
   * start of the job. Meanwhile all groups archive without waiting for their interval.
   */
  boolean awaitsArchive(JobRecord job, CatalogView view) {
    return awaitsArchive(
        BackupWorks.current(job), job.getStartedAtMs(), view, recordCutSoon, () -> false);
  }

  private boolean awaitsArchive(
      BackupWork work,
      long startedAtMs,
      CatalogView view,
      Runnable hurry,
      BooleanSupplier cancelled) {
    long untilMs = work.getUntilMs() == PointInTime.LATEST ? startedAtMs : work.getUntilMs();
    if (untilMs == 0
        || untilMs - startedAtMs > MAX_AHEAD_MS
        || archiver.intervalMs() == 0
        || !FormatLevel.RECOVERY.isActiveIn(view)) {
      return false;
    }
    store.requireIdentity();
    BackupInfo backup = store.read(work.getBackupId());
    if (!backup.clusterId().equals(view.getCluster().getClusterId())) {
      return false;
    }
    hurry.run();
    try {
      return !pointInTime(work, backup, cancelled).isArchived(untilMs, tenantId(work, backup));
    } catch (QuorateException e) {
      if (BackupStore.isUnreadable(e)) {
        return false; // Waiting can't help, and the search for the state reports the file.
      }
      throw e;
    }
  }

  /**
   * Finds the state that a restore in place would reach, with the checks of {@link #run} except for
   * the verification of all files.
   *
   * @return the work that the groups would get; empty if a job would first wait for the archive
   */
  Optional<BackupWork> preview(
      BackupWork work, long nowMs, CatalogView view, BooleanSupplier cancelled) {
    store.requireIdentity();
    if (work.getUntilMs() != 0) {
      PointInTime.requireArchive(
          store,
          work.getBackupId(),
          archiver.intervalMs() > 0 ? view.getCluster().getClusterId() : "");
    }
    if (wouldWait(work, nowMs, view, cancelled)) {
      return Optional.empty();
    }
    BackupInfo backup = store.read(work.getBackupId());
    BackupWork.Builder scoped = work.toBuilder();
    GroupRestores.scope(backup, view).ifPresent(scoped::setScope);
    requireWhole(backup, work);
    return Optional.of(reaching(scoped.build(), target(work, backup, view, cancelled).cut()));
  }

  /** Fails if a restore to a time would find no state, even after waiting for the archive. */
  void requireState(BackupWork work, long nowMs, CatalogView view, BooleanSupplier cancelled) {
    BackupStore.throwIfCancelled(cancelled);
    if (!wouldWait(work, nowMs, view, cancelled)) {
      BackupInfo backup = store.read(work.getBackupId());
      pointInTime(work, backup, cancelled).requireState(work.getUntilMs(), tenantId(work, backup));
    }
  }

  /** Whether a job would wait for the archive. Fails if it would then meet a gap. */
  private boolean wouldWait(
      BackupWork work, long nowMs, CatalogView view, BooleanSupplier cancelled) {
    if (!awaitsArchive(work, nowMs, view, () -> {}, cancelled)) {
      return false;
    }
    BackupInfo backup = store.read(work.getBackupId());
    pointInTime(work, backup, cancelled).requireNoGap(work.getUntilMs(), tenantId(work, backup));
    return true;
  }

  private static BackupWork reaching(BackupWork work, Cut cut) {
    BackupWork.Builder found = work.toBuilder().setCut(cut);
    cut.getGroupsMap()
        .forEach((groupId, point) -> found.putRevisions(groupId, point.getRevision()));
    return found.build();
  }

  /**
   * Runs the step, and adds the state that the restore reaches to the result.
   *
   * @param cancelled checked while files are read; true makes it throw {@link
   *     java.util.concurrent.CancellationException}
   */
  void run(
      Group meta,
      JobRecord job,
      CatalogView view,
      BackgroundThrottle throttle,
      BooleanSupplier cancelled,
      BackupStep.Builder result) {
    BackupWork work = BackupWorks.current(job);
    BackupWorkKind kind = BackupWorkKind.of(work);
    BackupInfo backup;
    try {
      backup = store.verify(work.getBackupId(), throttle, cancelled);
    } catch (QuorateException e) {
      Optional<String> earlier =
          BackupStore.isUnreadable(e) && FormatLevel.OPERATIONS.isActiveIn(view)
              ? new RestoreFallback(store, archiver.ownHistory(), cancelled).find(job)
              : Optional.empty();
      result.setFallbackBackupId(earlier.orElseThrow(() -> e)).setDetail(e.detail());
      return;
    }
    if (backup.group() != null && !kind.isInPlace()) {
      // Gateways reject this too, except those of earlier versions.
      throw QuorateException.invalid("a group's backup can only be restored in place");
    }
    if (!work.hasScope()) {
      GroupRestores.requireSameShards(backup, view);
    }
    requireWhole(backup, work);
    PointInTime.Target target = checkedTarget(work, backup, view, throttle, cancelled);
    if (work.hasTakeover() && !work.hasCut()) {
      if (work.getTakeover().getIfStopped()) {
        requireStopped(Succession.origins(backup, work.getTakeover()));
      }
      // A backup that can't be restored stops nobody, and the archive grows until the old cluster
      // stops.
      new Succession(new ClusterFiles(store), view.getCluster().getClusterId())
          .run(
              Succession.origins(backup, work.getTakeover()),
              job.getStartedAtMs(),
              () -> Succession.awaitWindow(cancelled));
      target = checkedTarget(work, backup, view, throttle, cancelled);
    }
    // The size of the cluster's backup would tell a tenant's owner about the other tenants.
    if (backup.shards() > 0 || !BackupWorkKind.of(work).isOfOneTenant()) {
      result.setSize(size(work, backup));
    }
    result.setCut(target.cut()).setByClocks(!target.isConsistent());
    BackupWork found = reaching(work, target.cut());
    result.putAllRevisions(found.getRevisionsMap());
    if (kind.createsOneTenant() && FormatLevel.AUTHORS.isActiveIn(view)) {
      List<VersionRuleInfo> rules = BackupTenants.source(backup, work.getSource()).keepVersions();
      result.addAllVersionRules(VersionRuleRecords.checked(VersionRuleRecords.records(rules)));
    }
    audit(meta, job);
    if (kind != BackupWorkKind.CLUSTER_RESTORE) {
      return;
    }
    if (target.cut().hasCatalog()) {
      FormatLevel.ACCESS_CONTROL.require(view, "restoring this cluster to a time");
    }
    restoreCatalog(meta, job, new BackupContents(store, backup), target, cancelled);
  }

  /** Someone who restores a copy beside production must not stop production by accident. */
  private void requireStopped(Set<String> origins) {
    Optional<String> running;
    try {
      running =
          new LivenessCheck(store, archiver.intervalMs(), Thread::sleep).firstRunning(origins);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CancellationException("the node stops");
    }
    if (running.isPresent()) {
      throw ErrorCode.CONFLICT.error(
          "cluster %s, which made the backup, still runs, and nothing was restored; add --take-over to stop its writes, or --no-take-over to make a copy beside it"
              .formatted(running.get()));
    }
  }

  private void restoreCatalog(
      Group meta,
      JobRecord job,
      BackupContents backup,
      PointInTime.Target target,
      BooleanSupplier cancelled) {
    Cut cut = target.cut();
    RestoredCatalog records = new RestoredCatalog(backup, cut, cancelled);
    RestoreCatalogRequest.Builder batch = RestoreCatalogRequest.newBuilder();
    batch.setCut(cut).setByClocks(!target.isConsistent());
    batch.setHighestRevision(
        LongStream.concat(
                backup.backup().parts().stream().mapToLong(BackupInfo.Part::revision),
                cut.getGroupsMap().values().stream().mapToLong(HistoryPoint::getRevision))
            .max()
            .orElse(0));
    if (!records.reachesCut()) {
      batch.setCatalogAtMs(savedMs(backup.backup()));
    }
    batch.addAllAbsentUsers(records.absentUsers());
    if (!records.hasTenant(BootstrapPlan.DEFAULT_TENANT_ID)) {
      batch.setAbsentTenantId(BootstrapPlan.DEFAULT_TENANT_ID);
    }
    records.forEach((name, record) -> {
      batch.addRowsBuilder().setName(name).setRecord(ByteString.copyFrom(record));
      records
          .groupCount(name, record)
          .ifPresent(count -> batch.putGroupCounts(count.tenantId(), count.groups()));
      // An issuer can be as large as the largest value.
      if (batch.getRowsCount() >= BATCH_ROWS || name.startsWith(CatalogKeys.ISSUERS)) {
        write(meta, job, batch.addAllReservedGroups(records.reservedGroups()));
      }
    });
    write(meta, job, batch.addAllReservedGroups(records.reservedGroups()));
  }

  private long savedMs(BackupInfo backup) {
    return BackupCuts.of(backup)
        .map(Cut::getAtMs)
        .orElseGet(new BackupContents(store, backup)::earliestMs);
  }

  /** Puts a group's restore into the audit log of each tenant, before any key is replaced. */
  private void audit(Group meta, JobRecord job) {
    JobRecord current = job;
    while (!GroupRestores.unaudited(current).isEmpty()) {
      CatalogChange.Builder next = CatalogChange.newBuilder().setAuditRestore(job.getJobId());
      current = catalog.change(meta, next).toCompletableFuture().join().getJob();
    }
  }

  /** A cluster restore keeps a damaged tenant marked as such, but a tenant's restore would not. */
  private static void requireWhole(BackupInfo backup, BackupWork work) {
    if (!BackupWorkKind.of(work).isOfOneTenant()) {
      return;
    }
    Optional<String> damage =
        RestoreChecks.damageOf(BackupTenants.source(backup, work.getSource()));
    if (damage.isPresent()) {
      throw ErrorCode.CONFLICT.error(damage.get());
    }
  }

  /** What the groups will read. */
  private static BackupSize size(BackupWork work, BackupInfo backup) {
    int shards = work.getTenant().getShards();
    return BackupSize.newBuilder()
        .setKeys(backup.keys())
        .setBytes(backup.sizeBytes())
        .setReadByEachGroup(
            shards > 0 && shards != BackupTenants.source(backup, work.getSource()).shards())
        .build();
  }

  /**
   * Finds the state to restore. If a file of the archive can't be read, the archive is tested, so
   * that the ledger has the loss. A time before it can then still be restored.
   */
  private PointInTime.Target checkedTarget(
      BackupWork work,
      BackupInfo backup,
      CatalogView view,
      BackgroundThrottle throttle,
      BooleanSupplier cancelled) {
    try {
      return target(work, backup, view, cancelled);
    } catch (QuorateException unreadable) {
      if (!BackupStore.isUnreadable(unreadable) || !store.ledger().isKept()) {
        throw unreadable;
      }
      long fromMs = BackupTimes.stateMs(backup) - ChangeArchive.CLOCK_SLACK_MS;
      var _ = new ArchiveCheck(store, backup.clusterId(), throttle, cancelled).run(fromMs);
      try {
        return target(work, backup, view, cancelled);
      } catch (QuorateException gap) {
        throw gap.code() == ErrorCode.ARCHIVE_INCOMPLETE
            ? unreadable.code().error(gap.detail(), unreadable)
            : gap;
      }
    }
  }

  /** The state to restore. It names no groups if it is the backup's, so no changes are applied. */
  private PointInTime.Target target(
      BackupWork work, BackupInfo backup, CatalogView view, BooleanSupplier cancelled) {
    if (work.hasCut()) {
      // An earlier attempt has written records of this cut, and the archive may have grown since.
      return new PointInTime.Target(work.getCut(), !work.getByClocks());
    }
    if (work.getUntilMs() == 0) {
      return new PointInTime.Target(
          Cut.newBuilder().setAtMs(savedMs(backup)).build(),
          BackupCuts.of(backup).isPresent() || BackupCuts.dataParts(backup).size() == 1);
    }
    return pointInTime(work, backup, cancelled)
        .find(work.getUntilMs(), tenantId(work, backup), FormatLevel.RECOVERY.isActiveIn(view));
  }

  private PointInTime pointInTime(BackupWork work, BackupInfo backup, BooleanSupplier cancelled) {
    return new PointInTime(
        store,
        BackupCuts.narrowed(backup, tenantId(work, backup)),
        archiver.ownHistory(),
        cancelled);
  }

  /** The restored tenant's id in the backup; 0 if all tenants are restored. */
  static int tenantId(BackupWork work, BackupInfo backup) {
    return BackupWorkKind.of(work).isOfOneTenant()
        ? BackupTenants.source(backup, work.getSource()).tenantId()
        : 0;
  }

  private void write(Group meta, JobRecord job, RestoreCatalogRequest.Builder batch) {
    CatalogChange.Builder change =
        CatalogChange.newBuilder().setRestoreCatalog(batch.setJobId(job.getJobId()));
    var _ = catalog.change(meta, change).toCompletableFuture().join();
    batch.clear();
  }
}
