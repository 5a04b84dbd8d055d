package io.quorate.storage.background.backup.rows;

import io.quorate.model.kv.RevertEffect;
import io.quorate.proto.key.Shards;
import io.quorate.proto.op.Condition;
import io.quorate.storage.background.backup.rows.WriteBatch.Destination;
import io.quorate.storage.data.apply.state.LeaseRow;
import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.apply.state.TenantPause;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.command.Command.Pause.Step;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.mvcc.MvccStore;
import io.quorate.storage.data.mvcc.MvccStore.ChangeBudget;
import io.quorate.storage.data.mvcc.MvccStore.ChangePage;
import io.quorate.storage.data.mvcc.MvccStore.KeyRange;
import io.quorate.storage.data.mvcc.Version;
import io.quorate.storage.platform.throttle.BackgroundThrottle;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Returns a paused tenant's keys to their values at the start of the pause, and ends it. The writes
 * come from the held history, so another leader can start over. They keep no versions, so that no
 * value of the job stays readable. Blocks; for one thread.
 */
public final class PauseRollback {
  private static final Logger LOG = LoggerFactory.getLogger(PauseRollback.class);
  private static final ChangeBudget PAGE = new ChangeBudget(1_000, 1 << 20, 0);

  private final Group group;
  private final JobPause job;
  private final WriteBatch batch;

  /**
   * @param cancelled true makes {@link #run} throw {@link
   *     java.util.concurrent.CancellationException}
   */
  public PauseRollback(JobPause job, BackgroundThrottle throttle, BooleanSupplier cancelled) {
    this.group = job.group();
    this.job = job;
    this.batch =
        new WriteBatch(
            group, throttle, () -> cancelled.getAsBoolean() || !job.isActive(), System::nanoTime);
  }

  public void run() {
    TenantPause pause = job.apply(new Command.Pause(Step.ROLL_BACK, job.tenantId(), job.jobId()));
    if (pause.jobId() != job.jobId() || pause.phase() != TenantPause.Phase.ROLLING_BACK) {
      return;
    }
    batch.useBlocks();
    batch.rollBack(pause);
    try (StateView view = group.confirmedView()) {
      if (view.compactRevision(pause.tenantId()) <= pause.startRevision()) {
        undo(pause);
      } else {
        // Nothing can restore the tenant while it is paused.
        LOG.error(
            "a recovery or a full disk has dropped the history of a paused tenant, which may keep a part of the job's writes; restore a backup group={} tenant={} job={}",
            group.groupId(),
            pause.tenantId(),
            pause.jobId());
      }
    }
    var _ = job.apply(new Command.Pause(Step.END_ROLLBACK, job.tenantId(), job.jobId()));
    LOG.info("pause rolled back group={} job={}", group.groupId(), pause.jobId());
  }

  /** A put fails if its lease has just ended. The next pass then deletes that key instead. */
  private void undo(TenantPause pause) {
    for (Map<RevertEffect, Long> failed = null; !batch.failedConditions().equals(failed); ) {
      failed = batch.failedConditions();
      try (StateView view = group.confirmedView()) {
        undo(view, pause);
      }
    }
  }

  /** A key that has changed twice gets the same write twice, so their order does not matter. */
  private void undo(StateView view, TenantPause pause) {
    List<KeyRange> keys = List.of(StoreKeys.keysOf(pause.tenantId(), 0, Shards.MAX_SHARDS - 1));
    for (long after = pause.startRevision(); after < pause.revision(); ) {
      ChangePage page = view.changes(keys, after, PAGE);
      for (MvccStore.Change change : page.changes()) {
        batch.keyRead();
        if (change.revision() < pause.revision()) {
          undo(view, change.key(), view.get(change.key(), pause.startRevision()));
        }
      }
      after = page.upTo();
    }
    batch.flush();
  }

  private void undo(StateView view, byte[] storeKey, @Nullable Version earlier) {
    Destination shard = new Destination(job.tenantId(), StoreKeys.shardOf(storeKey), 0);
    byte[] key = StoreKeys.keyOf(storeKey);
    long nowMs = group.nowMs();
    if (earlier == null
        || earlier.hasExpired(nowMs)
        || LeaseRow.hasEnded(view, job.tenantId(), earlier.leaseId())) {
      batch.delete(shard, key, Condition.ALWAYS);
    } else {
      batch.put(shard, key, earlier, earlier.ttlMs(nowMs), Condition.ALWAYS);
    }
  }
}
