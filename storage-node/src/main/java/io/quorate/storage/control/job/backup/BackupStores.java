package io.quorate.storage.control.job.backup;

import io.quorate.internal.v1.AdoptBackupStoreRequest;
import io.quorate.internal.v1.BackupInventoryChange;
import io.quorate.internal.v1.BackupKeys;
import io.quorate.internal.v1.BackupStoreRecord;
import io.quorate.internal.v1.BackupWorkOrBuilder;
import io.quorate.internal.v1.ClusterRecord;
import io.quorate.internal.v1.RecordArchiveGapRequest;
import io.quorate.internal.v1.ScheduledBackup;
import io.quorate.model.backup.ScheduledSubject;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.proto.error.ErrorCode;
import io.quorate.storage.background.backup.store.BackupStore;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import io.quorate.storage.control.admin.transaction.FormatLevels;
import java.util.List;
import java.util.function.Consumer;

/** The catalog's records of the backup store, and of the backups that are in it. Pure. */
final class BackupStores {
  private BackupStores() {}

  static ClusterRecord cluster(CatalogTransaction catalog) {
    return catalog.get(CatalogKeys.CLUSTER, ClusterRecord.parser()).orElseThrow();
  }

  /** Records the marker that all nodes must find. Another store has no backups of this cluster. */
  static BackupStoreRecord adopt(AdoptBackupStoreRequest request, CatalogTransaction catalog) {
    catalog.describe("backup.adopt_store", "backup-store/" + request.getStoreId());
    catalog.detail("location", request.getLocation());
    return update(
        catalog,
        store -> {
          if (!store.getStoreId().isEmpty() && !store.getStoreId().equals(request.getStoreId())) {
            store.setArchiveGapAtMs(catalog.nowMs());
            // Another marker in the same place can be the work of anyone who can write there.
            if (!store.getLocation().equals(request.getLocation())) {
              store.clearHasInventory();
            }
          }
          store.setStoreId(request.getStoreId()).setLocation(request.getLocation());
        });
  }

  /** Records the keys under which nodes may write. */
  static BackupStoreRecord acceptKeys(BackupKeys keys, CatalogTransaction catalog) {
    catalog.describe(
        "backup.accept_keys", "backup-store/" + cluster(catalog).getBackupStore().getStoreId());
    catalog.detail("keys", String.join(",", keys.getKeyIdsList()));
    boolean isUnencrypted =
        keys.getKeyIdsList().contains(BackupStore.NO_KEY)
            && FormatLevels.isActive(FormatLevel.FLEET, catalog);
    return update(
        catalog,
        store ->
            store.setKeys(keys).setHasUnlistedFiles(store.getHasUnlistedFiles() || isUnencrypted));
  }

  /** Records that the store's inventory was taken, or audits a backup that was added to it. */
  static BackupStoreRecord inventory(BackupInventoryChange change, CatalogTransaction catalog) {
    BackupStoreRecord adopted = cluster(catalog).getBackupStore();
    if (!change.getAcceptedBackupId().isEmpty()) {
      catalog.describe("backup.accept", "backup/" + change.getAcceptedBackupId());
      return update(catalog, store -> {});
    }
    catalog.describe("backup.take_inventory", "backup-store/" + adopted.getStoreId());
    if (!adopted.getStoreId().equals(change.getStoreId())
        || adopted.getKeys().getKeyIdsList().contains(BackupStore.NO_KEY)) {
      throw ErrorCode.CONFLICT.error("the store or its keys changed during the inventory");
    }
    return update(catalog, store -> store.setHasInventory(true).clearHasUnlistedFiles());
  }

  /** Keeps a gap's time, so that the next leaders still know that a backup is needed. */
  static BackupStoreRecord recordGap(RecordArchiveGapRequest request, CatalogTransaction catalog) {
    catalog.describe(
        "backup.archive_gap", "backup-store/" + cluster(catalog).getBackupStore().getStoreId());
    return update(
        catalog,
        store -> store.setArchiveGapAtMs(Math.max(store.getArchiveGapAtMs(), request.getAtMs())));
  }

  /**
   * Records a backup whose manifest is written.
   *
   * @param deleted the recorded earlier backups that have left the store
   */
  static void completed(
      BackupWorkOrBuilder work,
      long startedAtMs,
      List<String> deleted,
      CatalogTransaction catalog) {
    catalog
        .findTenant(work.getTenant().getName(), work.getTenant().getTenantId())
        .filter(tenant -> work.getGroup().isEmpty())
        .ifPresent(
            tenant -> catalog.put(tenant.toBuilder().setLastBackupAtMs(startedAtMs).build()));
    if (work.hasCreator()) {
      ManualBackups.completed(work, startedAtMs, deleted, catalog);
      return;
    }
    String scheduled = ScheduledSubject.recordsOf(work);
    for (String backupId : deleted) {
      boolean isFirst = catalog.getBytes(ScheduledSubject.FIRST_BACKUPS + backupId).isPresent();
      catalog.delete((isFirst ? ScheduledSubject.FIRST_BACKUPS : scheduled) + backupId);
    }
    if ((work.getKeep() > 0 || work.getIsFirst()) && work.hasCut()) {
      catalog.put(
          (work.getIsFirst() ? ScheduledSubject.FIRST_BACKUPS : scheduled) + work.getBackupId(),
          ScheduledBackup.newBuilder()
              .setBackupId(work.getBackupId())
              .setCreatedAtMs(startedAtMs)
              .build());
    }
  }

  private static BackupStoreRecord update(
      CatalogTransaction catalog, Consumer<BackupStoreRecord.Builder> change) {
    ClusterRecord.Builder cluster = cluster(catalog).toBuilder();
    change.accept(cluster.getBackupStoreBuilder());
    catalog.put(CatalogKeys.CLUSTER, cluster.build());
    return cluster.getBackupStore();
  }
}
