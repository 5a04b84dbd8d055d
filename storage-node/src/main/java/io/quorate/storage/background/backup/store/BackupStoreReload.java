package io.quorate.storage.background.backup.store;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.quorate.proto.config.ConfigException;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.platform.config.BackupConfig;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Checks and applies the backup settings of a reload. For one thread at a time. */
public final class BackupStoreReload {
  /** Longer than the retries of an S3 call, whose error says more than a timeout. */
  private static final long PROBE_SECONDS = 15;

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
    Optional<String> droppedKey =
        current.keys().keyIds().stream()
            .findFirst()
            .filter(id -> !next.keys().keyIds().contains(id));
    if ((next.hasSameStoreAs(current) && droppedKey.isEmpty()) || other.location().isEmpty()) {
      return;
    }
    String key = next.directory().isPresent() ? "backup.directory" : "backup.s3.bucket";
    // A lost network file system blocks its caller.
    FutureTask<Boolean> probe = new FutureTask<>(() -> hasOwnBackups(other));
    new DefaultThreadFactory("backup-store-probe", true).newThread(probe).start();
    try {
      if (probe.get(PROBE_SECONDS, TimeUnit.SECONDS) && droppedKey.isPresent()) {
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

  /** Whether this is the cluster's store or a copy of it, and has backups. */
  private boolean hasOwnBackups(BackupStore other) {
    try {
      return other
              .access(() -> new StoreMarker(other.files()).read())
              .equals(Optional.of(store.expectedId()))
          && !other.backupIds().isEmpty();
    } finally {
      other.files().disconnect();
    }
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
