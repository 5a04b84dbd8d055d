package io.quorate.storage.background.backup.restore;

import com.google.common.base.Suppliers;
import io.quorate.client.admin.BackupInfo;
import io.quorate.proto.op.LeaseIds;
import io.quorate.storage.background.backup.rows.WriteBatch.Destination;
import io.quorate.storage.background.backup.store.BackupContents;
import io.quorate.storage.data.apply.state.LeaseRow;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.mvcc.MvccStores.Row;
import io.quorate.storage.data.mvcc.Version;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Grants the leases of a restore again, with their ids and their whole TTLs. It reads those that
 * were live in the restored state when it first needs one. Blocks; not thread-safe.
 */
final class RestoredLeases {
  private final BackupReader reader;
  private final RestoreTargets targets;
  private final Supplier<Map<Name, Long>> ttls;

  /**
   * @param tenantId in the backup
   */
  private record Name(int tenantId, long leaseId) {}

  RestoredLeases(BackupReader reader, RestoreTargets targets, BackupInfo backup) {
    this.reader = reader;
    this.targets = targets;
    this.ttls = Suppliers.memoize(() -> reader.store.access(() -> read(backup)));
  }

  private Map<Name, Long> read(BackupInfo backup) throws IOException {
    Map<Name, Long> live = new HashMap<>();
    Consumer<Row> sink =
        row -> {
          if (LeaseRow.isRow(row.key()) && targets.restores(StoreKeys.subjectOf(row.key()))) {
            Version version = row.versions().getFirst();
            Name name = new Name(StoreKeys.subjectOf(row.key()), LeaseRow.idOf(row.key()));
            if (version.isDeleted()) {
              live.remove(name);
            } else {
              live.put(name, LeaseRow.read(row.key(), version.value()).ttlMs());
            }
          }
        };
    new BackupContents(reader.store, reader.narrowed(backup))
        .forEachLeaseRow(reader.source(backup).tenantId(), sink);
    reader.forEachRow(backup, _ -> true, sink);
    return live;
  }

  /**
   * The TTL of the lease of a backup's key; 0 if it has ended, or the backup is too old to have it.
   */
  long ttlMs(byte[] storeKey, long leaseId) {
    return ttls.get().getOrDefault(new Name(StoreKeys.tenantOf(storeKey), leaseId), 0L);
  }

  /** Whether the lease of a backup's key can be granted for its shard. */
  boolean has(byte[] storeKey, Destination place, long leaseId) {
    return LeaseIds.takes(leaseId, place.shard()) && ttlMs(storeKey, leaseId) > 0;
  }

  /** Grants a lease that it {@link #has}. The next write must be the put of the key. */
  void grant(byte[] storeKey, Destination place, long leaseId) {
    reader.batch.grant(place, leaseId, ttlMs(storeKey, leaseId));
  }

  /**
   * Grants the tenant-wide leases of the tenants that have other groups too. A renewal ends a lease
   * that one group lacks, and no group knows which of them the others' keys need.
   */
  void grantShared() {
    Map<Integer, Destination> shared = targets.inSeveralGroups();
    if (shared.isEmpty()) {
      return;
    }
    ttls.get()
        .forEach((name, ttlMs) -> {
          Destination place = shared.get(name.tenantId());
          if (place != null && !LeaseIds.isOfShard(name.leaseId())) {
            reader.batch.grant(place, name.leaseId(), ttlMs);
            reader.batch.sendIfFull();
          }
        });
  }
}
