package io.quorate.model.job;

import io.quorate.client.admin.JobInfo;
import io.quorate.client.admin.JobTransfer;
import io.quorate.client.admin.RestoreChanges;
import io.quorate.internal.v1.JobRecord;
import io.quorate.model.catalog.JobPriorities;
import io.quorate.proto.time.Timestamps;
import org.jspecify.annotations.Nullable;

/** The members of a {@link JobInfo} that depend on the kind of job, while they are collected. */
public final class JobReport {
  private final JobRecord job;
  private final String description;
  @Nullable String progress;
  @Nullable String restart;
  @Nullable String tenant;
  @Nullable String group;
  @Nullable String savedAs;
  @Nullable String reachedAt;
  @Nullable String warning;
  @Nullable JobTransfer transfer;
  @Nullable RestoreChanges changes;
  boolean trial;

  JobReport(JobRecord job, String description) {
    this.job = job;
    this.warning = job.getWarning().isEmpty() ? null : job.getWarning();
    String reason = job.getAutopilotReason();
    this.description = description + (reason.isEmpty() ? "" : " (autopilot: " + reason + ")");
  }

  /** Jobs are numbered from 1, and the result of a dry run is shown without a number. */
  boolean isPlanned() {
    return job.getJobId() == 0;
  }

  JobInfo info() {
    String error = hasFailed() ? job.getResult() + ": " + job.getError() : job.getError();
    return new JobInfo(
        Long.toUnsignedString(job.getJobId()),
        job.getKind(),
        job.getTarget(),
        state(),
        job.getActor().getSubject(),
        Timestamps.of(job.getStartedAtMs()),
        Timestamps.orNull(job.getEndedAtMs()),
        progress,
        restart,
        error.isEmpty() ? null : error,
        tenant,
        savedAs,
        reachedAt,
        warning,
        JobPriorities.name(job.getPriority()),
        transfer != null && transfer.bytesTotal() > 0 ? transfer : null,
        description,
        trial,
        changes,
        group);
  }

  /** Whether the job failed. A successful backup may still carry an error from its test. */
  private boolean hasFailed() {
    return !job.getError().isEmpty() && !job.getResult().equals("ok");
  }

  private String state() {
    if (isPlanned()) {
      return "planned";
    } else if (hasFailed()) {
      return "failed";
    } else if (job.getEndedAtMs() > 0) {
      return job.getResult();
    }
    return job.getResult().isEmpty() ? "running" : "cancelling";
  }
}
