package io.quorate.storage.background.backup;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.quorate.proto.config.ConfigException;
import io.quorate.proto.error.QuorateException;
import io.quorate.storage.platform.config.BackupConfig;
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

  /** Rejects a new store that this node can't read. Writes nothing. */
  public void check(BackupConfig next) {
    BackupStore other = new BackupStore(next);
    if (next.hasSameStoreAs(current) || other.location().isEmpty()) {
      return;
    }
    String key = next.directory().isPresent() ? "backup.directory" : "backup.s3.bucket";
    // A lost network file system blocks its caller.
    FutureTask<?> probe =
        new FutureTask<>(() -> other.access(() -> new StoreMarker(other.files()).read()));
    new DefaultThreadFactory("backup-store-probe", true).newThread(probe).start();
    try {
      var unused = probe.get(PROBE_SECONDS, TimeUnit.SECONDS);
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

  public void apply(BackupConfig next) {
    if (next.hasSameStoreAs(current)) {
      store.useKeys(next.keys());
    } else {
      store.moveTo(next);
    }
    current = next;
  }
}
