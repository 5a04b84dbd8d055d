package io.quorate.model.backup;

import io.quorate.client.admin.BackupInfo;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.LeaseState;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Offline access to a backup store, without a cluster. Failures are QuorateExceptions. */
public interface StoredBackups {
  /** Complete backups, newest first. */
  List<BackupInfo> list();

  BackupInfo read(String backupId);

  /** Reads all files of a backup. */
  BackupInfo verify(String backupId);

  /**
   * Exports a tenant's keys from a backup, in the format of {@code quorate kv import}.
   *
   * @param tenant may be empty when the backup has one tenant
   * @return the number of keys
   */
  long extract(String backupId, String tenant, OutputStream lines);

  /**
   * Verifies a backup, and reads a tenant's keys that have not expired by now, in no order.
   *
   * @param tenant may be empty when the backup has one tenant
   */
  void forEachKey(String backupId, String tenant, KeySink sink);

  /** A tenant's leases in a backup, once for each group. Backups of 0.8.0 and earlier have none. */
  List<LeaseState> leases(String backupId, String tenant);

  /** Receives the keys of a backup. */
  interface KeySink {
    void accept(Entry entry) throws IOException;
  }

  /**
   * Opens backup stores. The storage node's jar provides this service; clients load it on demand.
   */
  interface Opener {
    /**
     * Opens a store.
     *
     * @param config a node's configuration file, which names the store and its key
     * @param directory the store's directory, instead of a configuration
     * @param keyFile the encryption keys of the directory's backups, if they are encrypted
     */
    StoredBackups open(Optional<Path> config, Optional<Path> directory, Optional<Path> keyFile);
  }
}
