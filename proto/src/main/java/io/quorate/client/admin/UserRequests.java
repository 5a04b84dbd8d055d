package io.quorate.client.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.quorate.proto.auth.Permission;
import io.quorate.proto.op.Limits;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Requests for users, API keys and sessions. Owners manage their own tenant's, staff those of all
 * tenants.
 */
@RequiredPermission(Permission.USERS_MANAGE)
public interface UserRequests {

  @AdminRoute(value = "GET /admin/v1/users", summary = "List the users of a tenant")
  record ListUsers(
      @Schema(minimum = 1, maximum = 1_000) @Nullable Integer limit,
      @Schema(maxLength = 512) @Nullable String pageToken,
      @Schema(value = Schema.TENANT, example = "default") @Nullable String tenant)
      implements AdminRequest<Page<UserInfo>> {}

  /** A page of a listing. The last page has no token. */
  record Page<T>(
      List<T> items, @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String nextPageToken) {}

  @AdminRoute(value = "GET /admin/v1/users/{user}", summary = "Show a user")
  record GetUser(
      @Schema(example = "ada", maxLength = Limits.MAX_USERNAME_LENGTH) String user,
      @Schema(value = Schema.TENANT, example = "default") @Nullable String tenant)
      implements AdminRequest<UserInfo> {}

  @AdminRoute(value = "POST /admin/v1/users", summary = "Create a user", status = 201)
  record CreateUser(
      @Schema(example = "ada") String username,
      @Schema(value = "Built-in or custom roles of the tenant", example = "reader")
          List<String> roles,
      @Schema(value = "Absent: a one-time password is generated", maxLength = 1_024)
          @Nullable String password,
      @Schema("A service account has no password and signs in with API keys")
          boolean serviceAccount,
      @Schema(value = Schema.TENANT, example = "default") @Nullable String tenant)
      implements AdminRequest<UserInfo> {
    public CreateUser {
      roles = Lists.copyOrEmpty(roles);
    }

    /** Secrets stay out of logs. */
    @Override
    public String toString() {
      return "CreateUser[" + username + "]";
    }
  }

  @AdminRoute(
      value = "PATCH /admin/v1/users/{user}",
      summary = "Change a user's roles, disable or enable a user",
      description =
          "Omitted members are unchanged, and an empty list removes all roles. Disabling a user"
              + " revokes all sessions. Changing roles revokes access tokens, and clients refresh them. 409 `last_owner` protects"
              + " the last user who can manage users. A user of an issuer, `ISSUER:NAME`, can be disabled"
              + " before the first sign-in, and is listed only while disabled.")
  record UpdateUser(
      @Schema(example = "ada", maxLength = Limits.MAX_USERNAME_LENGTH) String user,
      @Schema(example = "writer") @Nullable List<String> roles,
      @Nullable Boolean disabled,
      @Schema(value = Schema.TENANT, example = "default") @Nullable String tenant,
      @Schema(value = Schema.IF_MATCH, maxLength = 1_024) @Nullable String ifMatch)
      implements AdminRequest<UserInfo> {
    /** Creates an unconditional request. */
    public UpdateUser(
        String user,
        @Nullable List<String> roles,
        @Nullable Boolean disabled,
        @Nullable String tenant) {
      this(user, roles, disabled, tenant, null);
    }
  }

  @AdminRoute(
      value = "POST /admin/v1/users/{user}/password",
      summary = "Give a user a one-time password",
      description = "The old password is invalid from then on, and all sessions end.")
  record ResetPassword(
      @Schema(example = "ada") String user,
      @Schema(value = Schema.TENANT, example = "default") @Nullable String tenant)
      implements AdminRequest<UserInfo> {}

  @AdminRoute(
      value = "DELETE /admin/v1/users/{user}",
      summary = "Delete a user with all sessions and API keys",
      status = 204)
  record DeleteUser(
      @Schema(example = "ada", maxLength = Limits.MAX_USERNAME_LENGTH) String user,
      @Schema(value = Schema.TENANT, example = "default") @Nullable String tenant,
      @Schema(value = Schema.IF_MATCH, maxLength = 1_024) @Nullable String ifMatch)
      implements AdminRequest<Void> {
    /** Creates an unconditional request. */
    public DeleteUser(String user, @Nullable String tenant) {
      this(user, tenant, null);
    }
  }

  @AdminRoute(
      value = "GET /admin/v1/grants",
      summary = "List the grants that give users of issuers access to a tenant")
  record ListGrants(@Schema(value = Schema.TENANT, example = "default") @Nullable String tenant)
      implements AdminRequest<List<TenantGrant>> {}

  /** Users of the issuer whose claim equals or contains the value have these roles. */
  record TenantGrant(String issuer, String claim, String value, List<String> roles) {
    public TenantGrant {
      roles = Lists.copyOrEmpty(roles);
    }
  }

  @AdminRoute(value = "GET /admin/v1/api-keys", summary = "List the API keys of a tenant")
  record ListApiKeys(
      @Schema(minimum = 1, maximum = 1_000) @Nullable Integer limit,
      @Schema(maxLength = 512) @Nullable String pageToken,
      @Schema(value = Schema.TENANT, example = "default") @Nullable String tenant)
      implements AdminRequest<Page<ApiKeyInfo>> {}

  @AdminRoute(value = "POST /admin/v1/api-keys", summary = "Create an API key", status = 201)
  record CreateApiKey(
      @Schema(value = "What it is for", example = "nightly import") String name,
      @Schema(value = "The user whose permissions the key has", example = "ada") String username,
      @Schema("A subset of the user's roles; empty: all of them") List<String> roles,
      @Schema(
              value = "A time span of up to ten years, or `never`; absent: 90d",
              maxLength = 16,
              example = "30d")
          @Nullable String expiresIn,
      @Schema(value = Schema.TENANT, example = "default") @Nullable String tenant)
      implements AdminRequest<ApiKeyInfo> {
    public CreateApiKey {
      roles = Lists.copyOrEmpty(roles);
    }
  }

  @AdminRoute(
      value = "DELETE /admin/v1/api-keys/{key}",
      summary = "Revoke an API key",
      status = 204)
  record DeleteApiKey(
      @Schema(value = "Its id", example = "2k0123456789abcdef") String key,
      @Schema(value = Schema.TENANT, example = "default") @Nullable String tenant)
      implements AdminRequest<Void> {}

  @AdminRoute(
      value = "GET /admin/v1/sessions",
      summary = "List the sessions of passwords and single sign-on")
  record ListSessions(
      @Schema(value = "List only this user's sessions", maxLength = Limits.MAX_USERNAME_LENGTH)
          @Nullable String user,
      @Schema(minimum = 1, maximum = 1_000) @Nullable Integer limit,
      @Schema(maxLength = 512) @Nullable String pageToken,
      @Schema(value = Schema.TENANT, example = "default") @Nullable String tenant)
      implements AdminRequest<Page<SessionInfo>> {}

  @AdminRoute(
      value = "DELETE /admin/v1/sessions",
      summary = "Sign a user out",
      description = "The access tokens are rejected everywhere within five seconds.")
  record EndSessions(
      @Schema(example = "ada", maxLength = Limits.MAX_USERNAME_LENGTH) String user,
      @Schema("Revoke only this session; absent: all of the user's") @Nullable String session,
      @Schema(value = Schema.TENANT, example = "default") @Nullable String tenant)
      implements AdminRequest<EndedSessions> {}

  /** The number of revoked sessions. */
  record EndedSessions(int ended) {}
}
