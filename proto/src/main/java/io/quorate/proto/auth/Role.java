package io.quorate.proto.auth;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The built-in roles. Staff roles belong to the tenant {@code system} and concern the cluster;
 * tenant roles concern the data of the user's own tenant. No role covers both.
 */
public enum Role {
  /** Staff: everything about the cluster, users of all tenants included. */
  ADMIN(true),
  /** Staff: runs the cluster (membership, leaders, snapshots) but manages no users. */
  OPERATOR(true),
  /** Staff: sees the cluster and changes nothing. */
  VIEWER(true),
  /** Staff: makes snapshots and backups. */
  BACKUP(true),
  /** Tenant: reads and writes data, manages the tenant's users. */
  OWNER(false),
  /** Tenant: reads and writes data. */
  WRITER(false),
  /** Tenant: reads data. */
  READER(false),

  /** Tenant: makes and tests the tenant's backups. It has the same name as {@link #BACKUP}. */
  TENANT_BACKUP(false);

  private final boolean staff;

  Role(boolean staff) {
    this.staff = staff;
  }

  public boolean isStaff() {
    return staff;
  }

  /** The name in tokens and in the catalog, such as {@code operator}. */
  public String id() {
    return (this == TENANT_BACKUP ? BACKUP : this).name().toLowerCase(Locale.ROOT);
  }

  /** The role of staff or of tenants with that name; empty if there is none. */
  public static Optional<Role> ofId(String id, boolean isStaff) {
    return Stream.of(values())
        .filter(role -> role.staff == isStaff && role.id().equals(id))
        .findFirst();
  }

  /** The role with that name, that of staff if there are two; empty for an unknown name. */
  public static Optional<Role> ofId(String id) {
    return Stream.of(values()).filter(role -> role.id().equals(id)).findFirst();
  }
}
