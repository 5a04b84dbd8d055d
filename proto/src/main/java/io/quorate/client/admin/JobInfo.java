package io.quorate.client.admin;

import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/** A long-running cluster operation. It survives restarts: the next catalog leader resumes it. */
public record JobInfo(
    String jobId,
    @Schema("Such as `group.change_members`") String kind,
    @Schema("Such as `group/g1`") String target,
    @Schema(
            value = "`planned`: only in the response to a dry run",
            values = {"planned", "running", "cancelling", "ok", "cancelled", "failed"})
        String state,
    @Schema("Who started it") String subject,
    @Schema(format = "date-time") String startedAt,
    @Schema(format = "date-time") @Nullable String endedAt,
    @Schema("What it is waiting for") @Nullable String progress,
    @Schema("The node to restart now") @Nullable String restart,
    @Schema("Why it failed") @Nullable String error,
    @Schema("The tenant that it restores") @Nullable String tenant,
    @Schema("The safety backup of the keys that an in-place restore replaces")
        @Nullable String savedAs,
    @Schema(
            value = "The instant whose state a restore writes, once it is found",
            format = "date-time")
        @Nullable String reachedAt,
    @Schema("A limit of the result") @Nullable String warning) {
  /** Orders jobs by descending id. */
  public static final Comparator<JobInfo> NEWEST_FIRST =
      Comparator.comparingLong((JobInfo job) -> Long.parseUnsignedLong(job.jobId())).reversed();

  /** Creates a job without a safety backup, which only in-place restores have. */
  public JobInfo(
      String jobId,
      String kind,
      String target,
      String state,
      String subject,
      String startedAt,
      @Nullable String endedAt,
      @Nullable String progress,
      @Nullable String restart,
      @Nullable String error,
      @Nullable String tenant) {
    this(
        jobId, kind, target, state, subject, startedAt, endedAt, progress, restart, error, tenant,
        null);
  }

  /** Creates a job without the result of a restore. */
  public JobInfo(
      String jobId,
      String kind,
      String target,
      String state,
      String subject,
      String startedAt,
      @Nullable String endedAt,
      @Nullable String progress,
      @Nullable String restart,
      @Nullable String error,
      @Nullable String tenant,
      @Nullable String savedAs) {
    this(
        jobId, kind, target, state, subject, startedAt, endedAt, progress, restart, error, tenant,
        savedAs, null, null);
  }

  public boolean isSame(JobInfo other) {
    return jobId.equals(other.jobId);
  }

  public boolean hasEnded() {
    return endedAt != null;
  }
}
