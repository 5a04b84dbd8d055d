package io.quorate.storage.control.job.backup;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.quorate.internal.v1.BackupInventoryChange;
import io.quorate.internal.v1.BackupStoreRecord;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.JobRecord;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.storage.background.backup.store.BackupStore;
import io.quorate.storage.background.backup.store.InventoryWriter;
import io.quorate.storage.background.backup.store.StoreTrust;
import io.quorate.storage.control.catalog.CatalogService;
import io.quorate.storage.data.group.Group;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the inventory of the backup store at the leader of {@code meta}, as soon as all nodes have
 * a key and authenticate their manifests. It records that in the catalog, and then keeps the
 * inventory in the store and under the current key. {@link #tick} is for one thread and does not
 * block.
 */
public final class InventoryKeeper {
  private static final Logger LOG = LoggerFactory.getLogger(InventoryKeeper.class);
  private static final long KEEP_EVERY_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final BackupStore store;
  private final CatalogService changes;
  private final ExecutorService thread =
      Executors.newSingleThreadExecutor(new DefaultThreadFactory("backup-inventory", true));
  private volatile boolean isRunning;

  // Confined to the thread that calls tick.
  private List<Object> lastInputs = List.of();
  private List<Long> earlierJobs = List.of();
  private long dueNanos;

  // Confined to the executor's thread.
  private String lastFailure = "";

  InventoryKeeper(BackupStore store, CatalogService changes) {
    this.store = store;
    this.changes = changes;
  }

  /** What a cluster's nodes accept besides authenticated files. */
  public static StoreTrust trust(CatalogView view) {
    BackupStoreRecord adopted = view.getCluster().getBackupStore();
    boolean hasUnlisted = adopted.getHasUnlistedFiles() || !FormatLevel.FLEET.isActiveIn(view);
    return new StoreTrust(
        adopted.getHasInventory(), hasUnlisted ? view.getCluster().getClusterId() : "", false);
  }

  void tick(Group meta, CatalogView view) {
    BackupStoreRecord adopted = view.getCluster().getBackupStore();
    List<String> accepted = adopted.getKeys().getKeyIdsList();
    if (isRunning
        || !FormatLevel.FLEET.isActiveIn(view)
        || accepted.contains(BackupStore.NO_KEY)
        || !accepted.contains(store.keyIds().get(0))) {
      return;
    }
    boolean isTaken = adopted.getHasInventory() && !adopted.getHasUnlistedFiles();
    List<Long> jobs =
        view.getJobsList().stream().filter(JobRecord::hasBackup).map(JobRecord::getJobId).toList();
    List<Object> inputs = List.of(isTaken, adopted.getStoreId(), store.keyIds());
    if (!inputs.equals(lastInputs)) {
      lastInputs = inputs;
      // These may still complete unencrypted parts, which the inventory must list.
      earlierJobs = adopted.getHasUnlistedFiles() ? jobs : List.of();
      dueNanos = System.nanoTime();
    }
    if (System.nanoTime() - dueNanos >= 0 && jobs.stream().noneMatch(earlierJobs::contains)) {
      dueNanos = System.nanoTime() + (isTaken ? KEEP_EVERY_NANOS : RETRY_NANOS);
      isRunning = true;
      thread.execute(() -> run(meta, view, isTaken));
    }
  }

  private void run(Group meta, CatalogView view, boolean isTaken) {
    try {
      String storeId = view.getCluster().getBackupStore().getStoreId();
      BackupStore pinned = store.pinned();
      pinned.expect(storeId);
      InventoryWriter writer = new InventoryWriter(pinned, trust(view));
      if (isTaken) {
        writer.keep();
      } else {
        writer.take();
        var taken = BackupInventoryChange.newBuilder().setStoreId(storeId);
        var _ =
            changes
                .change(meta, CatalogChange.newBuilder().setBackupInventory(taken))
                .toCompletableFuture()
                .join();
      }
      lastFailure = "";
    } catch (RuntimeException e) {
      if (!e.toString().equals(lastFailure)) {
        LOG.warn("inventory of the backup store not written, retrying error={}", e.toString());
      }
      lastFailure = e.toString();
    } finally {
      isRunning = false;
    }
  }

  void stop() {
    thread.shutdown();
  }
}
