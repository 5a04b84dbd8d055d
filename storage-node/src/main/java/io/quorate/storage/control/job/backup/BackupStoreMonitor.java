package io.quorate.storage.control.job.backup;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.quorate.internal.v1.AdoptBackupStoreRequest;
import io.quorate.internal.v1.BackupStoreRecord;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogChanged;
import io.quorate.internal.v1.CatalogView;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.background.backup.store.BackupStore;
import io.quorate.storage.cluster.catalog.CatalogFeed;
import io.quorate.storage.cluster.health.NodeStates;
import io.quorate.storage.cluster.rpc.GrpcFailure;
import io.quorate.storage.control.catalog.CatalogService;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.group.Groups;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Checks regularly that this node's backup store is the cluster's. At the leader of {@code meta},
 * it also adopts the first store, and a new one that all nodes were configured with, and runs the
 * {@link InventoryKeeper}. {@link #tick} is for one thread and does not block; the store is called
 * on a thread of its own, since a lost network file system can hang. The other methods are
 * thread-safe.
 */
public final class BackupStoreMonitor implements Executor {
  private static final long CHECK_EVERY_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final long HANGS_AFTER_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final int MAX_QUEUED = 8;

  private final BackupStore store;
  private final CatalogFeed feed;
  private final Groups groups;
  private final NodeStates states;
  private final CatalogService changes;
  private final InventoryKeeper inventory;
  private final ExecutorService thread =
      new ThreadPoolExecutor(
          1,
          1,
          0,
          TimeUnit.SECONDS,
          new ArrayBlockingQueue<>(MAX_QUEUED),
          new DefaultThreadFactory("backup-store", true),
          (task, pool) -> {
            throw ErrorCode.BACKUP_STORE_FAILED.error("the backup store does not respond");
          });

  private String checkedId = "";
  private int checkedGeneration;
  private long adoptedNanos = System.nanoTime() - CHECK_EVERY_NANOS;
  private volatile long checkedNanos = adoptedNanos;
  private volatile boolean isChecking;
  private volatile boolean isAdopting;
  private volatile @Nullable QuorateException checkFailure;
  private volatile @Nullable QuorateException adoptionFailure;

  public BackupStoreMonitor(
      BackupStore store,
      CatalogFeed feed,
      Groups groups,
      NodeStates states,
      CatalogService changes) {
    this.store = store;
    this.feed = feed;
    this.groups = groups;
    this.states = states;
    this.changes = changes;
    this.inventory = new InventoryKeeper(store, changes);
  }

  /** Runs a call to the store on its thread. */
  @Override
  public void execute(Runnable call) {
    thread.execute(call);
  }

  public void tick() {
    CatalogView view = feed.current().orElse(null);
    if (view == null || store.location().isEmpty()) {
      return;
    }
    long nowNanos = System.nanoTime();
    String storeId = view.getCluster().getBackupStore().getStoreId();
    if (!isChecking
        && (nowNanos - checkedNanos >= CHECK_EVERY_NANOS
            || !storeId.equals(checkedId)
            || store.generation() != checkedGeneration)) {
      checkedGeneration = store.generation();
      checkedId = storeId;
      checkedNanos = nowNanos;
      isChecking = true;
      try {
        thread.execute(this::check);
      } catch (QuorateException queueIsFull) {
        checkFailure = queueIsFull;
        isChecking = false;
      }
    }
    Optional<Group> meta = groups.led(CatalogKeys.GROUP);
    meta.ifPresent(led -> inventory.tick(led, view));
    if (meta.isEmpty() || !shouldAdopt(view)) {
      adoptionFailure = null;
    } else if (!isAdopting && nowNanos - adoptedNanos >= CHECK_EVERY_NANOS) {
      adoptedNanos = nowNanos;
      adopt(meta.get());
    }
  }

  /** A new store is adopted only if all nodes are configured with it, which is no accident. */
  private boolean shouldAdopt(CatalogView view) {
    BackupStoreRecord adopted = view.getCluster().getBackupStore();
    return adopted.getStoreId().isEmpty()
        || (!adopted.getLocation().equals(store.location())
            && view.getNodesList().stream()
                .allMatch(
                    node -> states.backupLocation(node.getNodeId()).equals(store.location())));
  }

  private void adopt(Group meta) {
    CompletionStage<CatalogChanged> adopted =
        changes.change(
            meta,
            CatalogChange.newBuilder()
                .setAdoptBackupStore(AdoptBackupStoreRequest.getDefaultInstance()));
    isAdopting = true;
    var _ =
        adopted.whenComplete((changed, error) -> {
          // Other failures are those of an election, after which the next leader adopts.
          adoptionFailure =
              error != null
                      && GrpcFailure.unwrap(error) instanceof QuorateException failure
                      && BackupStore.isOfStore(failure)
                  ? failure
                  : null;
          isAdopting = false;
        });
  }

  private void check() {
    try {
      store.requireIdentity();
      checkFailure = null;
    } catch (QuorateException e) {
      checkFailure = e;
    } finally {
      isChecking = false;
    }
  }

  /** Why this node can't use the store; empty if its last check succeeded. */
  public Optional<QuorateException> failure() {
    if (store.location().isEmpty()) {
      return Optional.empty();
    }
    if (isChecking && System.nanoTime() - checkedNanos > HANGS_AFTER_NANOS) {
      return Optional.of(
          ErrorCode.BACKUP_STORE_FAILED.error(store.location() + " does not respond"));
    }
    return Optional.ofNullable(checkFailure).or(() -> Optional.ofNullable(adoptionFailure));
  }

  public void stop() {
    inventory.stop();
    thread.shutdown();
  }
}
