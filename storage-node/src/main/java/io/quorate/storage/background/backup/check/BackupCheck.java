package io.quorate.storage.background.backup.check;

import io.quorate.client.admin.BackupInfo;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.proto.bytes.MalformedException;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.key.Shards;
import io.quorate.proto.op.Lifetime;
import io.quorate.proto.op.Limits;
import io.quorate.storage.background.backup.legacy.LegacyParts;
import io.quorate.storage.background.backup.store.BackupLedger;
import io.quorate.storage.background.backup.store.BackupStore;
import io.quorate.storage.data.apply.state.KeptRow;
import io.quorate.storage.data.apply.state.LeaseRow;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.mvcc.MvccStore.KeyRange;
import io.quorate.storage.data.mvcc.MvccStores.Row;
import io.quorate.storage.data.mvcc.Version;
import io.quorate.storage.data.snapshot.SnapshotReader;
import io.quorate.storage.platform.throttle.BackgroundThrottle;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;

/**
 * Tests a backup by reading it as a restore would, without writing a key. It compares each file
 * with its checksum, decrypts and decodes every row, and compares the rows with the manifest.
 * Blocks, with one block of a file in memory.
 *
 * @param cancelled checked for each block; true makes the call throw {@link CancellationException}
 */
public record BackupCheck(
    BackupStore store, BackgroundThrottle throttle, BooleanSupplier cancelled) {
  private static final int PACED_BYTES = 64 << 10;

  /**
   * Returns the manifest of an intact backup. The store's ledger gets the result.
   *
   * @throws QuorateException BACKUP_DAMAGED, BACKUP_KEY_UNKNOWN, or a failure of the store
   */
  public BackupInfo run(String backupId) {
    BackupInfo backup = store.verify(backupId, throttle, cancelled);
    try {
      requireRows(backup);
    } catch (QuorateException e) {
      store.ledger().noteFailure(backupId, e);
      throw e;
    }
    store.ledger().noteBackup(backupId, BackupLedger.State.PASSED, "");
    return backup;
  }

  /** Reads the rows of the parts that a manifest lists. The store need not have that manifest. */
  public void requireRows(BackupInfo backup) {
    requireRows(backup, (part, row) -> {});
  }

  /** Further checks of a backup, which fail it by throwing. */
  public interface Inspector {
    /** Gets each file before its rows are read. */
    default void opened(SnapshotReader file) {}

    /** Gets each row that has passed the other checks. */
    void row(BackupInfo.Part part, Row row);
  }

  /** Reads the rows as {@link #requireRows(BackupInfo)} does, and shows them to an inspector. */
  public void requireRows(BackupInfo backup, Inspector inspector) {
    long keys = 0;
    for (BackupInfo.Part part : backup.parts()) {
      store.run(() -> read(backup, part, inspector));
      keys += isCatalog(part) ? 0 : part.keys();
    }
    if (keys != backup.keys()) {
      throw damaged(backup, "its parts have %s keys, not %s".formatted(keys, backup.keys()));
    }
  }

  private static boolean isCatalog(BackupInfo.Part part) {
    return part.groupId().equals(CatalogKeys.GROUP);
  }

  private void read(BackupInfo backup, BackupInfo.Part part, Inspector inspector)
      throws IOException {
    Map<Integer, Integer> shardsByTenant = new HashMap<>();
    List<BackupInfo.Tenant> tenants = LegacyParts.tenants(backup);
    tenants.forEach(tenant -> shardsByTenant.put(tenant.tenantId(), tenant.shards()));
    try (SnapshotReader file = store.open(backup.backupId(), part.file())) {
      inspector.opened(file);
      if (!file.info().groupId().equals(part.groupId())) {
        throw damaged(backup, part.file() + " has the keys of group " + file.info().groupId());
      }
      // A restore finds rows by the file's index, so the test does too.
      List<KeyRange> all = List.of(new KeyRange(new byte[0], StoreKeys.endOfTenants()));
      int onlyTenant = tenants.isEmpty() ? 0 : tenants.get(0).tenantId();
      Iterator<Row> rows =
          isCatalog(part) ? file.rows() : LegacyParts.rows(file, backup, part, onlyTenant, all);
      byte[] previous = new byte[0];
      long keys = 0;
      int unpaced = 0;
      while (rows.hasNext()) {
        Row row = rows.next();
        if (row.key().length < StoreKeys.PREFIX_BYTES
            || row.versions().isEmpty()
            || Arrays.compareUnsigned(previous, row.key()) >= 0
            || !(isCatalog(part) ? isRecord(row) : isRouted(row, backup, shardsByTenant))) {
          throw damaged(backup, part.file() + " has a row that does not belong there");
        }
        inspector.row(part, row);
        previous = row.key();
        keys += StoreKeys.isKept(row.key()) || LeaseRow.isRow(row.key()) ? 0 : 1;
        unpaced += row.key().length + valueBytes(row);
        if (unpaced >= PACED_BYTES) {
          throttle.pass(unpaced, cancelled);
          unpaced = 0;
        }
      }
      if (keys != part.keys()) {
        throw damaged(backup, "%s has %s keys, not %s".formatted(part.file(), keys, part.keys()));
      }
    } catch (MalformedException e) {
      throw ErrorCode.BACKUP_DAMAGED.error(
          "backup %s can't be used: %s has a malformed row"
              .formatted(backup.backupId(), part.file()),
          e);
    }
  }

  private static int valueBytes(Row row) {
    Version version = row.versions().get(0);
    return version.isDeleted() ? 0 : version.value().length;
  }

  private static boolean isRecord(Row row) {
    String name = new String(StoreKeys.keyOf(row.key()), StandardCharsets.UTF_8);
    return StoreKeys.isOwn(row.key()) && CatalogKeys.RESTORED.stream().anyMatch(name::startsWith);
  }

  /** Whether a row is within the limits, and in the shard that its key hashes to. */
  private static boolean isRouted(
      Row row, BackupInfo backup, Map<Integer, Integer> shardsByTenant) {
    if (LeaseRow.isRow(row.key())) {
      LeaseRow lease = LeaseRow.read(row.key(), row.versions().getFirst().value());
      return lease.leaseId() > 0
          && Lifetime.isValidTtl(lease.ttlMs())
          && (backup.shards() == 0 || shardsByTenant.containsKey(lease.tenantId()));
    }
    Integer shards = shardsByTenant.get(StoreKeys.tenantOf(row.key()));
    if (shards == null) {
      // A whole group also has tenants that were just being created or purged. No restore reads
      // them.
      return backup.shards() == 0 && !StoreKeys.isOwn(row.key());
    }
    byte[] name = StoreKeys.keyOf(row.key());
    byte[] key = StoreKeys.isKept(row.key()) ? KeptRow.read(name).key() : name;
    return key.length <= Limits.MAX_KEY_BYTES
        && valueBytes(row) <= Limits.MAX_VALUE_BYTES
        && Shards.shardOf(key, shards) == StoreKeys.routedShard(StoreKeys.shardOf(row.key()));
  }

  private static QuorateException damaged(BackupInfo backup, String what) {
    return ErrorCode.BACKUP_DAMAGED.error(
        "backup " + backup.backupId() + " can't be used: " + what);
  }
}
