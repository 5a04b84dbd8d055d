package io.quorate.storage.background.backup.store;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.quorate.proto.config.ConfigException;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.platform.config.BackupConfig;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Examines a store before its settings or keys change. Thread-safe; blocks, within a limit. */
public final class StoreProbe {
  /** Longer than the retries of an S3 call, whose error says more than a timeout. */
  private static final long PROBE_SECONDS = 15;

  private final BackupStore store;
  private final NeededKeys needed = new NeededKeys();

  public StoreProbe(BackupStore store) {
    this.store = store;
  }

  /**
   * Reads a configured store, and describes one of some keys that it needs.
   *
   * @param isSame whether it is the store in force
   * @throws ConfigException if it can't be read in time
   */
  public Optional<String> neededAmong(List<String> dropped, BackupConfig next, boolean isSame) {
    BackupStore other = new BackupStore(next);
    if ((isSame && dropped.isEmpty()) || other.location().isEmpty()) {
      return Optional.empty();
    }
    String key = next.directory().isPresent() ? "backup.directory" : "backup.s3.bucket";
    // A lost network file system blocks its caller.
    FutureTask<Optional<String>> probe = new FutureTask<>(() -> neededKey(other, isSame, dropped));
    new DefaultThreadFactory("backup-store-probe", true).newThread(probe).start();
    try {
      return probe.get(PROBE_SECONDS, TimeUnit.SECONDS);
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
  private Optional<String> neededKey(BackupStore other, boolean isSame, List<String> keyIds) {
    try {
      if (isSame) {
        // An unmounted store must not seem to need no key.
        other.expect(store.expectedId());
        other.requireIdentity();
      }
      boolean isOwn =
          isSame
              || other
                  .access(() -> new StoreMarker(other.files()).read())
                  .equals(Optional.of(store.expectedId()));
      if (!isOwn || keyIds.isEmpty() || other.backupIds().isEmpty()) {
        return Optional.empty();
      }
      String writing = store.keyIds().get(0);
      // The archive needs the key that this node writes under, even if no file does yet.
      return keyIds.contains(writing) && store.isAccepted(writing)
          ? Optional.of("key %s, which the store's backups need".formatted(writing))
          : other.access(() -> needed.find(other, keyIds));
    } finally {
      other.files().disconnect();
    }
  }
}
