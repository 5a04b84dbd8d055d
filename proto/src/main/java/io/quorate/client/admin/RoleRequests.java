package io.quorate.client.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.quorate.proto.auth.Permission;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Requests for custom roles. Owners manage their own tenant's roles, staff those of all. */
@RequiredPermission(Permission.USERS_MANAGE)
public interface RoleRequests {
  /** The API form of a role. */
  record RoleDefinition(
      String name,
      List<KeyGrant> grants,
      @Schema(format = "date-time") String createdAt,
      @Schema(Schema.RIGHTS_TAG) @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String etag)
      implements Tagged {
    public RoleDefinition {
      grants = Lists.copyOrEmpty(grants);
    }

    /** Creates a role without an entity tag. */
    public RoleDefinition(String name, List<KeyGrant> grants, String createdAt) {
      this(name, grants, createdAt, null);
    }

    public RoleInfo info() {
      return new RoleInfo(name, grants.stream().map(KeyGrant::info).toList(), createdAt);
    }
  }

  @AdminRoute(value = "GET /admin/v1/roles", summary = "List a tenant's custom roles")
  record ListRoles(@Schema(value = Schema.TENANT, example = "default") @Nullable String tenant)
      implements AdminRequest<List<RoleDefinition>> {}

  @AdminRoute(value = "GET /admin/v1/roles/{role}", summary = "Show a role")
  record GetRole(
      @Schema(example = "billing") String role,
      @Schema(value = Schema.TENANT, example = "default") @Nullable String tenant)
      implements AdminRequest<RoleDefinition> {}

  @AdminRoute(
      value = "POST /admin/v1/roles",
      summary = "Create a role",
      description = "Applies at all gateways and nodes within about a second.",
      status = 201)
  record CreateRole(
      @Schema(value = "1 to 63 of a-z, 0-9, - and _", example = "billing") String name,
      @Schema(example = "{\"verbs\": [\"read\", \"write\"], \"prefix\": \"billing/\"}")
          List<KeyGrant> grants,
      @Schema(value = Schema.TENANT, example = "default") @Nullable String tenant)
      implements AdminRequest<RoleDefinition> {
    public CreateRole {
      grants = Lists.copyOrEmpty(grants);
    }
  }

  @AdminRoute(
      value = "PUT /admin/v1/roles/{role}",
      summary = "Replace the grants of a role",
      description =
          "Applies within about a second, also to tokens that were issued before. Streams over keys"
              + " that are not granted any more end.")
  record ReplaceRole(
      @Schema(example = "billing") String role,
      @Schema(example = "{\"verbs\": [\"read\", \"write\"], \"prefix\": \"billing/\"}")
          List<KeyGrant> grants,
      @Schema(value = Schema.TENANT, example = "default") @Nullable String tenant,
      @Schema(value = Schema.IF_MATCH, maxLength = 1_024) @Nullable String ifMatch)
      implements AdminRequest<RoleDefinition> {
    public ReplaceRole {
      grants = Lists.copyOrEmpty(grants);
    }

    /** Creates an unconditional request. */
    public ReplaceRole(String role, List<KeyGrant> grants, @Nullable String tenant) {
      this(role, grants, tenant, null);
    }
  }

  @AdminRoute(
      value = "DELETE /admin/v1/roles/{role}",
      summary = "Delete a role that no user has",
      status = 204)
  record DeleteRole(
      @Schema(example = "billing") String role,
      @Schema(value = Schema.TENANT, example = "default") @Nullable String tenant,
      @Schema(value = Schema.IF_MATCH, maxLength = 1_024) @Nullable String ifMatch)
      implements AdminRequest<Void> {
    /** Creates an unconditional request. */
    public DeleteRole(String role, @Nullable String tenant) {
      this(role, tenant, null);
    }
  }
}
