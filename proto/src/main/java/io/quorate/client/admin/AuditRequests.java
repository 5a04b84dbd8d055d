package io.quorate.client.admin;

import io.quorate.proto.auth.Permission;
import org.jspecify.annotations.Nullable;

/** Requests for the heads and the retention settings of audit logs. */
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
}
