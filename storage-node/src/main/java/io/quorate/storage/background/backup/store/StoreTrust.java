package io.quorate.storage.background.backup.store;

import io.quorate.client.admin.BackupInfo;
import io.quorate.model.backup.BackupOwners;
import io.quorate.model.backup.UploadIds;

/**
 * What a reader of the store accepts besides authenticated files and the {@link Inventory}.
 *
 * @param hasInventory whether the cluster has recorded an inventory of this store, so that a store
 *     without one has lost it
 * @param unlistedClusterId the cluster's id while its own files may lack a MAC or encryption, and
 *     are not yet in the inventory; otherwise empty
 * @param isOffline whether the reader has no catalog that says if the cluster always had a key
 */
public record StoreTrust(boolean hasInventory, String unlistedClusterId, boolean isOffline) {
  /** That of a cluster that was just founded with a key. */
  public static final StoreTrust NEW_CLUSTER = new StoreTrust(false, "", false);

  /** That of a command without a cluster. */
  public static final StoreTrust OFFLINE = new StoreTrust(false, "", true);

  boolean isUnlisted(BackupInfo backup) {
    return !unlistedClusterId.isEmpty()
        && (backup.clusterId().equals(unlistedClusterId)
            || backup.clusterId().equals(BackupOwners.uploadsOf(unlistedClusterId)));
  }

  /** Whether a directory can be of the cluster's backups, uploads or archives. */
  boolean isUnlisted(String directory) {
    return !unlistedClusterId.isEmpty()
        && (BackupId.parse(directory).filter(id -> id.isOf(unlistedClusterId)).isPresent()
            || UploadIds.dayMs(directory).isPresent()
            || ArchiveNames.isOf(directory, unlistedClusterId));
  }
}
