package io.quorate.storage.background.backup.restore;

import io.quorate.client.admin.BackupInfo;
import io.quorate.internal.v1.BackupWork;
import io.quorate.internal.v1.CatalogView;
import io.quorate.model.catalog.BackupWorkKind;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.kv.RevertEffect;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.key.XxHash64;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Operation.Revise.Action;
import io.quorate.proto.op.RevisionLimits;
import io.quorate.proto.queue.QueueName;
import io.quorate.storage.background.backup.legacy.LegacyParts;
import io.quorate.storage.background.backup.rows.RoutedRows;
import io.quorate.storage.background.backup.rows.StateMerge;
import io.quorate.storage.background.backup.rows.WriteBatch;
import io.quorate.storage.background.backup.rows.WriteBatch.Destination;
import io.quorate.storage.background.backup.store.BackupCuts;
import io.quorate.storage.cluster.catalog.CounterFloors;
import io.quorate.storage.data.apply.state.HistoryHold.Holder;
import io.quorate.storage.data.apply.state.KeptRow;
import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.mvcc.MvccStore.KeyRange;
import io.quorate.storage.data.mvcc.MvccStore.KeyVersion;
import io.quorate.storage.data.mvcc.MvccStores.Row;
import io.quorate.storage.data.mvcc.Version;
import io.quorate.storage.data.snapshot.SnapshotReader;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Fills the new tenants of a restore in one group. It uses put-if-absent, so it can resume another
 * leader's attempt. The archived changes follow, in order. The keys keep their times, authors and
 * kept versions. Blocks; not thread-safe.
 */
final class NewTenantRestore {
  /** Archived changes are sorted in runs of this size, so that they make large blocks. */
  private static final int SORTED_RUN_BYTES = 2 << 20;

  private final BackupReader reader;
  private final BackupWork work;
  private final WriteBatch batch;
  private final RestoreTargets targets;
  private final RestoredLeases leases;
  private final DeferredKeys deferred;

  /** By tenant, a shard that has got kept versions. */
  private final Map<Integer, Destination> withKeptVersions = new TreeMap<>();

  /** Whether the group can store times, authors and kept versions. */
  private boolean isCopy;

  /** Keys restored from the backup, excluding those with a TTL or a lease. */
  private long writtenKeys;

  private long writtenHashes;

  NewTenantRestore(BackupReader reader, RestoreTargets targets, BackupInfo backup) {
    this.leases = new RestoredLeases(reader, targets, backup);
    this.deferred = new DeferredKeys(reader, targets, leases);
    this.reader = reader;
    this.work = reader.work;
    this.batch = reader.batch;
    this.targets = targets;
  }

  void run(BackupInfo backup, CatalogView catalog) {
    isCopy = FormatLevel.AUTHORS.isActiveIn(catalog);
    if (isCopy) {
      batch.copy();
    }
    // A restored cluster raises the revisions of whole groups, and nobody reads a trial's tenant.
    List<Destination> etcdTenants =
        BackupWorkKind.of(work) == BackupWorkKind.NEW_TENANT_RESTORE
            ? targets.etcdTenants(catalog).toList()
            : List.of();
    if (!etcdTenants.isEmpty()) {
      long floor = CounterFloors.revision(sourceRevision(backup), reader.group.clock().wallMs());
      etcdTenants.forEach(shard -> batch.revise(shard, Action.RAISE, floor));
    }
    addAll(backup, targets.ranges());
    deferred.write();
    leases.grantShared();
    batch.flush();
    // The history has the restored versions again, and lacks some between them.
    Stream<Destination> replayed =
        work.getRevisionsCount() == 0 ? Stream.empty() : withKeptVersions.values().stream();
    reader.compact(Stream.concat(replayed, etcdTenants.stream()));
  }

  /**
   * The highest revision of the source's groups. An owner's restore must not bring long revisions
   * to another group.
   */
  private long sourceRevision(BackupInfo backup) {
    List<String> groups = reader.source(backup).groups();
    long highest =
        LongStream.concat(
                backup.parts().stream()
                    .filter(part -> groups.isEmpty() || groups.contains(part.groupId()))
                    .mapToLong(part -> work.getRevisionsOrDefault(part.groupId(), part.revision())),
                work.getCut().getMovesList().stream()
                    .mapToLong(move -> work.getRevisionsOrDefault(move.getMove().getTarget(), 0)))
            .max()
            .orElse(0);
    return work.getTenant().getRestoredBy() != 0 && highest >= RevisionLimits.SHORT ? 0 : highest;
  }

