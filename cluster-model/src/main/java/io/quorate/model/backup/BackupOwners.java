package io.quorate.model.backup;

import io.quorate.client.admin.BackupInfo;
import java.util.List;
import java.util.Optional;

/**
 * Whose a backup is. Cluster and tenant ids decide, since tenant names are reused, also by other
 * clusters that share the store. Pure.
 */
public final class BackupOwners {
  private BackupOwners() {}

  /**
   * The cluster id of the backups that were uploaded to a cluster. No cluster has it, so whatever
   * looks for a cluster's own backups or their archive skips them, in earlier versions too.
   */
  public static String uploadsOf(String clusterId) {
    return "upload-" + clusterId;
  }

  /** Whether a backup has only this tenant's keys, or this tenant has uploaded it. */
  public static boolean isOf(BackupInfo backup, String clusterId, String tenant, int tenantId) {
    BackupInfo.Upload upload = backup.upload();
    if (!backup.tenant().equals(tenant)) {
      return false;
    }
    if (upload != null) {
      return backup.clusterId().equals(uploadsOf(clusterId)) && upload.tenantId() == tenantId;
    }
    return backup.clusterId().equals(clusterId)
        && !backup.tenants().isEmpty()
        && backup.tenants().stream().allMatch(saved -> saved.tenantId() == tenantId);
  }

  /**
   * A tenant's part of this cluster's own backup of all tenants, as a backup of only that tenant.
   * It has no files and no sizes, because those tell about the other tenants.
   */
  public static Optional<BackupInfo> partOf(
      BackupInfo backup, String clusterId, String tenant, int tenantId) {
    return backup.tenants().stream()
        .filter(_ ->
            backup.shards() == 0 && backup.group() == null && backup.clusterId().equals(clusterId))
        .filter(saved ->
            saved.tenantId() == tenantId && saved.name().equals(tenant) && saved.shards() > 0)
        .findFirst()
        .map(saved ->
            new BackupInfo(
                backup.format(),
                backup.backupId(),
                clusterId,
                tenant,
                saved.shards(),
                backup.createdAt(),
                0,
                0,
                true,
                List.of(),
                List.of(saved),
                null,
                backup.stateAt(),
                List.of(),
                null));
  }

  /** Whether a cluster has made the backup, so that the ids of its tenants are that cluster's. */
  public static boolean isMadeBy(BackupInfo backup, String clusterId) {
    BackupInfo.Upload upload = backup.upload();
    return upload == null
        ? backup.clusterId().equals(clusterId)
        : upload.authentic() && upload.clusterId().equals(clusterId);
  }
}
