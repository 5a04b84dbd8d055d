package io.quorate.storage.control.admin.access;

import static io.quorate.proto.error.QuorateException.invalid;

import io.quorate.proto.access.CustomRoles;
import io.quorate.proto.access.Principal;
import io.quorate.proto.auth.Role;
import io.quorate.proto.catalog.CatalogKeys;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import java.util.List;

/** Which roles a tenant's users can be given. Pure. */
final class UserRoles {
  private static final int MAX_ROLES = 16;

  private UserRoles() {}

  /**
   * Rejects roles that do not exist, or are for the other kind of tenant.
   *
   * @throws io.quorate.proto.error.QuorateException INVALID_ARGUMENT
   */
  static void require(Identity identity, List<String> roles) {
    if (roles.size() > MAX_ROLES || roles.stream().distinct().count() != roles.size()) {
      throw invalid("roles", "invalid roles: list at most " + MAX_ROLES + ", without duplicates");
    }
    for (String role : roles) {
      if (!exists(identity.catalog(), identity.tenantId(), role)) {
        throw invalid("there is no role '" + role + "' in tenant " + identity.tenant());
      }
    }
  }

  /** Whether the role is built in for this kind of tenant, or is one of its custom roles. */
  static boolean exists(CatalogTransaction catalog, int tenantId, String role) {
    boolean isStaff = tenantId == Principal.SYSTEM_TENANT_ID;
    return Role.ofId(role).filter(known -> known.isStaff() == isStaff).isPresent()
        || (CustomRoles.isName(role)
            && catalog.getBytes(CatalogKeys.role(tenantId, role)).isPresent());
  }
}