  private void addAll(BackupInfo backup, List<KeyRange> ranges) {
    for (BackupInfo.Part part : BackupCuts.dataParts(backup)) {
      reader.store.run(() -> add(backup, part, ranges));
    }
    // Archived changes come after all keys, so that a key's last change wins.
    batch.flush();
    if (work.getRevisionsCount() == 0) {
      compare();
    }
    reader.store.run(() -> replay(backup));
  }

  /** Applies the archived changes. Each run is applied before the next one is sent. */
  private void replay(BackupInfo backup) throws IOException {
    SortedChanges run = new SortedChanges();
    reader.forEachChange(
        backup,
        targets,
        any -> true,
        (storeKey, version) -> {
          run.add(storeKey, version);
          if (run.bytes() >= SORTED_RUN_BYTES) {
            apply(run);
          }
        });
    apply(run);
  }

  private void apply(SortedChanges run) {
    run.byKey().forEach((storeKey, version) -> add(storeKey, version, Condition.ALWAYS));
    batch.flush();
    run.clear();
  }

  /** Fails unless the group's keys match the backup's in count and in the sum of their hashes. */
  private void compare() {
    long keys = 0;
    long hashes = 0;
    try (StateView view = reader.group.confirmedView()) {
      long revision = view.position().revision();
      reader.group.historyHolds().keep(Holder.READ_BACK, revision);
      List<KeyRange> ranges = RoutedRows.rows(targets.routes());
      StateMerge.SortedRows rows = StateMerge.rowsAt(view, revision, ranges);
      for (KeyVersion row = rows.next(); row != null; row = rows.next()) {
        batch.keyRead();
        if (!row.version().expires()) {
          keys++;
          hashes += hash(StoreKeys.keyOf(row.key()), row.version().value());
        }
      }
    } finally {
      reader.group.historyHolds().release(Holder.READ_BACK);
    }
    if (keys != writtenKeys || hashes != writtenHashes) {
      throw ErrorCode.BACKUP_DAMAGED.error(
          "the restored keys differ from the backup: %s keys, not %s".formatted(keys, writtenKeys));
    }
  }

  private static long hash(byte[] key, byte[] value) {
    return 31 * XxHash64.hash(key, 0, key.length) + XxHash64.hash(value, 0, value.length);
  }

  private void add(BackupInfo backup, BackupInfo.Part part, List<KeyRange> ranges)
      throws IOException {
    try (SnapshotReader file = reader.store.open(backup.backupId(), part.file())) {
      Iterator<Row> rows =
          LegacyParts.rows(file, backup, part, reader.source(backup).tenantId(), ranges);
      while (rows.hasNext()) {
        batch.keyRead();
        Row row = rows.next();
        reader.copied.add(StoreKeys.isKept(row.key()) ? 0 : 1);
        add(row.key(), row.versions().get(0), Condition.ABSENT);
      }
    }
  }

  /** Adds a write for a store key from the backup, if it belongs to this group. */
  private void add(byte[] storeKey, Version version, Condition condition) {
    byte[] key = StoreKeys.keyOf(storeKey);
    Destination place = targets.place(storeKey, key).orElse(null);
    if (place == null) {
      return;
    }
    if (!isCopy && (version.stamp().isKnown() || StoreKeys.isKept(place.shard()))) {
      throw ErrorCode.CONFLICT.error(
          "the backup has the authors of keys, which needs all storage nodes to be upgraded; finish the upgrade, and restore again");
    }
    deferred.remove(storeKey);
    if (StoreKeys.isKept(place.shard())) {
      withKeptVersions.putIfAbsent(
          place.tenantId(),
          new Destination(place.tenantId(), StoreKeys.routedShard(place.shard()), place.epoch()));
      add(place, KeptRow.read(key).restored().name(), version, condition);
    } else if (version.leaseId() == 0 || reader.isGone(version)) {
      add(place, key, version, condition);
    } else if (!RevertEffect.mayHoldLock(key, version.leaseId())
        && leases.has(storeKey, place, version.leaseId())) {
      leases.grant(storeKey, place, version.leaseId());
      add(place, key, version, condition);
    } else {
      // An archived change replaces an earlier version, and an earlier attempt may have written the
      // key.
      reader.write(place, key, null, Condition.ALWAYS);
      if (!QueueName.isPlace(key)) {
        deferred.add(storeKey, version);
      }
    }
  }

  private void add(Destination place, byte[] key, Version version, Condition condition) {
    boolean isGone = reader.isGone(version);
    if (isGone && condition instanceof Condition.Absent) {
      return;
    }
    if (condition instanceof Condition.Absent && !version.expires()) {
      writtenKeys++;
      writtenHashes += hash(key, version.value());
    }
    reader.write(place, key, isGone ? null : version, condition);
  }
}
