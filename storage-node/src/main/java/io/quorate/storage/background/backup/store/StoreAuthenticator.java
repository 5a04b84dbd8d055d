package io.quorate.storage.background.backup.store;

import io.quorate.client.admin.BackupInfo;
import io.quorate.model.access.Principal;
import io.quorate.model.secret.MasterKeys;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.background.backup.legacy.LegacyParts;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.mvcc.MvccStore.KeyRange;
import io.quorate.storage.data.snapshot.SnapshotReader;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;

/**
 * Decides whether a reader with backup keys believes a manifest, and reads an unencrypted file. A
 * manifest needs a MAC, and any other file needs encryption, unless the inventory lists it or the
 * {@link StoreTrust} allows it. Methods block, and reject with BACKUP_DAMAGED.
 */
record StoreAuthenticator(
    BackupStore store, MasterKeys keys, InventoryFile inventory, StoreTrust trust) {

  /** Fails unless the manifest is authentic or accepted; BACKUP_KEY_UNKNOWN if it can't be told. */
  void require(Manifest manifest) throws IOException {
    String backupId = manifest.claimed().backupId();
    if (manifest.hasMac()) {
      requireMac(manifest);
    } else if (!manifest.matchesId()) {
      throw damaged(backupId, "its manifest contradicts its id");
    } else if (!isAccepted(manifest)) {
      throw damaged(
          backupId,
          "its manifest is not authenticated. If you trust it, as a backup of an earlier release or of a cluster without a key, run: quorate backup accept "
              + backupId);
    }
  }

  void requireMac(Manifest manifest) {
    String backupId = manifest.claimed().backupId();
    String keyId =
        manifest.keyIds().stream().filter(id -> !keys.keyIds().contains(id)).findFirst().orElse("");
    if (!keyId.isEmpty()) {
      throw ErrorCode.BACKUP_KEY_UNKNOWN.error(
          "backup %s is encrypted under key %s, which this node lacks; add that key on a further line of backup.key_file. If the node that wrote it had no backup key, it is that cluster's master key"
              .formatted(backupId, keyId));
    } else if (!manifest.isAuthentic(keys) || !manifest.namesTenantOfId()) {
      throw damaged(backupId, "its manifest or its checksums were changed");
    }
  }

  private boolean isAccepted(Manifest manifest) throws IOException {
    String digest = manifest.digest();
    return trust.isUnlisted(manifest.claimed())
        || inventory.known().manifests().contains(digest)
        || inventory.load(store.files(), keys).manifests().contains(digest)
        || (isOpen() && (trust.isOffline() || !isUnencrypted(manifest.claimed().backupId())));
  }

  /** Whether the store never had an inventory, so that earlier releases' backups can't be in it. */
  boolean isOpen() throws IOException {
    return !trust.hasInventory() && !inventory.hasExisted(store, keys);
  }

  boolean isUnencrypted(String backupId) throws IOException {
    return store.headersOf(backupId).contains(Encryption.Header.NONE);
  }

  /** Fails unless a file may be read although it is not encrypted. */
  void allowUnencrypted(String directory, String name) throws IOException {
    if (!(trust.isUnlisted(directory)
        || inventory.known().allowsUnencrypted(directory, name)
        || inventory.load(store.files(), keys).allowsUnencrypted(directory, name)
        || (trust.isOffline() && isOpen()))) {
      throw ErrorCode.BACKUP_DAMAGED.error(
          "%s/%s can't be used: it is truncated, or not encrypted although there is a backup key"
              .formatted(directory, name));
    }
  }

  /**
   * Compares a manifest with what the encryption of its parts proves. One without a MAC may have
   * been changed before the inventory was taken.
   */
  void requireMatchingParts(Manifest manifest) throws IOException {
    BackupInfo backup = manifest.claimed();
    for (BackupInfo.Part part : backup.parts()) {
      Encryption.Opened file;
      try {
        file = store.openPlaintext(backup.backupId(), part.file());
      } catch (NoSuchFileException e) {
        throw damaged(backup.backupId(), part.file() + " is missing");
      }
      try (var plaintext = file.plaintext()) {
        Encryption.Header header = file.header();
        if (manifest.hasMac()) {
          if (!header.equals(Encryption.Header.NONE)
              && !manifest.keyIds().contains(header.keyId())) {
            throw damaged(
                backup.backupId(), "its manifest has no MAC under the key of " + part.file());
          }
        } else if (header.needsMac()) {
          throw damaged(backup.backupId(), "its manifest has lost its MAC");
        } else if (!backup.tenant().equals(Principal.SYSTEM_TENANT)
            && !backup.tenants().isEmpty()
            && part.file().endsWith(LegacyParts.WITH_TENANTS)) {
          requireOnly(backup, part, SnapshotReader.open(plaintext));
        }
      }
    }
  }

  private static void requireOnly(BackupInfo backup, BackupInfo.Part part, SnapshotReader file)
      throws IOException {
    try (file) {
      KeyRange own = StoreKeys.rangeOf(backup.tenants().get(0).tenantId());
      List<KeyRange> others =
          List.of(
              new KeyRange(new byte[0], own.start()),
              new KeyRange(own.end(), StoreKeys.endOfTenants()));
      if (file.rows(others).hasNext()) {
        throw damaged(backup.backupId(), part.file() + " has the keys of another tenant");
      }
    }
  }

  static QuorateException damaged(String backupId, String what) {
    return ErrorCode.BACKUP_DAMAGED.error("backup " + backupId + " can't be used: " + what);
  }
}
