package io.quorate.model.job;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.CopyProgress;
import io.quorate.internal.v1.GroupChange;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.MoveWork;
import io.quorate.internal.v1.ShardMove;
import io.quorate.model.catalog.MoveCodec;
import io.quorate.model.catalog.MoveOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** A job that moves shards of one tenant, or that empties a group and then removes it. */
public record MoveJob(JobRecord record) implements Job {
  /** The job that removes a group. It is cheaper to find than by its claim. */
  public static Optional<JobRecord> removalOf(String groupId, CatalogView view) {
    return view.getJobsList().stream()
        .filter(job -> job.getMove().getRemovedGroup().equals(groupId))
        .findFirst();
  }

  @Override
  public List<Claim> claims() {
    MoveWork work = record.getMove();
    String name = record.getTarget().replace('/', ' ');
    List<Claim> claims = new ArrayList<>();
    if (work.hasCurrent()) {
      claims.add(Claim.tenant(Use.MOVE, work.getCurrent().getTenantId()).named(name));
      claims.add(Claim.group(Use.SHARD_COPY, work.getCurrent().getSource()));
      claims.add(Claim.group(Use.SHARD_COPY, work.getCurrent().getTarget()));
    }
    if (!work.getRemovedGroup().isEmpty()) {
      claims.add(Claim.allTenants(Use.GROUP_REMOVAL).named(name));
      claims.add(Claim.group(Use.GROUP_REMOVAL, work.getRemovedGroup()));
    }
    return claims;
  }

  @Override
  public List<Step> steps(Function<String, GroupChange> changes) {
    MoveWork work = record.getMove();
    if (!work.hasCurrent()) {
      return List.of(new Step("wait until the group is unused", work.getRemovedGroup(), ""));
    }
    return List.of(
        new Step(
            work.hasDecision() ? "clean up the move" : "copy shards",
            work.getCurrent().getSource(),
            ""));
  }

  @Override
  public JobReport describe() {
    MoveWork work = record.getMove();
    String shards = shards(work.getFirstShard(), work.getLastShard());
    JobReport report =
        new JobReport(
            record,
            work.getRemovedGroup().isEmpty()
                ? "Move %s of %s to %s".formatted(shards, work.getTenant(), work.getTarget())
                : "Remove the group " + work.getRemovedGroup());
    report.progress = progress(new Claims(List.of()));
    return report;
  }

  @Override
  public void observe(JobReport report, ObservedJobs cluster) {
    MoveWork work = record.getMove();
    report.progress = progress(Claims.of(cluster.observation().catalog()));
    if (record.getResult().isEmpty()
        && work.hasCurrent()
        && work.getMovedShards() < work.getTotalShards()) {
      long staged = cluster.copies(record).mapToLong(CopyProgress::getBytesDone).max().orElse(0);
      long done = work.getMovedBytes() + (work.hasDecision() ? 0 : staged);
      long total = Math.max(record.getCopyBytes(), done);
      report.transfer = cluster.atMeanRate(record, total, total - done);
    }
  }

  private static String shards(int first, int last) {
    return first == last ? "shard " + first : "shards " + first + "-" + last;
  }

  /** The current phase, or the result of a job that has ended. */
  private String progress(Claims running) {
    MoveWork work = record.getMove();
    String moved = "%s of %s shards moved".formatted(work.getMovedShards(), work.getTotalShards());
    if (record.getEndedAtMs() > 0) {
      return moved
          + ", with "
          + work.getMovedKeys()
          + " keys"
          + (work.getLongestPauseMs() == 0
              ? ""
              : "; the longest pause took " + work.getLongestPauseMs() + " ms");
    }
    return phase(work, running)
        + "; "
        + moved
        + (work.getAborted() == 0 ? "" : "; the last attempt failed: " + work.getAbortReason());
  }

  private static String phase(MoveWork work, Claims running) {
    ShardMove move = work.getCurrent();
    String shards = shards(move.getFirstShard(), move.getLastShard());
    if (!work.hasCurrent()) {
      return "waiting until watches, jobs and the archive are done with " + work.getRemovedGroup();
    } else if (work.hasDecision()) {
      boolean isAborted = MoveCodec.outcome(work.getDecision()) instanceof MoveOutcome.Aborted;
      return "deleting the copy of %s in %s"
          .formatted(shards, isAborted ? move.getTarget() : move.getSource());
    }
    return "copying %s from %s to %s".formatted(shards, move.getSource(), move.getTarget())
        + running.blockers(Claim.tenant(Use.HANDOVER, move.getTenantId())).stream()
            .findFirst()
            .map(other -> ", and waiting for the end of job " + other.getJobId())
            .orElse("");
  }
}
