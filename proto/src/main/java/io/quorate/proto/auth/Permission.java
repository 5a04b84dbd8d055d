package io.quorate.proto.auth;

import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A permission that a route or method requires, and the roles that have it. The data permissions
 * are checked on a request's headers, and only mean that the caller may access some key. The server
 * checks the actual keys once they are known.
 */
public enum Permission {
  DATA_READ(Role.OWNER, Role.WRITER, Role.READER),
  DATA_WRITE(Role.OWNER, Role.WRITER),
  /** Read or write: for requests whose body determines which one is needed. */
  DATA_USE(Role.OWNER, Role.WRITER, Role.READER),
  CLUSTER_VIEW(Role.ADMIN, Role.OPERATOR, Role.VIEWER, Role.BACKUP),
  CLUSTER_OPERATE(Role.ADMIN, Role.OPERATOR),
  /** Recovering a group that has no quorum, which loses data; raising all revisions. */
  CLUSTER_RECOVER(Role.ADMIN),
  SNAPSHOT_CREATE(Role.ADMIN, Role.OPERATOR, Role.BACKUP),
  /** This and the next three cover the backups of the caller's tenant; for staff, of all. */
  BACKUP_VIEW(Role.ADMIN, Role.OPERATOR, Role.VIEWER, Role.BACKUP, Role.OWNER, Role.TENANT_BACKUP),

  /** Also verifying and testing backups, and deleting those that the caller has created. */
  BACKUP_CREATE(Role.ADMIN, Role.OPERATOR, Role.BACKUP, Role.OWNER, Role.TENANT_BACKUP),
  BACKUP_MANAGE(Role.ADMIN, Role.OPERATOR, Role.OWNER),
  BACKUP_RESTORE(Role.ADMIN, Role.OWNER),
  /** The usage, traffic and limits of the caller's tenant; for staff, of all. */
  TENANT_VIEW(
      Role.ADMIN, Role.OPERATOR, Role.VIEWER, Role.BACKUP, Role.OWNER, Role.WRITER, Role.READER),
  TENANT_MANAGE(Role.ADMIN),
  AUDIT_READ(Role.ADMIN, Role.OPERATOR, Role.VIEWER, Role.OWNER),
  AUDIT_MANAGE(Role.ADMIN),
  ISSUER_MANAGE(Role.ADMIN),
  /** Managing users, roles, sessions and API keys of the caller's tenant; for staff, of all. */
  USERS_MANAGE(Role.ADMIN, Role.OWNER),
  /** Creating machine tokens, which fetch all secrets of the cluster. */
  MACHINE_MANAGE(Role.ADMIN);

  @SuppressWarnings("ImmutableEnumChecker") // the EnumSet is not modified after construction
  private final Set<Role> roles;

  Permission(Role first, Role... rest) {
    this.roles = EnumSet.of(first, rest);
  }

  /** The built-in roles that grant this, for a message. */
  public String roleNames() {
    return roles.stream().map(Role::id).distinct().collect(Collectors.joining(" or "));
  }

  /** Whether a built-in role grants this. For data permissions, that means on all keys. */
  public boolean isOf(Set<Role> held) {
    return !Collections.disjoint(held, roles);
  }
}
