package io.quorate.storage.control.job.backup;

import io.quorate.internal.v1.BackupWork;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogChanged;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.Cut;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.catalog.BackupWorks;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.storage.background.backup.replay.PointInTime;
import io.quorate.storage.background.backup.store.BackupStore;
import io.quorate.storage.background.backup.store.InventoryWriter;
import io.quorate.storage.background.cut.Cuts;
import io.quorate.storage.cluster.catalog.CatalogFeed;
import io.quorate.storage.control.catalog.CatalogService;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Adds to a catalog change what its decision needs from outside the catalog, at the leader of
 * {@code meta}: the consistent cut of a backup, the shards in a group's backup, or the marker of a
 * backup store. It also adds a backup that an administrator accepts to the store's inventory. A
 * backup's cut is taken before its job is accepted, so an in-place restore can tell all later
 * writes from the keys that it has saved. A restore to a time is rejected here if there is no
 * archive, before it has created a tenant or made a backup. Thread-safe and non-blocking.
 *
 * @param storeThread runs the calls to the store, which block
 */
public record BackupPreparation(
    CatalogFeed feed,
    Cuts cuts,
    BackupStore store,
    Executor storeThread,
    BooleanSupplier isArchiving)
    implements CatalogService.Preparation {

  @Override
  public CompletionStage<CatalogChange> prepare(
      CatalogChange change, Function<CatalogChange, CompletionStage<CatalogChanged>> submit) {
    if (change.hasAdoptBackupStore()) {
      return CompletableFuture.supplyAsync(() -> withMarker(change), storeThread);
    }
    if (!change.getBackupInventory().getAcceptedBackupId().isEmpty()) {
      return CompletableFuture.supplyAsync(() -> accept(change), storeThread);
    }
    if (change.hasDryRun()) {
      return prepareRestore(change.getDryRun())
          .thenApply(planned -> change.toBuilder().setDryRun(planned).build());
    }
    return prepareRestore(change).thenCompose(prepared -> cutIfBackup(prepared, submit));
  }

  private CompletionStage<CatalogChange> prepareRestore(CatalogChange change) {
    return change.getRestoreInPlace().getGroup().isEmpty()
        ? checkArchive(change).thenApply(checked -> change)
        : checkArchive(change).thenApplyAsync(checked -> withScope(change), storeThread);
  }

  private CatalogChange withScope(CatalogChange change) {
    store.requireIdentity();
    CatalogChange.Builder next = change.toBuilder();
    GroupRestores.scope(store.read(change.getRestoreInPlace().getBackupId()), feed.require())
        .ifPresent(next.getRestoreInPlaceBuilder()::setScope);
    return next.build();
  }

  private CompletionStage<Void> checkArchive(CatalogChange change) {
    String backupId;
    if (change.getRestoreBackup().getUntilMs() != 0) {
      backupId = change.getRestoreBackup().getBackupId();
    } else if (change.getRestoreInPlace().getUntilMs() != 0) {
      backupId = change.getRestoreInPlace().getBackupId();
    } else {
      return CompletableFuture.allOf();
    }
    String archiving = isArchiving.getAsBoolean() ? feed.require().getCluster().getClusterId() : "";
    return CompletableFuture.runAsync(
        () -> PointInTime.requireArchive(store, backupId, archiving), storeThread);
  }

  private CompletionStage<CatalogChange> cutIfBackup(
      CatalogChange change, Function<CatalogChange, CompletionStage<CatalogChanged>> submit) {
    boolean isBackup = change.hasCreateBackup() || change.hasRestoreInPlace();
    if (!isBackup || !FormatLevel.RECOVERY.isActiveIn(feed.require())) {
      return CompletableFuture.completedStage(change);
    }
    return submit
        .apply(CatalogChange.newBuilder().setDryRun(change).build())
        .handle((planned, rejection) ->
            // A rejected change is submitted too, so that it gets its audit line. No job can
            // begin with the empty cut.
            rejection == null && planned.getJob().hasBackup()
                ? cut(planned.getJob().getBackup())
                : CompletableFuture.completedStage(Cut.getDefaultInstance()))
        .thenCompose(cut -> cut)
        .thenApply(cut -> withCut(change, cut));
  }

  private CompletionStage<Cut> cut(BackupWork work) {
    TenantRecord tenant = work.getTenant();
    return cuts.take(BackupWorks.groups(work), tenant.getShards() == 0 ? 0 : tenant.getTenantId());
  }

  private static CatalogChange withCut(CatalogChange change, Cut cut) {
    CatalogChange.Builder next = change.toBuilder();
    if (change.hasCreateBackup()) {
      next.getCreateBackupBuilder().setCut(cut);
    } else {
      next.getRestoreInPlaceBuilder().setCut(cut);
    }
    return next.build();
  }

  private CatalogChange accept(CatalogChange change) {
    CatalogView view = feed.require();
    // The first file of the inventory would otherwise close the store with only this backup.
    if (!view.getCluster().getBackupStore().getHasInventory()) {
      new InventoryWriter(store, InventoryKeeper.trust(view)).take();
    }
    new InventoryWriter(store, InventoryKeeper.trust(view))
        .accept(change.getBackupInventory().getAcceptedBackupId());
    return change;
  }

  private CatalogChange withMarker(CatalogChange change) {
    CatalogChange.Builder next = change.toBuilder();
    next.getAdoptBackupStoreBuilder().setStoreId(store.identify()).setLocation(store.location());
    return next.build();
  }
}
