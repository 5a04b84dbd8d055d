package io.quorate.client.admin;

import io.quorate.proto.auth.Permission;
import org.jspecify.annotations.Nullable;

/** Requests for the definitions of tenants. Owners can use their own tenant's. */
@RequiredPermission(Permission.USERS_MANAGE)
public interface DefinitionRequests {
  @AdminRoute(
      value = "GET /admin/v1/tenants/{tenant}/definition",
      summary = "Show a tenant's settings, backup schedule, roles, users and version rules")
  record GetDefinition(@Schema(example = "default") String tenant)
      implements AdminRequest<CurrentDefinition> {}

  /** A whole definition. */
  record CurrentDefinition(TenantDefinition definition, String etag) implements Tagged {}

  @AdminRoute(
      value = "PUT /admin/v1/tenants/{tenant}/definition",
      summary = "Create a tenant, or make it match a definition",
      description =
          "All changes are made in one transaction, or none. A request that changes nothing"
              + " succeeds whatever its conditions. Owners can change only the backup schedule, roles, users and version rules.")
  record PutDefinition(
      @Schema(example = "default") String tenant,
      @Schema(
              example =
                  "{\"name\": \"default\", \"users\": [{\"name\": \"deployer\", \"roles\": [\"writer\"]}]}")
          TenantDefinition definition,
      @Schema(
              "Delete the roles, users and version rules that their lists lack, and an empty schedule")
          boolean prune,
      boolean dryRun,
      @Schema(value = Schema.IF_MATCH, maxLength = 1_024) @Nullable String ifMatch,
      @Schema(value = Schema.IF_NONE_MATCH, values = "*") @Nullable String ifNoneMatch)
      implements AdminRequest<AppliedDefinition> {}

  /** The whole definition before and after a change. */
  record AppliedDefinition(
      @Schema("null: the tenant is new") @Nullable CurrentDefinition previous,
      TenantDefinition definition,
      String etag)
      implements Tagged {}
}
