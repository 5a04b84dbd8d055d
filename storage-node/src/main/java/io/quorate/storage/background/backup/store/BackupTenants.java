package io.quorate.storage.background.backup.store;

import io.quorate.client.admin.BackupInfo;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.proto.error.ErrorCode;
import io.quorate.storage.background.backup.legacy.LegacyParts;

/** Finds tenants in a manifest. Pure. */
public final class BackupTenants {
  private BackupTenants() {}

  /**
   * The tenant whose keys are restored.
   *
   * @param name may be empty when the backup has one tenant
   */
  public static BackupInfo.Tenant source(BackupInfo backup, String name) {
    return LegacyParts.tenants(backup).stream()
        .filter(tenant -> tenant.name().equals(name) || backup.shards() > 0)
        .findFirst()
        .orElseThrow(() ->
            ErrorCode.NOT_FOUND.error(
                "backup %s has no keys of a tenant \"%s\"".formatted(backup.backupId(), name)));
  }

  public static boolean hasTenant(BackupInfo backup, TenantRecord tenant) {
    return backup.tenants().stream().anyMatch(one -> one.tenantId() == tenant.getTenantId());
  }
}
