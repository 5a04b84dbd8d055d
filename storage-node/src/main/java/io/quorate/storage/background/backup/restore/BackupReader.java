package io.quorate.storage.background.backup.restore;

import com.google.protobuf.UnsafeByteOperations;
import io.quorate.client.admin.BackupInfo;
import io.quorate.internal.v1.BackupWork;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.Cut;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.RestoreDifferences;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.proto.backup.RestoreTally;
import io.quorate.proto.catalog.BackupWorks;
import io.quorate.proto.catalog.EtcdTenants;
import io.quorate.proto.catalog.FormatLevel;
import io.quorate.proto.catalog.MoveCodec;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.key.KeyPrefix;
import io.quorate.proto.key.Shards;
import io.quorate.proto.key.XxHash64;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.Operation.Revise.Action;
import io.quorate.proto.op.RevisionLimits;
import io.quorate.storage.background.backup.legacy.LegacyParts;
import io.quorate.storage.background.backup.replay.ArchiveReplay;
import io.quorate.storage.background.backup.rows.RoutedRows;
import io.quorate.storage.background.backup.rows.StateMerge;
import io.quorate.storage.background.backup.rows.WriteBatch;
import io.quorate.storage.background.backup.rows.WriteBatch.Destination;
import io.quorate.storage.background.backup.store.BackupCuts;
import io.quorate.storage.background.backup.store.BackupStore;
import io.quorate.storage.background.backup.store.BackupTenants;
import io.quorate.storage.cluster.catalog.CounterFloors;
import io.quorate.storage.data.apply.state.HistoryHold.Holder;
import io.quorate.storage.data.apply.state.KeptRow;
import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.mvcc.MvccStore.KeyRange;
import io.quorate.storage.data.mvcc.MvccStore.KeyVersion;
import io.quorate.storage.data.mvcc.MvccStores.Row;
import io.quorate.storage.data.mvcc.Version;
import io.quorate.storage.data.snapshot.SnapshotReader;
import io.quorate.storage.platform.throttle.BackgroundThrottle;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Restores one group's share of a backup on the group's leader, through the Raft log. Not
 * thread-safe; blocks, with a few batches of keys in memory.
 *
 * <p>A restore into a new tenant uses put-if-absent, so it can resume another leader's attempt; an
 * in-place restore writes only what differs. The archived changes follow, in order. Keys with a
 * lease are skipped, since leases are not restored; so are expired keys.
 *
 * <p>A new tenant gets the keys' times, authors and kept versions. An in-place restore is a change
 * by its job, so it adds to the versions that the tenant has.
 */
public final class BackupReader {
  /** Archived changes are sorted in runs of this size, so that they make large blocks. */
  private static final int SORTED_RUN_BYTES = 2 << 20;

  final BackupStore store;
  final Group group;
  final BackupWork work;
  final WriteBatch batch;
  final LongAdder copied;
  final RestoreTally tally = new RestoreTally();
  private final long savedRevision;
  private final BooleanSupplier cancelled;

  /** Keyed by the tenant's id in the backup. */
  private final Map<Integer, Target> targets = new HashMap<>();

  /** By tenant, a shard that has got kept versions. */
  private final Map<Integer, Destination> withKeptVersions = new TreeMap<>();

  /** Whether the group can store times, authors and kept versions. */
  private boolean isCopy;

  /** Keys restored from the backup, excluding those with a TTL. */
  private long writtenKeys;

  private long writtenHashes;

  /** The destination tenant, the source's shard count, and the routes that this group holds. */
  private record Target(TenantRecord tenant, int shardsBefore, List<ShardRangeRecord> routes) {}

  /**
   * Creates a reader for one group.
   *
   * @param cancelled checked before each batch; true makes {@link #restore} throw {@link
   *     CancellationException}
   * @param copied counts the keys that are read
   * @param savedRevision for an in-place restore: the revision at which the group's current keys
   *     were backed up
   */
  public BackupReader(
      BackupStore store,
      Group group,
      BackupWork work,
      BackgroundThrottle throttle,
      BooleanSupplier cancelled,
      LongAdder copied,
      long savedRevision) {
    this.savedRevision = savedRevision;
    this.cancelled = cancelled;
    this.store = store;
    this.group = group;
    this.work = work;
    this.batch = new WriteBatch(group, throttle, cancelled, System::nanoTime);
    this.copied = copied;
  }

