package io.quorate.client.admin;

import io.quorate.proto.auth.Permission;
import io.quorate.proto.bytes.RecordText;
import org.jspecify.annotations.Nullable;

/** Requests for the heads and the retention settings of audit logs, and reports to them. */
public interface AuditRequests {
  @RequiredPermission(Permission.AUDIT_READ)
  @AdminRoute(
      value = "GET /admin/v1/audit/head",
      summary = "Show the first and last position of an audit log",
      description = "Store it elsewhere to verify later that the log was not rewritten.")
  record GetAuditHead(@Schema(Schema.TENANT) @Nullable String tenant)
      implements AdminRequest<AuditHead> {}

  @AdminRoute(value = "GET /admin/v1/audit/settings", summary = "Show how long audit logs are kept")
  record GetAuditSettings() implements AdminRequest<AuditSettings> {}

  @RequiredPermission(Permission.AUDIT_MANAGE)
  @AdminRoute(
      value = "PATCH /admin/v1/audit/settings",
      summary = "Change how long audit logs are kept",
      description =
          "Omitted settings are unchanged. The oldest lines are pruned, a few at a time, as"
              + " new ones are written.")
  record UpdateAuditSettings(
      @Schema(
              value = "1 to 3,650 days",
              maxLength = 16,
              format = Schema.TIME_SPAN,
              example = "365d")
          @Nullable String maxAge,
      @Schema("Maximum lines in the cluster's log, 1,000 to 10,000,000") @Nullable Long maxLines,
      @Schema("Maximum lines in each tenant's log, 1,000 to 10,000,000")
          @Nullable Long maxTenantLines)
      implements AdminRequest<AuditSettings> {}

  @RequiredPermission(Permission.DATA_WRITE)
  @AdminRoute(
      value = "POST /admin/v1/audit/reverts",
      summary = "Record a revert in the tenant's audit log",
      description =
          "A client that reverts keys by single writes, which are not audited, reports that:"
              + " with `begun` before the first write, and with the result after the last one. The"
              + " caller must be allowed to write the keys.",
      status = 204)
  record ReportRevert(
      @Schema(
              value = "The prefix of the keys; with `revision`, the one key",
              example = "\"users/\"")
          byte[] keys,
      @Schema(
              values = {"begun", "ok", "failed"},
              example = "ok")
          String result,
      @Schema(
              value = "The time to which the keys are reverted",
              format = "date-time",
              maxLength = 40)
          @Nullable String time,
      @Schema(value = "The revision to which the one key is reverted", minimum = 1)
          @Nullable Long revision,
      @Schema(value = "Keys that were written", minimum = 0) @Nullable Long restored,
      @Schema(value = "Keys that were deleted", minimum = 0) @Nullable Long deleted)
      implements AdminRequest<Void> {
    @Override
    public String toString() {
      return RecordText.of(this);
    }
  }
}
