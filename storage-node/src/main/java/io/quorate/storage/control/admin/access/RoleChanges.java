package io.quorate.storage.control.admin.access;

import static io.quorate.proto.error.QuorateException.invalid;
import static io.quorate.storage.control.admin.transaction.AdminErrors.checkArgument;
import static io.quorate.storage.control.admin.transaction.AdminErrors.conflict;
import static io.quorate.storage.control.admin.transaction.AdminErrors.notFound;

import io.quorate.internal.v1.ApiKeyRecord;
import io.quorate.internal.v1.DeleteRoleRequest;
import io.quorate.internal.v1.GrantRecord;
import io.quorate.internal.v1.PutRoleRequest;
import io.quorate.internal.v1.RoleRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.internal.v1.UserRecord;
import io.quorate.model.access.CustomRoles;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.key.KeyPrefix;
import io.quorate.proto.op.Keys;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import java.util.Arrays;
import java.util.Locale;

/** Custom roles of tenants: each is a list of grants on key ranges. Pure. */
public final class RoleChanges {
  private RoleChanges() {}

  /** Creates a role, or replaces the grants of an existing one. */
  public static RoleRecord put(PutRoleRequest request, CatalogTransaction catalog) {
    String name = request.getName();
    String action = request.getIsNew() ? "role.create" : "role.update";
    catalog.describe(action, "role/" + name).setTenant(request.getTenant());
    request.getGrantsList().forEach(grant -> catalog.detail("grant", text(grant)));
    int tenantId = request.getTenantId();
    requireTenant(request.getTenant(), tenantId, catalog);
    checkArgument(
        CustomRoles.isName(name),
        "a role name must be 1 to 63 characters of a-z, 0-9, - and _, and not a built-in role");
    checkArgument(request.getGrantsCount() > 0 || request.getMayBeEmpty(), "a role needs a grant");
    request.getGrantsList().forEach(RoleChanges::check);
    String key = CatalogKeys.role(tenantId, name);
    RoleRecord present = catalog.get(key, RoleRecord.parser()).orElse(null);
    if (present != null && request.getIsNew()) {
      throw conflict("a role with this name exists");
    }
    if (present == null && !request.getIsNew()) {
      throw notFound("there is no such role");
    }
    if (request.hasReplaces() && !request.getReplaces().equals(present)) {
      throw conflict("the role was changed by another request; try again");
    }
    RoleRecord next =
        RoleRecord.newBuilder()
            .setTenantId(tenantId)
            .setName(name)
            .addAllGrants(request.getGrantsList())
            .setCreatedAtMs(present == null ? catalog.nowMs() : present.getCreatedAtMs())
            .build();
    if (present == null || next.getSerializedSize() > present.getSerializedSize()) {
      RoleBudget.requireRoom(next, catalog);
    }
    if (present != null) {
      auditOld(present, catalog);
    }
    catalog.put(key, next);
    return next;
  }

  /** Deletes a role, unless it is in use: its holders would get a later role of the same name. */
  public static RoleRecord delete(DeleteRoleRequest request, CatalogTransaction catalog) {
    String name = request.getName();
    catalog.describe("role.delete", "role/" + name).setTenant(request.getTenant());
    int tenantId = request.getTenantId();
    requireTenant(request.getTenant(), tenantId, catalog);
    String key = CatalogKeys.role(tenantId, name);
    RoleRecord present = catalog.require(key, RoleRecord.parser(), "role");
    requireUnused(catalog, tenantId, name);
    catalog.delete(key);
    auditOld(present, catalog);
    return present;
  }

  private static void auditOld(RoleRecord role, CatalogTransaction catalog) {
    role.getGrantsList().forEach(grant -> catalog.detail("old_grant", text(grant)));
  }

  private static void requireUnused(CatalogTransaction catalog, int tenantId, String role) {
    IssuerGrants.requireNotGranted(catalog, tenantId, role);
    for (UserRecord user : UserChanges.all(catalog, tenantId)) {
      if (user.getRolesList().contains(role)) {
        throw ErrorCode.ROLE_IN_USE.error("user " + user.getUsername() + " has this role");
      }
    }
    for (ApiKeyRecord key : ApiKeys.all(catalog, tenantId)) {
      if (key.getRolesList().contains(role)) {
        throw ErrorCode.ROLE_IN_USE.error("API key " + key.getKeyId() + " has this role");
      }
    }
  }

  private static void requireTenant(String tenant, int tenantId, CatalogTransaction catalog) {
    TenantRecord record =
        catalog.findTenant(tenant, tenantId).orElseThrow(() -> notFound("there is no such tenant"));
    checkArgument(
        record.getShards() > 0, "tenant " + tenant + " holds no data, and its roles are built in");
  }

  private static void check(GrantRecord grant) {
    byte[] start = Keys.checkBound(grant.getStart().toByteArray());
    byte[] end = Keys.checkBound(grant.getEnd().toByteArray());
    checkArgument(grant.getRead() || grant.getWrite(), "a grant must allow read, write or both");
    if (end.length > 0 && Arrays.compareUnsigned(start, end) >= 0) {
      throw invalid("a grant's end must come after its start");
    }
  }

  /** Formats a grant for the audit log: its permissions and key range. */
  private static String text(GrantRecord grant) {
    String verbs =
        grant.getRead() && grant.getWrite() ? "read, write" : grant.getRead() ? "read" : "write";
    byte[] start = grant.getStart().toByteArray();
    if (Arrays.equals(grant.getEnd().toByteArray(), KeyPrefix.end(start))) {
      return start.length == 0
          ? verbs + " all keys"
          : "%s prefix \"%s\"".formatted(verbs, shown(start));
    }
    return "%s from \"%s\" to \"%s\""
        .formatted(verbs, shown(start), shown(grant.getEnd().toByteArray()));
  }

  /** Percent-encodes the bytes that are not printable ASCII. */
  private static String shown(byte[] key) {
    StringBuilder text = new StringBuilder();
    for (byte b : key) {
      if (b > ' ' && b < 0x7F && b != '"' && b != '%') {
        text.append((char) b);
      } else {
        text.append(String.format(Locale.ROOT, "%%%02X", b));
      }
    }
    return text.toString();
  }
}
