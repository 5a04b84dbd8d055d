package io.quorate.storage.background.backup.takeover;

import io.quorate.client.admin.BackupInfo;
import io.quorate.internal.v1.Takeover;
import io.quorate.internal.v1.TakeoverOrder;
import io.quorate.model.backup.Takeovers;
import io.quorate.proto.error.ErrorCode;
import io.quorate.storage.background.backup.store.BackupStore;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The successor's side of a takeover. It replaces a whole {@link Takeovers#lineage}, so a second
 * rebuild also stops the first. Each rebuild writes its records before it looks for others again.
 * Of two that overlap, at least one therefore sees the other, and fails. Idempotent; blocks.
 */
public record Succession(ClusterFiles files, String clusterId) {
  private static final Logger LOG = LoggerFactory.getLogger(Succession.class);

  /** The clusters that a restore replaces directly. Anyone can make up an upload's origin. */
  public static Set<String> origins(BackupInfo backup, TakeoverOrder order) {
    Set<String> origins = new TreeSet<>();
    BackupInfo.Upload upload = backup.upload();
    if (upload == null || upload.authentic()) {
      origins.add(upload == null ? backup.clusterId() : upload.clusterId());
    }
    origins.add(order.getReplacedId());
    origins.removeIf(id -> !id.matches(Takeovers.CLUSTER_ID));
    if (origins.isEmpty()) {
      throw ErrorCode.CONFLICT.error(
          "the takeover has no cluster to stop, because the origin of backup %s is not authenticated; name the cluster with --replaces"
              .formatted(backup.backupId()));
    }
    return origins;
  }

  /**
   * Records the takeovers.
   *
   * @param atMs the same in each attempt
   * @param window waits until the replaced clusters have stopped
   */
  public void run(Set<String> origins, long atMs, Runnable window) {
    Set<String> replaced = lineage(origins);
    for (String other : replaced) {
      files.write(
          Takeover.newBuilder()
              .setClusterId(other)
              .setSuccessorId(clusterId)
              .setAtMs(atMs)
              .build());
    }
    LOG.info("takeover recorded, waiting for the replaced clusters to stop clusters={}", replaced);
    window.run();
    Set<String> rivals = lineage(origins);
    rivals.removeAll(replaced);
    if (!rivals.isEmpty()) {
      throw ErrorCode.CONFLICT.error(
          "another rebuild, cluster %s, has taken over at the same time, and nothing was restored here. Keep only one of the two, and repeat its restore if that has failed"
              .formatted(String.join(", ", rivals)));
    }
  }

  private Set<String> lineage(Set<String> origins) {
    Set<String> others = Takeovers.lineage(origins, files.successors());
    others.remove(clusterId);
    return others;
  }

  /** Waits for the {@link Takeovers#WINDOW}, unless the job is cancelled. */
  public static void awaitWindow(BooleanSupplier cancelled) {
    long endNanos = System.nanoTime() + Takeovers.WINDOW.toNanos();
    while (System.nanoTime() - endNanos < 0) {
      BackupStore.throwIfCancelled(cancelled);
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
    }
  }
}
