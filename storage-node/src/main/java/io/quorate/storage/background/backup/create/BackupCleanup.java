package io.quorate.storage.background.backup.create;

import io.quorate.internal.v1.BackupSchedule;
import io.quorate.internal.v1.BackupStep;
import io.quorate.internal.v1.BackupWork;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.ManualBackup;
import io.quorate.internal.v1.ScheduledBackup;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.backup.ScheduledSubject;
import io.quorate.model.catalog.BackupWorks;
import io.quorate.model.catalog.LostShards;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.background.backup.check.BackupCheck;
import io.quorate.storage.background.backup.store.BackupId;
import io.quorate.storage.background.backup.store.BackupLedger;
import io.quorate.storage.background.backup.store.BackupStore;
import io.quorate.storage.background.backup.store.BackupTenants;
import io.quorate.storage.platform.throttle.BackgroundThrottle;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes from the store what a completed backup makes needless: the remains of abandoned backups,
 * and the backups that a schedule or a {@link Rotation} does not retain. It deletes only what the
 * catalog records as its own, so a copy of the cluster leaves the original's later backups alone.
 * The catalog of a copy also records the original's earlier backups, which stay because they are
 * older than the copy. Blocks.
 */
record BackupCleanup(
    BackupStore store, BackupRecords records, Supplier<CatalogView> catalog, long copyBeganAtMs) {
  private static final Logger LOG = LoggerFactory.getLogger(BackupCleanup.class);

  /** Bounds the catalog transaction that forgets them; the next backup deletes more. */
  private static final int MAX_DELETED = 1_000;

  /**
   * Cleans up after a job's backup. A failure of the store is only a warning.
   *
   * @return the members of the step's result that report the clean-up
   * @throws QuorateException BACKUP_DAMAGED if the new backup fails its verification
   */
  BackupStep after(JobRecord job, BackgroundThrottle throttle, BooleanSupplier cancelled) {
    BackupStep.Builder result = BackupStep.newBuilder();
    List<String> gone = new ArrayList<>();
    try {
      // Read before the store, so that a backup that completes meanwhile does not seem to be gone.
      List<String> recorded = recorded(job.getBackup());
      Set<String> present = new HashSet<>(store.backupIds());
      present.forEach(this::deleteIfAbandoned);
      recorded.stream().filter(backupId -> !present.contains(backupId)).forEach(gone::add);
      // A damaged backup must not take the place of an intact one. It stays until it is deleted by
      // hand.
      store.ledger().marks("").values().stream()
          .filter(mark -> mark.state() == BackupLedger.State.DAMAGED)
          .forEach(mark -> present.remove(mark.subject()));
      List<String> expired = expired(job, present);
      if (!expired.isEmpty()) {
        // A rotation may leave only the new backup, so that one must pass the full test.
        String newest = job.getBackup().getBackupId();
        var _ =
            job.getBackup().getKeepOwn() > 0
                ? new BackupCheck(store, throttle, cancelled).run(newest)
                : store.verify(newest, throttle, cancelled);
        // That can take long, and meanwhile the schedule may have been changed.
        expired = expired(job, present);
      }
      for (String backupId : expired) {
        if (catalog.get().getJobsList().stream().anyMatch(one -> BackupWorks.uses(one, backupId))) {
          continue;
        }
        BackupStore.throwIfCancelled(cancelled);
        store.cleanUp(() -> {
          store.delete(backupId);
          gone.add(backupId);
          result.addExpired(backupId);
        });
        if (!gone.contains(backupId)) {
          result.setWarning(
              "the store did not let earlier backups be deleted, such as " + backupId);
        }
      }
    } catch (QuorateException e) {
      if (e.code() == ErrorCode.BACKUP_DAMAGED) {
        store.cleanUp(() -> store.delete(job.getBackup().getBackupId()));
        throw e;
      }
      LOG.warn("earlier backups not deleted job={} error={}", job.getJobId(), e.detail());
      if (job.getBackup().getKeep() > 0 || job.getBackup().getKeepOwn() > 0) {
        result.setWarning("earlier backups were not deleted: " + e.detail());
      }
    }
    return result.addAllDeletedBackups(gone.subList(0, Math.min(gone.size(), MAX_DELETED))).build();
  }

  private List<String> recorded(BackupWork work) {
    return work.hasCreator()
        ? records.manual(work).stream().map(ManualBackup::getBackupId).toList()
        : Stream.concat(records.scheduled(work).stream(), records.firstOfTenants(work).stream())
            .map(ScheduledBackup::getBackupId)
            .toList();
  }

  private void deleteIfAbandoned(String backupId) {
    BackupId.parse(backupId)
        .filter(id -> id.isOf(catalog.get().getCluster().getClusterId()))
        .filter(id -> records.isAbandoned(backupId, id.jobId()))
        .ifPresent(id -> store.cleanUp(() -> store.deleteIfIncomplete(backupId)));
  }

  /** The backups that the request, or else the current schedule, does not keep. */
  private List<String> expired(JobRecord job, Set<String> present) {
    BackupWork work = job.getBackup();
    TenantRecord tenant = work.getTenant();
    Optional<BackupSchedule> schedule =
        ScheduledSubject.all(catalog.get())
            .filter(one ->
                one.tenant().getTenantId() == tenant.getTenantId()
                    && one.group().equals(work.getGroup()))
            .map(ScheduledSubject::schedule)
            .findFirst();
    // The older backups of the cluster may have the only copy of a damaged tenant's keys.
    boolean isIncomplete =
        tenant.getShards() == 0
            && catalog.get().getTenantsList().stream().anyMatch(LostShards::isDamaged);
    if (work.getKeepOwn() > 0 && !isIncomplete) {
      List<ManualBackup> earlier =
          records.manual(work).stream()
              .filter(one -> present.contains(one.getBackupId()))
              .filter(one -> one.getCreatedAtMs() >= copyBeganAtMs)
              .toList();
      return Rotation.expired(work, earlier).stream().limit(MAX_DELETED).toList();
    } else if (work.getKeep() == 0 || schedule.isEmpty() || isIncomplete) {
      return List.of();
    }
    List<ScheduledBackup> made =
        new ArrayList<>(work.getGroup().isEmpty() ? ofEarlierVersions(tenant, present) : List.of());
    records.scheduled(work).stream()
        .filter(recorded -> present.contains(recorded.getBackupId()))
        .forEach(made::add);
    made.removeIf(backup -> backup.getBackupId().equals(work.getBackupId()));
    if (made.removeIf(backup -> backup.getCreatedAtMs() < copyBeganAtMs)) {
      LOG.info(
          "retention skips backups from before the cluster was copied or moved tenant={} before={}",
          tenant.getName(),
          Instant.ofEpochMilli(copyBeganAtMs));
    }
    // Job ids follow the catalog's history, whatever the clocks showed.
    made.sort(Comparator.comparingLong(BackupCleanup::jobId).reversed());
    // The verified backup counts as the newest, also if a clock was set back.
    made.add(0, scheduled(work.getBackupId(), job.getStartedAtMs()));
    List<ScheduledBackup> expired =
        Retention.expired(made, schedule.get(), records.meta().clock().clusterTime());
    made.removeAll(Set.copyOf(expired));
    long oldestMs = made.stream().mapToLong(ScheduledBackup::getCreatedAtMs).min().orElseThrow();
    Stream<ScheduledBackup> outlived =
        records.firstOfTenants(work).stream()
            .filter(first -> present.contains(first.getBackupId()))
            .filter(first ->
                first.getCreatedAtMs() >= copyBeganAtMs && first.getCreatedAtMs() < oldestMs);
    return Stream.concat(expired.stream(), outlived)
        .map(ScheduledBackup::getBackupId)
        .limit(MAX_DELETED)
        .toList();
  }

  /** The scheduled backups that versions without these records made, from their manifests. */
  private List<ScheduledBackup> ofEarlierVersions(TenantRecord tenant, Set<String> present) {
    String clusterId = catalog.get().getCluster().getClusterId();
    return present.stream()
        .filter(backupId ->
            BackupId.parse(backupId)
                .filter(
                    id -> !id.hasCut() && id.isOf(clusterId) && id.name().equals(tenant.getName()))
                .isPresent())
        .flatMap(backupId -> store.find(backupId).stream())
        .filter(backup -> backup.scheduled() && backup.clusterId().equals(clusterId))
        // Tenant names are reused: the backups of a former tenant with this name must stay.
        .filter(backup ->
            tenant.getShards() == 0
                || backup.tenants().isEmpty()
                || BackupTenants.hasTenant(backup, tenant))
        .map(backup ->
            scheduled(backup.backupId(), Instant.parse(backup.createdAt()).toEpochMilli()))
        .toList();
  }

  private static long jobId(ScheduledBackup backup) {
    return BackupId.jobIdOf(backup.getBackupId());
  }

  private static ScheduledBackup scheduled(String backupId, long createdAtMs) {
    return ScheduledBackup.newBuilder().setBackupId(backupId).setCreatedAtMs(createdAtMs).build();
  }
}
