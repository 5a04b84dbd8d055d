package io.quorate.storage.background.backup.rows;

import io.quorate.proto.error.ErrorCode;
import io.quorate.storage.data.apply.state.TenantPause;
import io.quorate.storage.data.apply.state.TenantPause.Phase;
import io.quorate.storage.data.command.Command;
import io.quorate.storage.data.command.Command.Pause.Step;
import io.quorate.storage.data.group.Group;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The steps of one job's {@link TenantPause}, at the leader of the tenant's group. Blocks. */
public record JobPause(Group group, int tenantId, long jobId) {
  private static final Logger LOG = LoggerFactory.getLogger(JobPause.class);

  /** Whether the job has begun the pause, and it has not ended. */
  public boolean isActive() {
    TenantPause pause = group.machine().ownership().pause(tenantId);
    return pause.isActive() && pause.jobId() == jobId;
  }

  /**
   * Pauses the tenant, unless the job has done so under an earlier leader.
   *
   * @param catalogRevision at which the job was running
   * @return the token for the job's writes
   * @throws io.quorate.proto.error.QuorateException UNAVAILABLE while the tenant is paused for
   *     another job or a move
   */
  long begin(long catalogRevision) {
    TenantPause pause = apply(new Command.Pause(Step.BEGIN, tenantId, jobId, catalogRevision));
    if (pause.jobId() != jobId) {
      throw ErrorCode.UNAVAILABLE.error("the tenant is paused for another job");
    } else if (pause.phase() == Phase.ROLLING_BACK || pause.phase() == Phase.ROLLED_BACK) {
      throw ErrorCode.CONFLICT.error("the group has given up the job's writes");
    }
    LOG.info("tenant paused group={} job={}", group.groupId(), jobId);
    return pause.token();
  }

  /**
   * Shows the job's writes to clients, unless that is done.
   *
   * @param step one of the two kinds of commit
   * @throws io.quorate.proto.error.QuorateException CONFLICT if a recovery has ended the pause
   */
  public void commit(Step step) {
    TenantPause pause = apply(new Command.Pause(step, tenantId, jobId));
    if (pause.jobId() != jobId || pause.phase() != Phase.COMMITTED) {
      throw ErrorCode.CONFLICT.error(
          "the group was recovered, or the tenant removed, before the keys were committed");
    }
  }

  TenantPause apply(Command.Pause step) {
    var _ = group.propose(step).toCompletableFuture().join();
    return group.machine().ownership().pause(tenantId);
  }
}