  /** Writes the keys whose shards are in this group. */
  public void restore(JobRecord job, CatalogView catalog) {
    BackupInfo backup = store.read(work.getBackupId());
    addTargets(backup, group.groupId(), catalog);
    if (FormatLevel.LARGE_DATA.isActiveIn(catalog)) {
      batch.useBlocks();
    }
    List<KeyRange> ranges = ranges();
    if (work.getOverwrite()) {
      batch.recordAs(job, catalog);
      var inPlace = new InPlaceRestore(this, backup, group.groupId(), savedRevision);
      store.run(() -> inPlace.run(ranges, FormatLevel.UNDO.isActiveIn(catalog)));
      compact(etcdTenants(catalog).filter(this::isTracked));
      return;
    }
    isCopy = FormatLevel.AUTHORS.isActiveIn(catalog);
    if (isCopy) {
      batch.copy();
    }
    boolean isNewTenant = work.getTenant().getShards() > 0 && !work.getTrial();
    if (isNewTenant) {
      long floor = CounterFloors.revision(sourceRevision(backup), group.clock().wallMs());
      etcdTenants(catalog).forEach(shard -> batch.revise(shard, Action.RAISE, floor));
    }
    addAll(backup, ranges);
    // The history has the restored versions again, and lacks some between them.
    Stream<Destination> replayed =
        work.getRevisionsCount() == 0 ? Stream.empty() : withKeptVersions.values().stream();
    compact(Stream.concat(replayed, isNewTenant ? etcdTenants(catalog) : Stream.empty()));
  }

  /** Finds what an in-place restore would change in this group now, and writes nothing. */
  public void preview(CatalogView catalog) {
    BackupInfo backup = store.read(work.getBackupId());
    addTargets(backup, group.groupId(), catalog);
    store.run(() -> new InPlaceRestore(this, backup, group.groupId(), 0).preview(ranges()));
  }

  /** What an in-place restore or its preview has found so far. */
  public RestoreDifferences differences() {
    return tally.result();
  }

  /** A job excludes moves, but a preview could take a shard that has left for an empty one. */
  void requireShards(StateView view) {
    boolean hasAll =
        targets.values().stream()
            .flatMap(target -> target.routes().stream())
            .allMatch(
                route ->
                    shards(route)
                        .allMatch(
                            shard -> view.ownership().since(route.getTenantId(), shard) != 0));
    if (!hasAll) {
      throw ErrorCode.UNAVAILABLE.error("its shards are moving");
    }
  }

  private static IntStream shards(ShardRangeRecord route) {
    return IntStream.rangeClosed(route.getFirstShard(), route.getLastShard());
  }

  /**
   * The restored tenants that are served by etcd's API. Their caches outlive a restore. They reload
   * only if the tenant's revision is above theirs, and their own revision is compacted.
   */
  private Stream<Destination> etcdTenants(CatalogView catalog) {
    return targets.values().stream()
        .filter(
            target ->
                EtcdTenants.isServed(target.tenant()) && FormatLevel.ETCD_API.isActiveIn(catalog))
        .map(
            target ->
                new Destination(
                    target.tenant().getTenantId(), 0, target.routes().get(0).getEpoch()));
  }

