package io.quorate.client.admin;

import io.quorate.client.admin.NewTenant.Owner;
import io.quorate.proto.auth.Permission;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Requests for tenants: lifecycle, quotas, rate limits, usage and traffic. */
public interface TenantRequests {
  @RequiredPermission(Permission.BACKUP_VIEW)
  @AdminRoute(
      value = "GET /admin/v1/tenants",
      summary = "List the tenants",
      description = "Owners see their own tenant, and the tenants restored from its backups.")
  record ListTenants() implements AdminRequest<List<TenantInfo>> {}

  @RequiredPermission(Permission.TENANT_VIEW)
  @AdminRoute(value = "GET /admin/v1/tenants/{tenant}", summary = "Show a tenant")
  record GetTenant(@Schema(example = "acme") String tenant) implements AdminRequest<TenantInfo> {}

  @RequiredPermission(Permission.TENANT_VIEW)
  @AdminRoute(
      value = "GET /admin/v1/tenants/{tenant}/usage",
      summary = "Show a tenant's storage usage",
      description = "As of about a second ago. Older versions of keys are counted separately.")
  record GetTenantUsage(@Schema(example = "acme") String tenant)
      implements AdminRequest<TenantUsage> {}

  @RequiredPermission(Permission.TENANT_VIEW)
  @AdminRoute(
      value = "GET /admin/v1/tenants/{tenant}/traffic",
      summary = "Show a tenant's traffic at all gateways",
      description = "As the gateways reported within the last seconds. None of it is stored.")
  record GetTenantTraffic(@Schema(example = "acme") String tenant)
      implements AdminRequest<TenantTraffic> {}

  @RequiredPermission(Permission.TENANT_VIEW)
  @AdminRoute(
      value = "GET /admin/v1/tenants/{tenant}/metrics",
      summary = "Show a tenant's traffic, latency and usage over time",
      description =
          "Covers all gateways. The series are `requests`, `errors`, `rejected` and"
              + " `bytes_per_second` (each per second), `read_p50_ms`, `read_p99_ms`,"
              + " `write_p50_ms`, `write_p99_ms`, `keys` and `bytes`, and the tenant's own"
              + " limits at that time as `max_keys`, `max_bytes` and `max_requests`.")
  record GetTenantMetrics(
      @Schema(example = "acme") String tenant,
      @Schema(
              value = "How far back the series start, at most 24h; absent: 15m",
              maxLength = 16,
              format = Schema.TIME_SPAN)
          @Nullable String range)
      implements AdminRequest<MetricsInfo> {}

  @AdminRoute(
      value = "GET /admin/v1/tenant-activity",
      summary = "Show the storage usage and traffic of all tenants",
      description = "As of a few seconds ago, the busiest first.")
  record ListTenantActivity() implements AdminRequest<List<TenantActivity>> {}

  @RequiredPermission(Permission.TENANT_MANAGE)
  @AdminRoute(
      value = "POST /admin/v1/tenants/{tenant}:read",
      summary = "Get an access token that can read a tenant's keys",
      description = "Recorded in the audit logs of the cluster and of the tenant.",
      audit = "tenant.read")
  record ReadTenant(@Schema(example = "acme") String tenant) implements AdminRequest<AccessToken> {}

  @RequiredPermission(Permission.TENANT_MANAGE)
  @AdminRoute(
      value = "POST /admin/v1/tenants",
      summary = "Create a tenant",
      description =
          "Its shards are placed in the groups that have the fewest shards; without `shards` and `allowed_groups`, in one group. It can"
              + " be used within about a second.",
      status = 201)
  record CreateTenant(
      @Schema(value = "1 to 63 of a-z, 0-9 and -", maxLength = 63, example = "acme") String name,
      @Schema(value = "A power of two, 16 by default; can't be changed", minimum = 1)
          @Nullable Integer shards,
      @Schema(
              value =
                  "Groups dedicated to the tenant's shards. Tenants created later are not placed"
                      + " there unless they name these groups too.",
              maxLength = 63)
          List<String> allowedGroups,
      @Schema(value = HISTORY_WINDOW, maxLength = 16, minimum = 1, format = Schema.TIME_SPAN)
          @Nullable String historyWindow,
      @Schema("null: no limits") @Nullable StorageQuota quota,
      @Nullable TenantRates rates,
      @Schema("Its first user") @Nullable Owner owner,
      @Schema("Whether etcd's API serves it, which needs one shard; null: if it has one")
          @Nullable Boolean etcd)
      implements AdminRequest<TenantInfo> {
    public CreateTenant {
      allowedGroups = Lists.copyOrEmpty(allowedGroups);
    }

    /** Creates a request with the default of {@code etcd}. */
    public CreateTenant(
        String name,
        @Nullable Integer shards,
        List<String> allowedGroups,
        @Nullable String historyWindow,
        @Nullable StorageQuota quota,
        @Nullable TenantRates rates,
        @Nullable Owner owner) {
      this(name, shards, allowedGroups, historyWindow, quota, rates, owner, null);
    }
  }

