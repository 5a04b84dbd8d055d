package io.quorate.storage.control.job.revert;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.RevertCounts;
import io.quorate.internal.v1.RevertScope;
import io.quorate.internal.v1.RevertStep;
import io.quorate.internal.v1.RevertWork;
import io.quorate.model.job.RevertWorks;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.background.backup.rows.JobPause;
import io.quorate.storage.control.job.step.StepRunner;
import io.quorate.storage.data.apply.state.TenantPause;
import io.quorate.storage.data.apply.state.Usage;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.platform.throttle.BackgroundThrottle;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Runs the phases of reverts. They have threads of their own, so that no revert waits for a backup.
 */
public final class RevertSteps extends StepRunner<RevertStep, RevertSteps.Phase> {
  private static final int THREADS = 4;
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** Returns a tenant's usage in the whole cluster, as the leader of a group knows it. */
  public interface TenantUsages {
    Usage of(Group group, int tenantId);
  }

  private final BackgroundThrottle throttle;
  private final TenantUsages usages;
  private final RevertHistory.Remote formerOwners;

  public RevertSteps(
      BackgroundThrottle throttle,
      TenantUsages usages,
      RevertHistory.Remote formerOwners,
      RevertHolds holds,
      BooleanSupplier stopping) {
    super("reverts", THREADS, holds, stopping, System::nanoTime);
    this.throttle = throttle;
    this.usages = usages;
    this.formerOwners = formerOwners;
  }

  /** A handover or a fallback starts the first phase again. */
  @Override
  protected Optional<String> phase(JobRecord job, String groupId) {
    RevertWork work = job.getRevert();
    if (work.getAtomic()) {
      return work.getGroupsList().indexOf(groupId) == 0
          ? Optional.of("transaction")
          : Optional.empty();
    }
    if (work.getCommitting()) {
      return Optional.of("commit").filter(phase -> RevertWorks.needs(work, groupId));
    }
    return RevertWorks.needs(work, groupId)
        ? Optional.of(
            (work.getWriting() ? "writing-" : "checking-")
                + work.getHandover().getEpoch()
                + (RevertWorks.hasFallenBack(work.getScope()) ? "-kept" : ""))
        : Optional.empty();
  }

  @Override
  protected Phase begin(Group group, JobRecord job, CatalogView view) {
    return new Phase(group, job);
  }

  final class Phase extends StepRunner.Step<RevertStep> {
    private final boolean isCommit;

    private Phase(Group group, JobRecord job) {
      super(group, job, nanoTime.getAsLong());
      isCommit = job.getRevert().getCommitting();
    }

    /** Each tenant has a queue, so that no tenant takes all threads. */
    @Override
    protected OptionalInt queue() {
      RevertScope scope = job.getRevert().getScope();
      boolean hasHistory =
          scope.hasDeletion() || group.machine().storedHolds().byJob().containsKey(job.getJobId());
      return hasHistory && job.getRevert().getGroupsList().contains(group.groupId())
          ? OptionalInt.of(scope.getTenantId())
          : OptionalInt.empty();
    }

    @Override
    protected boolean isPausing() {
      return job.getRevert().getPauses() && !job.getRevert().getAtomic();
    }

    /** A group that has checked its history still needs it to write. */
    @Override
    protected boolean needsHistory() {
      return !job.getRevert().getCommitting()
          && !job.getRevert().getScope().hasDeletion()
          && (!job.getRevert().getWriting() || super.needsHistory());
    }

    @Override
    protected Optional<RevertStep> attempt(BooleanSupplier cancelled) {
      BackgroundThrottle paced = throttle.withPriority(() -> job.getPriority());
      boolean isDeletion = job.getRevert().getScope().hasDeletion();
      if (isCommit) {
        if (isDeletion) {
          new GroupDeletion(pause(), job, view, cancelled).delete(paced);
        }
        pause().commit(job);
        return Optional.of(emptyResult().build());
      }
      // Writes that waited for another pause would keep its job from the tenant's queue.
      pause().requireFree();
      return Optional.of(
          isDeletion
              ? prepare(new GroupDeletion(pause(), job, view, cancelled))
              : revert(
                  new GroupRevert(group, job, view, formerOwners, paced, cancelled), cancelled));
    }

    private RevertStep prepare(GroupDeletion deletion) {
      if (job.getRevert().getWriting()) {
        return written(RevertCounts.newBuilder().setDeleted(deletion.begin()));
      }
      deletion.plan();
      return emptyResult().build();
    }

    private RevertStep written(RevertCounts.Builder counts) {
      RevertStep.Builder result = emptyResult().setCounts(counts);
      if (pause().isActive()) {
        TenantPause pause = pause().record();
        result
            .setPausedAt(pause.startRevision() - 1)
            .setPausedAtMs(group.clock().wallMs() - (group.nowMs() - pause.stampMs()));
      }
      return result.build();
    }

    private RevertStep revert(GroupRevert revert, BooleanSupplier cancelled) {
      int tenantId = job.getRevert().getScope().getTenantId();
      if (job.getRevert().getAtomic()) {
        RevertStep.Builder result = emptyResult();
        revert
            .writeAtomically(new RevertTransaction(group, job, view, cancelled))
            .ifPresent(result::setCounts);
        return result.build();
      } else if (job.getRevert().getWriting()) {
        RevertCounts.Builder counts = revert.write();
        pause().outlast(job.getRevert().getPlanned().getLeastPauseMs(), cancelled);
        return written(counts);
      }
      RevertCounts.Builder counts = revert.plan();
      // A revert has one shard, or all groups, whose exact usages the job then adds up.
      Usage used =
          revert.coversAllGroups() ? group.machine().usage(tenantId) : usages.of(group, tenantId);
      return emptyResult()
          .setCounts(counts.setUsedKeys(used.keys()).setUsedBytes(used.bytes()))
          .setTracked(group.machine().tenantRevision(tenantId).isTracked())
          .build();
    }

    private JobPause pause() {
      return new JobPause(group, job.getRevert().getScope().getTenantId(), job.getJobId());
    }

    /**
     * Other failures, such as a full disk, are retried until the job's deadline, unless they would
     * prolong a pause.
     */
    @Override
    protected Retry retry(QuorateException failure) {
      boolean endsPause =
          isCommit
              ? failure.code() == ErrorCode.CONFLICT
                  && pause().record().phase() != TenantPause.Phase.WRITING
              : pause().isActive() && !failure.code().isTransient();
      if (endsPause
          || failure.code() == ErrorCode.PRECONDITION_FAILED
          || failure.code() == ErrorCode.REVISION_COMPACTED
          || failure.code() == ErrorCode.NOT_FOUND) {
        return Retry.NEVER;
      }
      attemptAt(nanoTime.getAsLong() + (isPausing() ? 0 : RETRY_NANOS));
      return Retry.LATER;
    }

    @Override
    protected RevertStep failed(QuorateException failure) {
      return emptyResult().setError(failure.code().code()).setDetail(failure.detail()).build();
    }

    private RevertStep.Builder emptyResult() {
      return RevertStep.newBuilder()
          .setJobId(job.getJobId())
          .setGroupId(group.groupId())
          .setWriting(job.getRevert().getWriting())
          .setAtomic(job.getRevert().getAtomic())
          .setCommitting(isCommit)
          .setFallenBack(RevertWorks.hasFallenBack(job.getRevert().getScope()))
          .setEpoch(job.getRevert().getHandover().getEpoch());
    }
  }
}