  /**
   * The highest revision of the source's groups. An owner's restore must not bring long revisions
   * to another group.
   */
  private long sourceRevision(BackupInfo backup) {
    List<String> groups = source(backup).groups();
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

  private boolean isTracked(Destination shard) {
    return group.machine().tenantRevision(shard.tenantId()).isTracked();
  }

  private void compact(Stream<Destination> shards) {
    shards.forEach(shard -> batch.revise(shard, Action.COMPACT, 0));
  }

  private void addAll(BackupInfo backup, List<KeyRange> ranges) {
    for (BackupInfo.Part part : BackupCuts.dataParts(backup)) {
      store.run(() -> add(backup, part, ranges));
    }
    // Archived changes come after all keys, so that a key's last change wins.
    batch.flush();
    if (work.getRevisionsCount() == 0) {
      compare();
    }
    store.run(() -> replay(backup));
  }

  /** Applies the archived changes. Each run is applied before the next one is sent. */
  private void replay(BackupInfo backup) throws IOException {
    SortedChanges run = new SortedChanges();
    forEachChange(
        backup,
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

  /**
   * Passes the archived changes of the restored keys to the sink, if this is a point-in-time
   * restore.
   *
   * @param groups selects among the groups that have the keys at that time
   */
  void forEachChange(BackupInfo backup, Predicate<String> groups, BiConsumer<byte[], Version> sink)
      throws IOException {
    Cut.Builder cut = work.getCut().toBuilder().clearGroups();
    work.getRevisionsMap()
        .forEach(
            (groupId, until) -> {
              if (groups.test(groupId)) {
                // A job that an earlier version began has no cut, and its files have no history
                // ids.
                cut.putGroups(
                    groupId, work.getCut().getGroupsOrDefault(groupId, MoveCodec.point(until, 0)));
              }
            });
    new ArchiveReplay(store, narrowed(backup))
        .forEach(
            cut.build(),
            cancelled,
            row -> {
              batch.keyRead();
              if (place(row.key(), StoreKeys.keyOf(row.key())).isPresent()) {
                sink.accept(row.key(), row.versions().get(0));
              }
            });
  }

  /** The backup without the parts that have none of the restored keys. */
  BackupInfo narrowed(BackupInfo backup) {
    return BackupCuts.narrowed(
        backup, work.getTenant().getShards() == 0 ? 0 : source(backup).tenantId());
  }

  /** Whether any of the restored shards was in another group before. */
  boolean hasMovedShards() {
    return targets.values().stream()
        .flatMap(target -> target.routes().stream())
        .anyMatch(route -> route.getHandoversCount() > 0);
  }

  /**
   * Fails if any group has more changes since the backup than an in-place restore can buffer. This
   * must be known before the first group starts.
   */
  public void requireFewChanges(CatalogView catalog) {
    BackupInfo backup = store.read(work.getBackupId());
    for (String groupId : BackupWorks.groups(work)) {
      targets.clear();
      addTargets(backup, groupId, catalog);
      if (!targets.isEmpty()) {
        store.run(new InPlaceRestore(this, backup, groupId, savedRevision)::readChanges);
      }
    }
  }

  private void addTargets(BackupInfo backup, String groupId, CatalogView catalog) {
    if (work.getTenant().getShards() > 0) {
      BackupInfo.Tenant source = source(backup);
      addTarget(source.tenantId(), work.getTenant(), source.shards(), groupId, catalog);
      return;
    }
    // A tenant created during or after the backup may lack keys in it; only the archive has all.
    boolean hasAll = work.getUntilMs() != 0 && !work.getOverwrite();
    for (TenantRecord tenant : catalog.getTenantsList()) {
      if (tenant.getShards() > 0 && (hasAll || BackupTenants.hasTenant(backup, tenant))) {
        addTarget(tenant.getTenantId(), tenant, tenant.getShards(), groupId, catalog);
      }
    }
  }

  BackupInfo.Tenant source(BackupInfo backup) {
    return backup.shards() == 0 && work.getTenant().getShards() == 0
        ? new BackupInfo.Tenant("", 0, 0)
        : BackupTenants.source(backup, work.getSource());
  }

  /** Fails unless the group's keys match the backup's in count and in the sum of their hashes. */
  private void compare() {
    long keys = 0;
    long hashes = 0;
    try (StateView view = group.confirmedView()) {
      long revision = view.position().revision();
      group.historyHolds().keep(Holder.READ_BACK, revision);
      List<KeyRange> ranges =
          RoutedRows.rows(targets.values().stream().flatMap(target -> target.routes().stream()));
      StateMerge.SortedRows rows = StateMerge.rowsAt(view, revision, ranges);
      for (KeyVersion row = rows.next(); row != null; row = rows.next()) {
        batch.keyRead();
        if (row.version().expiresAtMs() == 0) {
          keys++;
          hashes += hash(StoreKeys.keyOf(row.key()), row.version().value());
        }
      }
    } finally {
      group.historyHolds().release(Holder.READ_BACK);
    }
    if (keys != writtenKeys || hashes != writtenHashes) {
      throw ErrorCode.BACKUP_DAMAGED.error(
          "the restored keys differ from the backup: %s keys, not %s".formatted(keys, writtenKeys));
    }
  }

  private static long hash(byte[] key, byte[] value) {
    return 31 * XxHash64.hash(key, 0, key.length) + XxHash64.hash(value, 0, value.length);
  }

  private void addTarget(
      int before, TenantRecord tenant, int shardsBefore, String groupId, CatalogView catalog) {
    List<ShardRangeRecord> routes = RoutedRows.routes(tenant, groupId, catalog);
    if (!routes.isEmpty()) {
      targets.put(before, new Target(tenant, shardsBefore, routes));
    }
  }

  /** The store key ranges to read, ascending. */
  private List<KeyRange> ranges() {
    // Each block of a file is checked against all ranges, so a group's many shards are read whole.
    boolean isNarrowed =
        work.getOverwrite() && work.getTenant().getShards() > 0 && !work.getPrefix().isEmpty();
    return targets.entrySet().stream()
        .flatMap(target -> isNarrowed ? rangesOfPrefix(target) : ranges(target))
        .filter(range -> !work.getOverwrite() || StoreKeys.isUserKey(range.start()))
        .sorted((left, right) -> Arrays.compareUnsigned(left.start(), right.start()))
        .toList();
  }

  private Stream<KeyRange> rangesOfPrefix(Map.Entry<Integer, Target> entry) {
    byte[] prefix = work.getPrefix().toByteArray();
    return entry.getValue().routes().stream()
        .flatMapToInt(BackupReader::shards)
        .mapToObj(
            shard ->
                new KeyRange(
                    StoreKeys.of(entry.getKey(), shard, prefix),
                    StoreKeys.endOf(entry.getKey(), shard, KeyPrefix.end(prefix))));
  }

  /** The key ranges to read from the files: all of the tenant's if the shard count differs. */
  private static Stream<KeyRange> ranges(Map.Entry<Integer, Target> entry) {
    Target target = entry.getValue();
    int before = entry.getKey();
    return target.tenant().getShards() == target.shardsBefore()
        ? target.routes().stream()
            .flatMap(
                route ->
                    StoreKeys.rowsOf(before, route.getFirstShard(), route.getLastShard()).stream())
        : StoreKeys.rowsOf(before, 0, target.shardsBefore() - 1).stream();
  }

  private void add(BackupInfo backup, BackupInfo.Part part, List<KeyRange> ranges)
      throws IOException {
    try (SnapshotReader reader = store.open(backup.backupId(), part.file())) {
      Iterator<Row> rows =
          LegacyParts.rows(reader, backup, part, source(backup).tenantId(), ranges);
      while (rows.hasNext()) {
        batch.keyRead();
        Row row = rows.next();
        copied.add(StoreKeys.isKept(row.key()) ? 0 : 1);
        add(row.key(), row.versions().get(0), Condition.ABSENT);
      }
    }
  }

  /** Adds a write for a store key from the backup, if it belongs to this group. */
  private void add(byte[] storeKey, Version version, Condition condition) {
    byte[] key = StoreKeys.keyOf(storeKey);
    Destination place = place(storeKey, key).orElse(null);
    if (place == null) {
      return;
    }
    if (!isCopy && (version.stamp().isKnown() || StoreKeys.isKept(place.shard()))) {
      throw ErrorCode.CONFLICT.error(
          "the backup has the authors of keys, which needs all storage nodes to be upgraded; finish the upgrade, and restore again");
    }
    if (StoreKeys.isKept(place.shard())) {
      withKeptVersions.putIfAbsent(
          place.tenantId(),
          new Destination(place.tenantId(), StoreKeys.routedShard(place.shard()), place.epoch()));
      add(place, KeptRow.read(key).restored().name(), version, condition);
    } else {
      add(place, key, version, condition);
    }
  }

  private void add(Destination place, byte[] key, Version version, Condition condition) {
    boolean isGone = isGone(version);
    if (isGone && condition == Condition.ABSENT) {
      return;
    }
    if (condition == Condition.ABSENT && version.expiresAtMs() == 0) {
      writtenKeys++;
      writtenHashes += hash(key, version.value());
    }
    write(place, key, isGone ? null : version, condition);
  }

  /**
   * Returns the destination of a key or a kept version, or empty if this group does not restore it.
   */
  public Optional<Destination> place(byte[] storeKey, byte[] name) {
    boolean isKept = StoreKeys.isKept(storeKey);
    byte[] key = isKept ? KeptRow.read(name).key() : name;
    Target target = targets.get(StoreKeys.tenantOf(storeKey));
    if (target == null
        || (isKept && work.getOverwrite())
        || !UnsafeByteOperations.unsafeWrap(key).startsWith(work.getPrefix())) {
      return Optional.empty();
    }
    int shard = Shards.shardOf(key, target.tenant().getShards());
    for (ShardRangeRecord route : target.routes()) {
      if (route.getFirstShard() <= shard && shard <= route.getLastShard()) {
        return Optional.of(
            new Destination(
                route.getTenantId(),
                isKept ? StoreKeys.keptShard(shard) : shard,
                route.getEpoch()));
      }
    }
    return Optional.empty();
  }

  /** Whether a key is skipped: it is deleted, has a lease, or has expired. */
  boolean isGone(Version version) {
    return version.isDeleted()
        || version.leaseId() != 0
        || (version.expiresAtMs() != 0 && version.expiresAtMs() <= group.clock().wallMs());
  }

  /**
   * Adds a write.
   *
   * @param version null: the key is deleted
   */
  void write(Destination place, byte[] key, @Nullable Version version, Condition condition) {
    if (version == null) {
      batch.delete(place, key, condition);
      return;
    }
    batch.put(place, key, version, ttlMs(version), condition);
  }

  /** The remaining TTL of a backup's version; 0 if it has none. */
  long ttlMs(Version version) {
    return version.expiresAtMs() == 0
        ? 0
        : Math.max(Limits.MIN_TTL_MS, version.expiresAtMs() - group.clock().wallMs());
  }
}
