package io.quorate.storage.background.backup.store;

import io.quorate.client.admin.BackupInfo;
import io.quorate.proto.error.QuorateException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Adds files to the {@link Inventory} of a store. Failures are {@link QuorateException}s. Blocks.
 */
public final class InventoryWriter {
  private final BackupStore store;
  private final StoreAuthenticator authenticator;

  /** Fails if the node has no backup key. */
  public InventoryWriter(BackupStore store, StoreTrust trust) {
    this.store = store.pinned();
    this.authenticator =
        this.store
            .authenticator()
            .map(own -> new StoreAuthenticator(own.store(), own.keys(), own.inventory(), trust))
            .orElseThrow(() ->
                QuorateException.invalid(
                    "the nodes have no backup key, so they accept every backup already"));
  }

  /** Lists what the node accepts now without an inventory, so that it need not accept more. */
  public void take() {
    store.requireChangeable(InventoryFile.DIRECTORY);
    store.requireIdentity();
    store.run(() -> save(unlisted()));
  }

  /** Writes the inventory again if it was deleted or changed, or if the key was rotated. */
  public void keep() {
    store.requireIdentity();
    store.run(() -> save(Inventory.EMPTY));
  }

  /** Lists a backup for an administrator, and its cluster's archive if it is not encrypted. */
  public void accept(String backupId) {
    store.requireIdentity();
    store.run(() -> save(accepted(store.manifest(backupId))));
    // Its rejection may have marked it as damaged.
    store.ledger().noteBackup(backupId, BackupLedger.State.COMPLETE, "");
  }

  private Inventory accepted(Manifest manifest) throws IOException {
    BackupInfo backup = manifest.claimed();
    if (manifest.hasMac()) {
      authenticator.requireMac(manifest);
    } else if (store.headersOf(backup.backupId()).stream().anyMatch(Encryption.Header::needsMac)) {
      throw StoreAuthenticator.damaged(backup.backupId(), "its manifest has lost its MAC");
    } else if (!manifest.matchesId()) {
      throw StoreAuthenticator.damaged(backup.backupId(), "its manifest contradicts its id");
    }
    Set<String> digests = manifest.hasMac() ? Set.of() : Set.of(manifest.digest());
    return authenticator.isUnencrypted(backup.backupId())
        ? Inventory.of(digests, Set.of(backup.backupId()), archives(backup.clusterId(), true))
        : Inventory.of(digests, Set.of(), Map.of());
  }

  private Inventory unlisted() throws IOException {
    var _ = authenticator.inventory().load(store.files(), authenticator.keys());
    boolean isOpen = authenticator.isOpen();
    StoreTrust trust = authenticator.trust();
    Set<String> digests = new TreeSet<>();
    Set<String> unencrypted = new TreeSet<>();
    for (String backupId : store.backupIds()) {
      Optional<Manifest> manifest = store.findManifest(backupId).filter(Manifest::matchesId);
      if (manifest.isEmpty()) {
        continue;
      }
      boolean isOwn = trust.isUnlisted(manifest.get().claimed());
      boolean isEncrypted = !authenticator.isUnencrypted(backupId);
      if (!manifest.get().hasMac() && (isOwn || (isOpen && isEncrypted))) {
        digests.add(manifest.get().digest());
      }
      if (isOwn && !isEncrypted) {
        unencrypted.add(backupId);
      }
    }
    String clusterId = trust.unlistedClusterId();
    return Inventory.of(
        digests,
        unencrypted,
        clusterId.isEmpty() ? Map.of() : archives(clusterId, !unencrypted.isEmpty()));
  }

  /** The ends of a cluster's archives: of all, or of those that begin without encryption. */
  private Map<String, Long> archives(String clusterId, boolean all) throws IOException {
    Map<String, Long> ends = new TreeMap<>();
    for (String directory : store.files().directories()) {
      List<String> names =
          ArchiveNames.isOf(directory, clusterId)
              ? ArchiveNames.list(store.files(), directory, "")
              : List.of();
      if (!names.isEmpty() && (all || store.keyIdOf(directory, names.get(0)).isEmpty())) {
        names.forEach(
            name -> ends.merge(directory, ArchiveNames.lastRevision(name).orElse(0), Math::max));
      }
    }
    return ends;
  }

  private void save(Inventory added) throws IOException {
    store.requireAcceptedKey();
    authenticator.inventory().save(store.files(), authenticator.keys(), added);
  }
}
