package io.quorate.gateway.admin;

import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.MoveWork;
import io.quorate.internal.v1.ShardMove;
import io.quorate.proto.catalog.MoveCodec;
import io.quorate.proto.catalog.MoveOutcome;
import io.quorate.proto.catalog.MoveWorks;
import java.util.List;

/** Says in words what a job that moves shards does, and how far it is. Pure. */
final class MoveText {
  private MoveText() {}

  static String description(MoveWork work) {
    return work.getRemovedGroup().isEmpty()
        ? "Move %s of %s to %s"
            .formatted(
                shards(work.getFirstShard(), work.getLastShard()),
                work.getTenant(),
                work.getTarget())
        : "Remove the group " + work.getRemovedGroup();
  }

  private static String shards(int first, int last) {
    return first == last ? "shard " + first : "shards " + first + "-" + last;
  }

  /** The current phase, or the result of a job that has ended. */
  static String progress(JobRecord job, List<JobRecord> running) {
    MoveWork work = job.getMove();
    String moved = "%s of %s shards moved".formatted(work.getMovedShards(), work.getTotalShards());
    if (job.getEndedAtMs() > 0) {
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

  private static String phase(MoveWork work, List<JobRecord> running) {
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
        + MoveWorks.blocker(running, move.getTenantId())
            .map(other -> ", and waiting for the end of job " + other.getJobId())
            .orElse("");
  }
}
