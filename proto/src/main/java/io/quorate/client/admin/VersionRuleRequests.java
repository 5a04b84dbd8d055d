package io.quorate.client.admin;

import io.quorate.proto.auth.Permission;
import io.quorate.proto.bytes.RecordText;
import io.quorate.proto.op.VersionRules;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Requests for the rules that keep versions of keys. Owners can use their own tenant's. */
@RequiredPermission(Permission.USERS_MANAGE)
public interface VersionRuleRequests {
  @AdminRoute(
      value = "GET /admin/v1/tenants/{tenant}/version-rules",
      summary = "List a tenant's rules for keeping versions")
  record ListVersionRules(@Schema(example = "default") String tenant)
      implements AdminRequest<List<VersionRuleInfo>> {}

  @AdminRoute(
      value = "PUT /admin/v1/tenants/{tenant}/version-rules",
      summary = "Set how many versions of the keys with a prefix are kept",
      description =
          "Applies at once at this gateway, and within about a second elsewhere. A lower number"
              + " takes effect at a key's next write.")
  record SetVersionRule(
      @Schema(example = "default") String tenant,
      @Schema(value = "Empty: all keys", example = "\"config/\"") byte[] prefix,
      @Schema(value = VersionRuleInfo.VERSIONS, maximum = VersionRules.MAX_VERSIONS, example = "10")
          int versions,
      @Schema(value = "Change it only if it exists", values = "*") @Nullable String ifMatch,
      @Schema(value = Schema.IF_NONE_MATCH, values = "*") @Nullable String ifNoneMatch)
      implements AdminRequest<VersionRuleInfo> {
    /** Creates an unconditional request. */
    public SetVersionRule(String tenant, byte[] prefix, int versions) {
      this(tenant, prefix, versions, null, null);
    }

    @Override
    public String toString() {
      return RecordText.of(this);
    }
  }

  @AdminRoute(
      value = "DELETE /admin/v1/tenants/{tenant}/version-rules",
      summary = "Remove the rule of a prefix",
      description = "The versions that it has kept stay until they are purged.",
      status = 204)
  record DeleteVersionRule(
      @Schema(example = "default") String tenant, @Schema(example = "config/") byte[] prefix)
      implements AdminRequest<Void> {
    @Override
    public String toString() {
      return RecordText.of(this);
    }
  }
}
