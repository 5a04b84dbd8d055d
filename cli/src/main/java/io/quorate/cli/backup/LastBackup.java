package io.quorate.cli.backup;

import io.quorate.client.Admin;
import io.quorate.client.admin.BackupInfo;
import io.quorate.client.admin.BackupRequests.ListBackups;
import io.quorate.model.access.Principal;
import io.quorate.proto.error.QuorateException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The newest backup that has all keys of a tenant, or of the cluster.
 *
 * @param backup null if no backup exists, or if the request for the list failed
 * @param error the error of that request; null if it succeeded
 */
public record LastBackup(@Nullable BackupInfo backup, @Nullable String error) {

  /** Finds it for a tenant, or for the cluster if the tenant is {@code system}. */
  public static LastBackup of(Admin admin, String tenant) {
    try {
      Stream<BackupInfo> backups =
          admin.call(new ListBackups()).stream()
              .filter(backup -> backup.upload() == null)
              .filter(backup -> backup.group() == null && backup.tenant().equals(tenant));
      if (tenant.equals(Principal.SYSTEM_TENANT)) {
        // The store can also have the backups of an earlier cluster.
        String clusterId = admin.cluster().clusterId();
        backups = backups.filter(backup -> backup.clusterId().equals(clusterId));
      }
      return new LastBackup(backups.findFirst().orElse(null), null);
    } catch (QuorateException e) {
      return new LastBackup(null, e.detail());
    }
  }

  public static LastBackup ofCluster(Admin admin) {
    return of(admin, Principal.SYSTEM_TENANT);
  }

  public String text() {
    if (backup != null) {
      return backup.backupId() + ", created " + backup.createdAt();
    }
    return error == null ? "none" : "unknown (" + error + ")";
  }
}
