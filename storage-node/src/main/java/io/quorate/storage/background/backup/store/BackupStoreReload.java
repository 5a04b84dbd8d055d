package io.quorate.storage.background.backup.store;

import io.quorate.runtime.settings.KeyFileGuard;
import io.quorate.storage.platform.config.BackupConfig;
import java.util.List;
import java.util.Optional;

/** Checks and applies the backup settings of a reload. For one thread at a time. */
public final class BackupStoreReload {
  private final BackupStore store;
  private final StoreProbe probe;
  private BackupConfig current;

  public BackupStoreReload(BackupStore store, BackupConfig current) {
    this.store = store;
    this.probe = new StoreProbe(store);
    this.current = current;
  }

  /**
   * Rejects a new store that this node can't read, and keys that can't read its backups. Writes
   * nothing.
   */
  public void check(BackupConfig next) {
    List<String> offered = next.keys().offeredKeyIds();
    List<String> dropped =
        current.keys().keyIds().stream().filter(id -> !offered.contains(id)).toList();
    Optional<String> neededKey = probe.neededAmong(dropped, next, next.hasSameStoreAs(current));
    if (neededKey.isPresent()) {
      throw KeyFileGuard.lacks("the list of backup keys", neededKey.get());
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
