package io.quorate.storage.control.job.revert;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.RevertScope;
import io.quorate.model.job.RevertWorks;
import io.quorate.model.routing.TenantRoute;
import io.quorate.proto.op.VersionRules;
import io.quorate.storage.background.backup.rows.JobPause;
import io.quorate.storage.background.backup.rows.PausePlan;
import io.quorate.storage.background.backup.rows.WriteBatch;
import io.quorate.storage.background.backup.rows.WriteBatch.Destination;
import io.quorate.storage.background.backup.store.BackupStore;
import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.apply.write.KeyWriter;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.group.ShardCursor;
import io.quorate.storage.data.mvcc.MvccStore.KeyVersion;
import io.quorate.storage.data.mvcc.MvccStore.ScanBudget;
import io.quorate.storage.platform.throttle.BackgroundThrottle;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * One group's share of a large deletion, on its leader. All groups pause the tenant before any of
 * them deletes a key, and from then on the job only goes forward. So it needs no history, and works
 * on a full disk. Blocks; not thread-safe.
 */
final class GroupDeletion {
  private static final ScanBudget KEYS = new ScanBudget(1_000, 1 << 20, true, false);

  private final Group group;
  private final JobRecord job;
  private final CatalogView catalog;
  private final BooleanSupplier cancelled;
  private final JobPause pause;
  private final TenantRoute tenant;
  private final byte[] start;
  private final byte[] end;

  GroupDeletion(JobPause pause, JobRecord job, CatalogView catalog, BooleanSupplier cancelled) {
    RevertScope scope = job.getRevert().getScope();
    this.group = pause.group();
    this.job = job;
    this.catalog = catalog;
    this.cancelled = cancelled;
    this.pause = pause;
    this.tenant = GroupRevert.route(scope, catalog);
    this.start = RevertWorks.start(scope);
    this.end = RevertWorks.end(scope);
  }

  private List<Integer> shards() {
    return GroupRevert.ownShards(group, pause.tenantId(), tenant.layout(start, end));
  }

  /** Checks that the versions which the tenant's rules keep would fit. */
  void plan() {
    VersionRules rules = WriteBatch.contextsOf(job, catalog).apply(pause.tenantId()).rules();
    LongAdder kept = new LongAdder();
    if (rules.equals(VersionRules.NONE)) {
      var _ = shards();
    } else {
      forEachKey(
          new ScanBudget(1_000, 1 << 20, false, false),
          row -> kept.add(KeyWriter.keptBytes(rules, row.key(), row.version())));
    }
    PausePlan.requireSpace(group, kept.sum());
  }

  /** Pauses the tenant, and returns the number of keys that the commit will delete. */
  long begin() {
    var _ = pause.begin(catalog.getRevision(), cancelled);
    LongAdder keys = new LongAdder();
    forEachKey(KEYS, _ -> keys.increment());
    return keys.sum();
  }

  private void forEachKey(ScanBudget budget, Consumer<KeyVersion> sink) {
    try (StateView view = group.confirmedView()) {
      for (int shard : shards()) {
        ShardCursor rows =
            new ShardCursor(
                view,
                view.position().revision(),
                StoreKeys.of(pause.tenantId(), shard, start),
                StoreKeys.endOf(pause.tenantId(), shard, end),
                budget);
        for (KeyVersion row = rows.peek(); row != null; row = rows.peek()) {
          BackupStore.throwIfCancelled(cancelled);
          sink.accept(row);
          rows.advance();
        }
      }
    }
  }

  /** Deletes the keys, unless an earlier leader has, and has ended the pause. */
  void delete(BackgroundThrottle throttle) {
    group.confirmedView().close();
    if (pause.isActive()) {
      WriteBatch batch = new WriteBatch(group, throttle, cancelled, System::nanoTime);
      batch.recordAs(job, catalog);
      batch.writeWithin(List.of(pause), catalog);
      shards()
          .forEach(
              shard -> batch.deleteRange(new Destination(pause.tenantId(), shard, 0), start, end));
    }
  }
}
