package io.quorate.client.admin;

import io.quorate.proto.error.LegacyErrors;
import org.jspecify.annotations.Nullable;

/** A revert. Its counts are those of the groups that have finished. */
public record RevertInfo(
    JobInfo job,
    @Schema("Keys that have their earlier value again") long restored,
    @Schema("Keys that were created later, and are deleted") long deleted,
    @Schema(
            "Keys that were left alone because their earlier version is lost or undecided, or because clients changed them meanwhile")
        long skipped,
    @Schema(
            value = "The time that it returns to; null if a position named the state",
            format = "date-time")
        @Nullable String asOf,
    @Schema("The state that it returns to") String position,
    @Schema("The state that it replaces; a revert to this position undoes it") String undoPosition,
    @Schema("The code of the error with which it failed") @Nullable String errorCode) {
  /** An older gateway sends the code only within the job's error. */
  public RevertInfo {
    errorCode = errorCode == null ? LegacyErrors.codeOfJob(job.error()) : errorCode;
  }
}
