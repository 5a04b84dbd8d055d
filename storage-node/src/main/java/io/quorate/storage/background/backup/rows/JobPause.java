package io.quorate.storage.background.backup.rows;

import io.quorate.internal.v1.JobRecord;
import io.quorate.proto.error.ErrorCode;
import io.quorate.storage.background.backup.store.BackupStore;
import io.quorate.storage.data.apply.state.TenantPause;
import io.quorate.storage.data.apply.state.TenantPause.Phase;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.command.Command.Pause.Step;
import io.quorate.storage.data.group.Group;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The steps of one job's {@link TenantPause}, at the leader of one of the tenant's groups. Blocks.
 */
public record JobPause(Group group, int tenantId, long jobId) {
  private static final Logger LOG = LoggerFactory.getLogger(JobPause.class);
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
  private static final long MAX_DRAIN_MS = 10_000;

  /** Whether the job has begun the pause, and it has not ended. */
  public boolean isActive() {
    TenantPause pause = record();
    return pause.isActive() && pause.jobId() == jobId;
  }

  /** Fails with UNAVAILABLE while another job has paused the tenant. */
  public void requireFree() {
    if (record().isActive() && !isActive()) {
      throw ErrorCode.UNAVAILABLE.error("the tenant is paused for another job");
    }
  }

  /**
   * Pauses the tenant, unless the job has done so under an earlier leader.
   *
   * @param catalogRevision at which the job was running
   * @return the token for the job's writes
   * @throws io.quorate.proto.error.QuorateException UNAVAILABLE while the tenant is paused for
   *     another job or a move
   */
  public long begin(long catalogRevision, BooleanSupplier cancelled) {
    Command.Pause begin = new Command.Pause(Step.BEGIN, tenantId, jobId, catalogRevision);
    TenantPause pause = apply(begin);
    while (pause.jobId() == jobId && pause.phase() == Phase.DRAINING) {
      if (group.nowMs() - pause.stampMs() > MAX_DRAIN_MS) {
        throw ErrorCode.CONFLICT.error(
            "transactions of the tenant over several groups don't end; check its groups, and retry");
      }
      poll(cancelled);
      pause = group.machine().transactions().has(tenantId) ? pause : apply(begin);
    }
    if (pause.jobId() != jobId) {
      throw ErrorCode.UNAVAILABLE.error("the tenant is paused for another job");
    } else if (pause.phase() == Phase.ROLLING_BACK || pause.phase() == Phase.ROLLED_BACK) {
      throw ErrorCode.CONFLICT.error("the group has given up the job's writes");
    }
    LOG.info("tenant paused group={} job={}", group.groupId(), jobId);
    return pause.token();
  }

  /** Waits until the pause has lasted so long. */
  public void outlast(long ms, BooleanSupplier cancelled) {
    while (group.nowMs() - record().stampMs() < ms) {
      poll(cancelled);
    }
  }

  private static void poll(BooleanSupplier cancelled) {
    BackupStore.throwIfCancelled(cancelled);
    LockSupport.parkNanos(POLL_NANOS);
  }

  /** The tenant's last pause, which can be another job's. */
  public TenantPause record() {
    return group.machine().ownership().pause(tenantId);
  }

  /**
   * Shows the job's writes to clients, unless that is done.
   *
   * @throws io.quorate.proto.error.QuorateException CONFLICT if a recovery has ended the pause
   */
  public void commit(JobRecord job) {
    TenantPause pause = apply(commitOf(job));
    if (pause.jobId() != jobId || pause.phase() != Phase.COMMITTED) {
      throw ErrorCode.CONFLICT.error(
          "the group was recovered, or the tenant removed, before the keys were committed");
    }
  }

  /**
   * The caches of etcd's clients must reload after a restore or a revert, so their watches end. A
   * revert has no backup to undo it, so it leaves the earlier history.
   */
  public Command.Pause commitOf(JobRecord job) {
    Step step = job.getOverwrite().getPauses() ? Step.COMMIT_AND_COMPACT : Step.COMMIT;
    boolean reloads =
        group.machine().tenantRevision(tenantId).isTracked()
            && !job.getRevert().getScope().hasDeletion();
    return new Command.Pause(reloads ? step : Step.COMMIT_AND_DELIVER, tenantId, jobId);
  }

  TenantPause apply(Command.Pause step) {
    var _ = group.propose(step).toCompletableFuture().join();
    return record();
  }
}
