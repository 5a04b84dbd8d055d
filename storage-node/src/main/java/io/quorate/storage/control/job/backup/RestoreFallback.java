package io.quorate.storage.control.job.backup;

import io.quorate.client.admin.BackupInfo;
import io.quorate.internal.v1.BackupWork;
import io.quorate.internal.v1.Cut;
import io.quorate.internal.v1.HistoryPoint;
import io.quorate.internal.v1.JobRecord;
import io.quorate.model.backup.RestoreChecks;
import io.quorate.model.catalog.BackupWorkKind;
import io.quorate.model.catalog.BackupWorks;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.background.backup.replay.PointInTime;
import io.quorate.storage.background.backup.store.BackupCuts;
import io.quorate.storage.background.backup.store.BackupLedger;
import io.quorate.storage.background.backup.store.BackupStore;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Finds an earlier backup that can stand in for an unusable one in a restore to a time. With more
 * of the archive, it leads to the same state. Blocks.
 *
 * @param ownHistory as {@link PointInTime} has it
 */
record RestoreFallback(
    BackupStore store, Optional<HistoryPoint> ownHistory, BooleanSupplier cancelled) {
  private static final int MAX_LISTED = 1_000;

  /**
   * The id of the newest such backup. Its files are not verified yet, and it is older, so fallbacks
   * end.
   */
  Optional<String> find(JobRecord job) {
    BackupWork work = BackupWorks.current(job);
    // Once records of the catalog are written, the restore must continue with their backup.
    if (work.getUntilMs() == 0
        || work.hasCut()
        || BackupWorkKind.of(work) == BackupWorkKind.GROUP_IN_PLACE) {
      return Optional.empty();
    }
    try {
      BackupInfo unusable = store.read(work.getBackupId());
      int tenantId = RestoreStart.tenantId(work, unusable);
      Cut wanted = cut(unusable, tenantId, work.getUntilMs());
      // Owners can't see the backups of the whole cluster.
      boolean isOwner =
          unusable.shards() > 0 && job.getActor().getTenant().equals(unusable.tenant());
      // An expelled machine can damage the chosen backup, and forge one under its retired key.
      boolean needsCurrentKey =
          BackupWorkKind.of(work) == BackupWorkKind.CLUSTER_RESTORE
              && store.isUnderCurrentKey(unusable.backupId());
      Map<String, BackupLedger.Mark> marks = store.ledger().marks("");
      return store.newest(isOwner ? unusable.tenant() : "", MAX_LISTED).stream()
          .filter(backup -> RestoreChecks.canReplace(backup, unusable, tenantId))
          .filter(backup ->
              Optional.ofNullable(marks.get(backup.backupId()))
                  .filter(mark -> mark.isLoss(store.keyIds()))
                  .isEmpty())
          .filter(backup -> !needsCurrentKey || store.isUnderCurrentKey(backup.backupId()))
          .findFirst()
          .filter(backup -> isSameState(cut(backup, tenantId, wanted.getAtMs()), wanted))
          .map(BackupInfo::backupId);
    } catch (QuorateException e) {
      if (BackupStore.isOfStore(e)) {
        throw e;
      }
      // The restore fails with the damage of its own backup, which is the first cause.
      return Optional.empty();
    }
  }

  private Cut cut(BackupInfo backup, int tenantId, long ms) {
    return new PointInTime(store, BackupCuts.narrowed(backup, tenantId), ownHistory, cancelled)
        .find(ms, tenantId, true)
        .cut();
  }

  /** From before a rollback or a cloning, the same time can lead to another history. */
  private static boolean isSameState(Cut found, Cut wanted) {
    return found.getGroupsMap().entrySet().stream()
        .allMatch(point ->
            wanted.getGroupsOrDefault(point.getKey(), point.getValue()).equals(point.getValue()));
  }
}
