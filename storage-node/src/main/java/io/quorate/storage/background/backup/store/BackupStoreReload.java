package io.quorate.storage.background.backup.store;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.quorate.proto.config.ConfigException;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.platform.config.BackupConfig;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Checks and applies the backup settings of a reload. For one thread at a time. */
public final class BackupStoreReload {
  /** Longer than the retries of an S3 call, whose error says more than a timeout. */
  private static final long PROBE_SECONDS = 15;

  /** A retired key is needed by the oldest backups, if by any. Health examines all of them. */
  private static final int PROBED_BACKUPS = 50;

  private final BackupStore store;
  private BackupConfig current;

  public BackupStoreReload(BackupStore store, BackupConfig current) {
    this.store = store;
    this.current = current;
  }

  /**
   * Rejects a new store that this node can't read, and keys that can't read its backups. Writes
   * nothing.
   */
  public void check(BackupConfig next) {
    BackupStore other = new BackupStore(next);
    List<String> dropped =
        current.keys().keyIds().stream().filter(id -> !next.keys().keyIds().contains(id)).toList();
    if ((next.hasSameStoreAs(current) && dropped.isEmpty()) || other.location().isEmpty()) {
      return;
    }
    String key = next.directory().isPresent() ? "backup.directory" : "backup.s3.bucket";
    // A lost network file system blocks its caller.
    FutureTask<Optional<String>> probe = new FutureTask<>(() -> neededKey(other, dropped));
    new DefaultThreadFactory("backup-store-probe", true).newThread(probe).start();
    try {
      Optional<String> droppedKey = probe.get(PROBE_SECONDS, TimeUnit.SECONDS);
      if (droppedKey.isPresent()) {
        throw new ConfigException(
            "the new backup keys lack the key %s, which the store's backups need; keep it on a further line of backup.key_file"
                .formatted(droppedKey.get()));
      }
    } catch (ExecutionException e) {
      String reason =
          e.getCause() instanceof QuorateException known ? known.detail() : e.getMessage();
      throw ConfigException.unavailable(key + " can't be used: " + reason, e);
    } catch (TimeoutException e) {
      throw ConfigException.unavailable(key + ": " + other.location() + " does not respond", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw ConfigException.unavailable("interrupted while " + key + " was checked", e);
    } finally {
      probe.cancel(true);
    }
  }

  /** One of the keys that backups need, if this is the cluster's store or a copy of it. */
  private Optional<String> neededKey(BackupStore other, List<String> keyIds) {
    try {
      boolean isOwn =
          other
              .access(() -> new StoreMarker(other.files()).read())
              .equals(Optional.of(store.expectedId()));
      List<String> backupIds = isOwn && !keyIds.isEmpty() ? other.backupIds() : List.of();
      if (backupIds.isEmpty()) {
        return Optional.empty();
      } else if (keyIds.contains(store.keyIds().get(0))
          && store.isAccepted(store.keyIds().get(0))) {
        // The archive needs the key that this node writes under, even if no backup does.
        return Optional.of(store.keyIds().get(0));
      }
      return backupIds.stream()
          .sorted(
              Comparator.comparingLong(
                  id -> BackupId.parse(id).map(BackupId::earliestMs).orElse(0L)))
          .limit(PROBED_BACKUPS)
          .flatMap(backupId -> other.access(() -> keyIdOf(other, backupId)).stream())
          .filter(keyIds::contains)
          .findFirst();
    } finally {
      other.files().disconnect();
    }
  }

  private static Optional<String> keyIdOf(BackupStore store, String backupId) throws IOException {
    for (String name : store.files().list(backupId)) {
      if (name.endsWith(".qsnap")) {
        return store.keyIdOf(backupId, name);
      }
    }
    return Optional.empty();
  }

  public void apply(BackupConfig next) {
    if (next.hasSameStoreAs(current)) {
      store.useKeys(next.keys());
    } else {
      store.moveTo(next);
    }
    current = next;
  }
}
