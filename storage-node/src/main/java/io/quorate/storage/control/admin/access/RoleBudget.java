package io.quorate.storage.control.admin.access;

import io.quorate.internal.v1.RoleRecord;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.proto.error.ErrorCode;
import io.quorate.storage.control.admin.transaction.CatalogTransaction;
import io.quorate.storage.control.admin.transaction.FormatLevels;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The limits on the size of custom roles, all of which every gateway and node holds in memory. Each
 * tenant has a small allowance that no other tenant can take away. Tenants that exceed it share one
 * budget, so that the catalog's view grows by at most that much. Pure.
 */
final class RoleBudget {
  private static final int ALLOWANCE_BYTES = 8 << 10;
  private static final int TENANT_BYTES = 256 << 10;
  private static final int SHARED_BYTES = 4 << 20;

  /** Each cached caller holds the grants of its roles, so larger roles must fit the allowance. */
  private static final int SMALL_ROLE_BYTES = 512;

  /** The least that a role counts beyond the allowance, for its objects and index entries. */
  private static final int MIN_ROLE_BYTES = 128;

  private RoleBudget() {}

  /** Rejects a new or enlarged role with TOO_MANY_ROLES if it does not fit. */
  static void requireRoom(RoleRecord role, CatalogTransaction catalog) {
    int tenantId = role.getTenantId();
    List<RoleRecord> roles =
        new ArrayList<>(catalog.listWritten(CatalogKeys.roles(tenantId), RoleRecord.parser()));
    roles.removeIf(other -> other.getName().equals(role.getName()));
    roles.add(role);
    if (bytes(roles) <= ALLOWANCE_BYTES) {
      return;
    }
    require(
        FormatLevels.isActive(FormatLevel.FLEET, catalog),
        "the tenant's roles would exceed 8 KiB, which is their limit until all storage nodes are upgraded");
    require(
        bytes(roles.stream().filter(one -> one.getSerializedSize() > SMALL_ROLE_BYTES).toList())
            <= ALLOWANCE_BYTES,
        "the tenant's roles of more than 512 bytes would exceed 8 KiB together; grant a common prefix instead of many");
    require(
        weight(roles) <= TENANT_BYTES,
        "the tenant's roles would exceed 256 KiB together; delete unused roles, or use another tenant");
    require(
        weight(roles) + sharedByOthers(tenantId, catalog) <= SHARED_BYTES,
        "the tenant's roles would exceed 8 KiB, and the cluster's 4 MiB for tenants with more are used up; delete unused roles");
  }

  private static long sharedByOthers(int tenantId, CatalogTransaction catalog) {
    return catalog.roles().stream()
        .filter(role -> role.getTenantId() != tenantId)
        .collect(Collectors.groupingBy(RoleRecord::getTenantId))
        .values()
        .stream()
        .filter(roles -> bytes(roles) > ALLOWANCE_BYTES)
        .mapToLong(RoleBudget::weight)
        .sum();
  }

  private static long bytes(List<RoleRecord> roles) {
    return roles.stream().mapToLong(RoleRecord::getSerializedSize).sum();
  }

  private static long weight(List<RoleRecord> roles) {
    return roles.stream()
        .mapToLong(role -> Math.max(MIN_ROLE_BYTES, role.getSerializedSize()))
        .sum();
  }

  private static void require(boolean fits, String detail) {
    if (!fits) {
      throw ErrorCode.TOO_MANY_ROLES.error(detail);
    }
  }
}
