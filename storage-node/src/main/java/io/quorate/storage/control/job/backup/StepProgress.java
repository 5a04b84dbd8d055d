package io.quorate.storage.control.job.backup;

import io.quorate.internal.v1.BackupSize;
import io.quorate.internal.v1.BackupWork;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.CopyProgress;
import io.quorate.model.backup.ShardScopes;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.TenantDirectory;
import io.quorate.storage.data.apply.state.Usage;
import io.quorate.storage.data.group.Group;
import java.util.concurrent.TimeUnit;

/**
 * The progress of one group's step in a backup or restore. The step counts only its keys, and this
 * class converts them to bytes by the mean size of a key. Thread-safe.
 */
final class StepProgress {
  /** The weight of a sample in the rate falls to about a third in this time. */
  private static final double RATE_WINDOW_NANOS = (double) TimeUnit.SECONDS.toNanos(5);

  private final Usage total;

  // Guarded by this.
  private long sampledKeys;
  private long sampledNanos;
  private double recentKeys;
  private double recentNanos;

  /**
   * @param total the keys that the step is expected to count, and the bytes that they stand for
   */
  StepProgress(Usage total, long nowNanos) {
    this.total = total;
    this.sampledNanos = nowNanos;
  }

  /** Estimates the size of a group's step. That of {@code meta} copies no keys of tenants. */
  static Usage sizeOf(BackupWork work, Group group, CatalogView catalog) {
    if (group.groupId().equals(CatalogKeys.GROUP)) {
      return Usage.NONE;
    } else if (work.getRestore()) {
      return shareOfBackup(work, group.groupId(), catalog);
    }
    return work.getTenant().getShards() > 0
        ? group.machine().usage(work.getTenant().getTenantId())
        : group.machine().usageByTenant().values().stream().reduce(Usage.NONE, Usage::plus);
  }

  /** A group restores about the share of a backup that it has of the restored shards. */
  static Usage shareOfBackup(BackupWork work, String groupId, CatalogView catalog) {
    long all = 0;
    long own = 0;
    for (var route : ShardScopes.narrow(catalog, work).getRoutesList()) {
      if (work.getTenant().getShards() == 0
          || route.getTenantId() == work.getTenant().getTenantId()) {
        int shards = TenantDirectory.shards(route);
        all += shards;
        own += route.getGroupId().equals(groupId) ? shards : 0;
      }
    }
    double share = own / (double) Math.max(1, all);
    BackupSize size = work.getSize();
    return new Usage(
        size.getReadByEachGroup() ? size.getKeys() : Math.round(share * size.getKeys()),
        Math.round(share * size.getBytes()));
  }

  long totalBytes() {
    return total.bytes();
  }

  /** Updates the rate. Time before the first key does not count, since the step may be queued. */
  synchronized void sample(long keys, long nowNanos) {
    if (keys == 0 || keys < sampledKeys) {
      recentKeys = 0;
      recentNanos = 0;
    } else {
      double elapsedNanos = (double) (nowNanos - sampledNanos);
      double kept = Math.exp(-elapsedNanos / RATE_WINDOW_NANOS);
      recentKeys = kept * recentKeys + (double) (keys - sampledKeys);
      recentNanos = kept * recentNanos + elapsedNanos;
    }
    sampledKeys = keys;
    sampledNanos = nowNanos;
  }

  synchronized CopyProgress.Builder report(long keys) {
    double bytesPerKey = total.bytes() / (double) Math.max(1, total.keys());
    double keysPerSecond = recentNanos == 0 ? 0 : recentKeys * 1e9 / recentNanos;
    return CopyProgress.newBuilder()
        .setKeys(keys)
        .setBytesDone(Math.min(total.bytes(), Math.round(keys * bytesPerKey)))
        .setBytesTotal(total.bytes())
        .setBytesPerSecond(Math.round(keysPerSecond * bytesPerKey));
  }
}
