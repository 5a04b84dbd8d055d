package io.quorate.client.admin;

import java.util.Comparator;
import java.util.List;
import java.util.Objects;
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
    @Schema("The tenant that it restores or reverts") @Nullable String tenant,
    @Schema("The safety backup of the keys that an in-place restore replaces")
        @Nullable String savedAs,
    @Schema(
            value = "The instant whose state a restore writes, once it is found",
            format = "date-time")
        @Nullable String reachedAt,
    @Schema(
            "A limit of the result, such as the tenants whose transactions a recovery may have torn")
        @Nullable String warning,
    @Schema(
            value = "How far it gives way to requests",
            values = {JobInfo.LOW, JobInfo.NORMAL, JobInfo.HIGH})
        String priority,
    @Schema("The bytes that a running job copies, once they are known")
        @Nullable JobTransfer transfer,
    @Schema("What it does, in words that may change") String description,
    @Schema("Whether it only tests a backup") boolean trial,
    @Schema(
            "What a successful restore in place has changed; null if an earlier version did a part of it")
        @Nullable RestoreChanges changes,
    @Schema("The group that it backs up, or whose backup it restores") @Nullable String group) {
  public static final String LOW = "low";
  public static final String NORMAL = "normal";
  public static final String HIGH = "high";
  public static final List<String> PRIORITIES = List.of(LOW, NORMAL, HIGH);

  /** Orders jobs by descending id. */
  public static final Comparator<JobInfo> NEWEST_FIRST =
      Comparator.comparingLong((JobInfo job) -> Long.parseUnsignedLong(job.jobId())).reversed();

  /** An older gateway sends no priority and no description. */
  public JobInfo {
    priority = Objects.requireNonNullElse(priority, NORMAL);
    description = Objects.requireNonNullElse(description, kind + " " + target);
  }

  /** Returns this job with the given bytes. */
  public JobInfo withTransfer(@Nullable JobTransfer bytes) {
    return new JobInfo(
        jobId,
        kind,
        target,
        state,
        subject,
        startedAt,
        endedAt,
        progress,
        restart,
        error,
        tenant,
        savedAs,
        reachedAt,
        warning,
        priority,
        bytes,
        description,
        trial,
        changes,
        group);
  }

  public boolean isSame(JobInfo other) {
    return jobId.equals(other.jobId);
  }

  public boolean hasEnded() {
    return endedAt != null;
  }
}
