package io.quorate.storage.control.job.move;

import io.quorate.internal.v1.AdvanceJobRequest;
import io.quorate.internal.v1.CatalogChange;
import io.quorate.internal.v1.CatalogChanged;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.MoveWork;
import io.quorate.internal.v1.ShardMove;
import io.quorate.model.catalog.MoveCodec;
import io.quorate.model.catalog.MoveOutcome;
import io.quorate.model.job.Job;
import io.quorate.model.job.MoveJob;
import io.quorate.proto.error.ErrorCode;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import io.quorate.storage.control.admin.transaction.TenantLimits;
import io.quorate.storage.control.job.Deadline;
import io.quorate.storage.control.job.JobContext;
import io.quorate.storage.control.job.JobKind;
import io.quorate.storage.control.job.Jobs;
import java.util.Optional;

/**
 * The kind of job that moves shards: those of one tenant, or all of a group that is removed. Pure.
 */
public final class MoveJobs implements JobKind {
  @Override
  public boolean owns(JobRecord job) {
    return Job.of(job) instanceof MoveJob;
  }

  @Override
  public boolean apply(
      CatalogChange change,
      CatalogChanged.Builder answer,
      CatalogTransaction catalog,
      TenantLimits limits) {
    switch (change.getChangeCase()) {
      case MOVE_TENANT -> answer.setJob(TenantMoves.begin(change.getMoveTenant(), catalog));
      case REMOVE_GROUP -> answer.setJob(GroupRemoval.begin(change.getRemoveGroup(), catalog));
      case CLAIM_SHARDS -> Rerouting.claim(change.getClaimShards(), catalog);
      case FORGET_GROUP -> GroupRemoval.forget(change.getForgetGroup(), catalog);
      default -> {
        return false;
      }
    }
    return true;
  }

  /** The driver of a move submits its events itself, so only a removal's last one is left. */
  @Override
  public Optional<AdvanceJobRequest.Builder> nextEvent(JobRecord job, JobContext context) {
    return GroupRemoval.lastEvent(job.getMove(), context)
        .map(AdvanceJobRequest.newBuilder()::setMove);
  }

  @Override
  public void advance(AdvanceJobRequest event, JobRecord.Builder job, CatalogTransaction catalog) {
    TenantMoves.advance(event.getMove(), job, catalog);
  }

  @Override
  public boolean hasWork(JobRecord job) {
    return job.getMove().hasCurrent() || job.getMove().getEmptiedAtMs() != 0;
  }

  /**
   * Aborts the move of a cancelled job, unless it is committed. The job ends after the clean-up.
   */
  @Override
  public void cancel(JobRecord.Builder job, CatalogTransaction catalog) {
    job.getMoveBuilder().clearEmptiedAtMs();
    if (job.getMove().hasCurrent() && !job.getMove().hasDecision()) {
      job.getMoveBuilder().setDecision(MoveCodec.encode(MoveOutcome.ABORTED));
    }
  }

  /** A cancellation comes too late when only the clean-up of the last move is left. */
  @Override
  public boolean mayCancel(JobRecord job, long nowMs) {
    return !isCleaningUp(job);
  }

  private static boolean isCleaningUp(JobRecord job) {
    MoveWork work = job.getMove();
    return !job.getResult().isEmpty()
        || (work.getRemovedGroup().isEmpty() && work.getMovedShards() == work.getTotalShards());
  }

  /** {@code MoveDriver} has shorter deadlines for each attempt to copy. */
  @Override
  public Optional<Deadline> deadline(JobRecord job) {
    if (job.getMove().getEmptiedAtMs() != 0) {
      return Optional.of(GroupRemoval.deadline(job.getMove()));
    }
    return isCleaningUp(job) || job.getMove().hasDecision()
        ? Optional.empty()
        : Optional.of(Deadline.WITHOUT_PROGRESS);
  }

  /**
   * Keeps the autopilot away from a tenant that an operator has moved, or whose move has failed.
   * The records of ended jobs would not do: a busy cluster deletes them within minutes.
   */
  @Override
  public void saved(JobRecord job, CatalogTransaction catalog) {
    MoveWork work = job.getMove();
    boolean isByOperator = job.getAutopilotReason().isEmpty();
    if (work.hasCurrent() && (!job.getResult().isEmpty() || (isByOperator && work.hasDecision()))) {
      catalog
          .findTenant(work.getCurrent().getTenantId())
          .ifPresent(
              tenant -> catalog.put(tenant.toBuilder().setHeldAtMs(catalog.nowMs()).build()));
    }
  }

  /**
   * Ends the jobs that wait for a group which no longer exists. The repair finishes their moves.
   */
  static void groupIsGone(String groupId, CatalogTransaction catalog) {
    for (JobRecord running : catalog.writtenJobs()) {
      MoveWork work = running.getMove();
      JobRecord.Builder job = running.toBuilder();
      ShardMove move = work.getCurrent();
      if (work.getRemovedGroup().equals(groupId)) {
        end(job, catalog);
      } else if (move.getSource().equals(groupId) || move.getTarget().equals(groupId)) {
        job.setResult(ErrorCode.CONFLICT.code()).setError("group " + groupId + " was removed");
        end(job, catalog);
      }
    }
  }

  private static void end(JobRecord.Builder job, CatalogTransaction catalog) {
    job.getMoveBuilder().clearCurrent().clearDecision().clearEmptiedAtMs();
    var _ = Jobs.save(job, catalog);
  }

  /** Ends all moves of a catalog that has gone back, since it may have lost their decisions. */
  @Override
  public void catalogWentBack(CatalogTransaction catalog) {
    for (JobRecord running : catalog.writtenJobs()) {
      if (running.hasMove()) {
        JobRecord.Builder job =
            running.toBuilder()
                .setResult(ErrorCode.OUTCOME_UNKNOWN.code())
                .setError(
                    "the catalog was recovered; check where the shards are, and start the job again");
        end(job, catalog);
      }
    }
  }
}
