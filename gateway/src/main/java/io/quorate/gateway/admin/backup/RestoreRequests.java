package io.quorate.gateway.admin.backup;

import io.quorate.client.admin.BackupInfo;
import io.quorate.internal.v1.RestoreBackupRequest;
import io.quorate.internal.v1.RestoreInPlaceRequest;
import io.quorate.model.access.Principal;
import io.quorate.model.backup.RestoreChecks;
import java.util.List;

/** Builds the catalog's requests for restores. A plan sends the same requests as dry runs. Pure. */
final class RestoreRequests {
  private RestoreRequests() {}

  /** Restores one tenant into a new one with as many shards and groups. The caller names it. */
  static RestoreBackupRequest.Builder newTenant(
      BackupInfo backup, String source, Principal caller) {
    RestoreBackupRequest.Builder restore =
        RestoreBackupRequest.newBuilder()
            .setBackupId(backup.backupId())
            .setSource(source)
            .setByOwner(!caller.isStaff());
    restore.getTenantBuilder().setShards(RestoreChecks.shardsOf(source, backup));
    for (BackupInfo.Tenant saved : backup.tenants()) {
      if (backup.shards() > 0 || saved.name().equals(source)) {
        restore.getTenantBuilder().setMaxGroups(saved.groups().size());
        restore.addAllReservedGroups(caller.isStaff() ? saved.reservedGroups() : List.of());
      }
    }
    return restore;
  }

  static RestoreInPlaceRequest.Builder inPlace(BackupInfo backup, String target) {
    RestoreInPlaceRequest.Builder restore =
        RestoreInPlaceRequest.newBuilder().setBackupId(backup.backupId());
    return backup.group() == null ? restore.setTenant(target) : restore.setGroup(target);
  }

  static RestoreBackupRequest.Builder cluster(BackupInfo backup) {
    return RestoreBackupRequest.newBuilder()
        .setBackupId(backup.backupId())
        .addAllReservedGroups(
            backup.tenants().stream()
                .flatMap(tenant -> tenant.reservedGroups().stream())
                .distinct()
                .sorted()
                .toList());
  }
}
