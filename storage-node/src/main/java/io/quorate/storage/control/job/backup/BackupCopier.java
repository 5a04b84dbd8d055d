package io.quorate.storage.control.job.backup;

import io.quorate.internal.v1.BackupStep;
import io.quorate.internal.v1.BackupWork;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.JobPriority;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.model.backup.ShardScopes;
import io.quorate.model.catalog.BackupWorkKind;
import io.quorate.model.catalog.BackupWorks;
import io.quorate.storage.background.backup.create.BackupCompletion;
import io.quorate.storage.background.backup.create.BackupWriter;
import io.quorate.storage.background.backup.restore.BackupReader;
import io.quorate.storage.background.backup.store.BackupStore;
import io.quorate.storage.cluster.catalog.BootstrapPlan;
import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.command.Command.AssignShards;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.platform.throttle.BackgroundThrottle;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Does one group's step of a backup or restore, on the group's leader. Blocks.
 *
 * @param throttle limits backups
 * @param restores limits restores
 */
public record BackupCopier(
    String nodeId,
    BackupStore store,
    BackgroundThrottle throttle,
    BackgroundThrottle restores,
    BackupCompletion.Witness witness,
    LongSupplier copyBeganAtMs,
    RestoreStart restoreStart) {

  /** Whether a restore must wait for the archive to reach the requested time. */
  boolean awaitsArchive(Group group, JobRecord job, CatalogView view) {
    return BackupWorks.current(job).getRestore()
        && group.isMeta()
        && restoreStart.awaitsArchive(job, view);
  }

  /**
   * Runs the step, and adds its outcome to the result.
   *
   * @param priority is read again after each piece of work
   * @param copied counts the keys
   */
  void copy(
      Group group,
      JobRecord job,
      Supplier<CatalogView> catalog,
      Supplier<JobPriority> priority,
      BooleanSupplier cancelled,
      LongAdder copied,
      BackupStep.Builder result) {
    store.requireIdentity();
    BackupWork work = BackupWorks.current(job);
    CatalogView view = work.hasScope() ? ShardScopes.narrow(catalog.get(), work) : catalog.get();
    BackupWorkKind kind = BackupWorkKind.of(work);
    BackgroundThrottle paced = (kind.isBackup() ? throttle : restores).withPriority(priority);
    if (kind.isBackup()) {
      BackupWriter writer = new BackupWriter(store, nodeId, paced, cancelled, copied);
      if (group.isMeta()) {
        result.mergeFrom(
            new BackupCompletion(writer, witness, copyBeganAtMs.getAsLong())
                .complete(job, group, catalog));
      } else {
        result.setPart(writer.write(work, group, view));
        result.setTracked(
            group.machine().tenantRevision(work.getTenant().getTenantId()).isTracked());
      }
      return;
    }
    if (group.isMeta()) {
      restoreStart.run(group, job, view, paced, cancelled, result);
      return;
    }
    if (kind == BackupWorkKind.CLUSTER_RESTORE) {
      releaseBootstrapShards(group, view);
    }
    long saved = BackupWorks.savedRevision(job, group.groupId()).orElse(0);
    BackupReader reader = new BackupReader(store, group, work, paced, cancelled, copied, saved);
    reader.restore(job, view);
    result.setCounts(reader.differences().getCounts()).setLeastPauseMs(reader.leastPauseMs());
  }

  /**
   * Releases the empty shards that a group got at the bootstrap, and that a cluster restore has
   * placed elsewhere. They could otherwise never move to this group.
   */
  private static void releaseBootstrapShards(Group group, CatalogView view) {
    int tenantId = BootstrapPlan.DEFAULT_TENANT_ID;
    List<ShardRangeRecord> routes =
        view.getRoutesList().stream().filter(route -> route.getTenantId() == tenantId).toList();
    if (routes.isEmpty()) {
      return;
    }
    BitSet spare = new BitSet();
    try (StateView state = group.confirmedView()) {
      state.ownership().shards(tenantId).forEach(spare::set);
    }
    spare.andNot(
        ShardScopes.shards(
            routes.stream().filter(route -> route.getGroupId().equals(group.groupId())).toList()));
    for (ShardRangeRecord range : ShardScopes.ranges(routes.get(0), spare)) {
      var _ =
          group
              .propose(
                  new AssignShards(
                      tenantId,
                      range.getFirstShard(),
                      range.getLastShard(),
                      range.getEpoch(),
                      false))
              .toCompletableFuture()
              .join();
    }
  }
}
