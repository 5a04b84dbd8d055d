package io.quorate.storage.background.backup.store;

import io.quorate.model.secret.MasterKeys;
import io.quorate.storage.background.backup.files.BackupFiles;
import io.quorate.storage.platform.file.NewFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@link Inventory} of one store, in {@code quorate.inventory/<key id>}. Clusters that share a
 * key share the file. An inventory only grows, so this class keeps all that it has ever read, and
 * can write a deleted file again. Thread-safe; blocks.
 */
final class InventoryFile {
  private static final Logger LOG = LoggerFactory.getLogger(InventoryFile.class);

  /** The dot keeps it apart from backup ids. */
  static final String DIRECTORY = "quorate.inventory";

  private static final int MAX_BYTES = 64 << 20;

  private final AtomicReference<Inventory> known = new AtomicReference<>(Inventory.EMPTY);
  private volatile boolean hasExisted;

  /** The keys for which the backups were searched for a trace of an inventory. */
  private volatile @Nullable List<String> searchedKeyIds;

  /** What was read so far. */
  Inventory known() {
    return Objects.requireNonNull(known.get());
  }

  /** Reads the files of all keys. */
  Inventory load(BackupFiles files, MasterKeys keys) throws IOException {
    for (String keyId : keys.keyIds()) {
      read(files, keys, keyId).ifPresent(found -> known.accumulateAndGet(found, Inventory::plus));
    }
    return known();
  }

  private Optional<Inventory> read(BackupFiles files, MasterKeys keys, String keyId)
      throws IOException {
    try (InputStream in = Channels.newInputStream(files.open(DIRECTORY, keyId))) {
      hasExisted = true;
      Optional<Inventory> found = Inventory.decode(in.readNBytes(MAX_BYTES), keys);
      if (found.isEmpty()) {
        LOG.warn("inventory of the backup store is changed, ignoring it key={}", keyId);
      }
      return found;
    } catch (NoSuchFileException absent) {
      return Optional.empty();
    }
  }

  /** Adds entries, and writes the file of the first key unless it has all known ones. */
  synchronized void save(BackupFiles files, MasterKeys keys, Inventory added) throws IOException {
    String keyId = keys.keyIds().get(0);
    Inventory next = load(files, keys).plus(added);
    if (!read(files, keys, keyId).equals(Optional.of(next))) {
      try (NewFile file = files.create(DIRECTORY, keyId)) {
        file.write(next.encode(keys));
        file.commit();
      }
    }
    known.accumulateAndGet(next, Inventory::plus);
    hasExisted = true;
  }

  /**
   * Whether the store has had an inventory under these keys. A deleted one leaves a trace, because
   * later parts have another format. Call {@link #load} first.
   */
  boolean hasExisted(BackupStore store, MasterKeys keys) throws IOException {
    List<String> keyIds = keys.keyIds();
    if (!hasExisted && !keyIds.equals(searchedKeyIds)) {
      for (String backupId : store.backupIds()) {
        if (store.headersOf(backupId).stream()
            .anyMatch(header -> header.needsMac() && keyIds.contains(header.keyId()))) {
          hasExisted = true;
          break;
        }
      }
      searchedKeyIds = keyIds;
    }
    return hasExisted;
  }
}
