package io.quorate.storage.control.admin.access;

import static io.quorate.proto.error.QuorateException.invalid;

import io.quorate.model.access.CustomRoles;
import io.quorate.model.access.Principal;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.proto.auth.Role;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import io.quorate.storage.control.admin.transaction.FormatLevels;
import java.util.List;
import java.util.Optional;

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

  /**
   * Whether the role is built in for this kind of tenant, or is one of its custom roles.
   *
   * @throws io.quorate.proto.error.QuorateException CONFLICT if some nodes don't know the role yet
   */
  static boolean exists(CatalogTransaction catalog, int tenantId, String role) {
    Optional<Role> builtIn = Role.ofId(role, tenantId == Principal.SYSTEM_TENANT_ID);
    if (builtIn.equals(Optional.of(Role.TENANT_BACKUP))) {
      FormatLevels.require(FormatLevel.OPERATIONS, "the role backup of a tenant", catalog);
    }
    return builtIn.isPresent()
        || (CustomRoles.isName(role)
            && catalog.getBytes(CatalogKeys.role(tenantId, role)).isPresent());
  }
}