  /** The description of a tenant's history window. */
  String HISTORY_WINDOW =
      "How far back reads can go, at least 10 seconds; null: the cluster's window. A"
          + " longer window than the cluster's returns 422.";

  @RequiredPermission(Permission.TENANT_MANAGE)
  @AdminRoute(
      value = "PATCH /admin/v1/tenants/{tenant}",
      summary = "Change a tenant's quota, rate limits, history window or access by etcd's API",
      description = "Omitted settings are unchanged. Applies on all nodes within about a second.")
  record UpdateTenant(
      @Schema(example = "acme") String tenant,
      @Schema(
              value = HISTORY_WINDOW,
              maxLength = 16,
              minimum = 1,
              format = Schema.TIME_SPAN,
              clearable = true)
          @Nullable String historyWindow,
      @Schema(value = "Replaces the whole quota; null: no limits", clearable = true)
          @Nullable StorageQuota quota,
      @Schema(value = "null removes all rate limits", clearable = true) @Nullable TenantRates rates,
      @Schema("Whether etcd's API serves it, which needs one shard") @Nullable Boolean etcd,
      @Schema(value = Schema.IF_MATCH, maxLength = 1_024) @Nullable String ifMatch)
      implements AdminRequest<TenantInfo> {
    /** Creates an unconditional request that leaves {@code etcd} unchanged. */
    public UpdateTenant(
        String tenant,
        @Nullable String historyWindow,
        @Nullable StorageQuota quota,
        @Nullable TenantRates rates) {
      this(tenant, historyWindow, quota, rates, null, null);
    }
  }

  @RequiredPermission(Permission.TENANT_MANAGE)
  @AdminRoute(
      value = "DELETE /admin/v1/tenants/{tenant}",
      summary = "Delete a tenant",
      description =
          "Nobody can read or write its data from now on, and it can be undeleted until the grace"
              + " period is over. Then its data, leases, users and name are purged.")
  record DeleteTenant(
      @Schema(example = "acme") String tenant,
      @Schema(value = "The tenant's name again", example = "acme") @Nullable String confirm,
      @Schema(
              value = "How long it can be undeleted, a year at most; 7 days unless given",
              maxLength = 16,
              format = Schema.TIME_SPAN,
              example = "1h")
          @Nullable String grace)
      implements AdminRequest<TenantInfo> {}

  @RequiredPermission(Permission.TENANT_MANAGE)
  @AdminRoute(
      value = "POST /admin/v1/tenants/{tenant}:undelete",
      summary = "Restore a deleted tenant",
      description = "Possible until the grace period is over.")
  record UndeleteTenant(@Schema(example = "acme") String tenant)
      implements AdminRequest<TenantInfo> {}

  @RequiredPermission(Permission.TENANT_MANAGE)
  @AdminRoute(
      value = "POST /admin/v1/tenants/{tenant}:suspend",
      summary = "Suspend a tenant",
      description =
          "Its data stays, and requests for it are 403 `tenant_suspended` everywhere within 5"
              + " seconds. Its leases and keys with a time to live go on expiring.")
  record SuspendTenant(@Schema(example = "acme") String tenant)
      implements AdminRequest<TenantInfo> {}

  @RequiredPermission(Permission.TENANT_MANAGE)
  @AdminRoute(
      value = "POST /admin/v1/tenants/{tenant}:resume",
      summary = "Resume a suspended tenant",
      description = "Changes nothing for one that is not suspended.")
  record ResumeTenant(@Schema(example = "acme") String tenant)
      implements AdminRequest<TenantInfo> {}

  @RequiredPermission(Permission.TENANT_MANAGE)
  @AdminRoute(
      value = "POST /admin/v1/tenants/{tenant}:accept-loss",
      summary = "Let a damaged tenant's lost shards serve without their keys",
      description =
          "409 if the tenant has no lost shards. A restore in place brings the keys back instead.")
  record AcceptLoss(@Schema(example = "acme") String tenant) implements AdminRequest<TenantInfo> {}
}
