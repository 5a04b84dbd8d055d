package io.quorate.storage.background.backup.restore;

import io.quorate.client.admin.BackupInfo;
import io.quorate.internal.v1.BackupWork;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.Cut;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.RestoreDifferences;
import io.quorate.model.backup.RestoreTally;
import io.quorate.model.catalog.BackupWorkKind;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.catalog.MoveCodec;
import io.quorate.proto.op.Condition;
import io.quorate.proto.op.Operation.Revise.Action;
import io.quorate.storage.background.backup.replay.ArchiveReplay;
import io.quorate.storage.background.backup.rows.JobPause;
import io.quorate.storage.background.backup.rows.WriteBatch;
import io.quorate.storage.background.backup.rows.WriteBatch.Destination;
import io.quorate.storage.background.backup.store.BackupCuts;
import io.quorate.storage.background.backup.store.BackupStore;
import io.quorate.storage.background.backup.store.BackupTenants;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.mvcc.MvccStores.Row;
import io.quorate.storage.data.mvcc.Version;
import io.quorate.storage.platform.throttle.BackgroundThrottle;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Restores one group's share of a backup on the group's leader, through the Raft log. Not
 * thread-safe; blocks, with a few batches of keys in memory.
 *
 * <p>{@link NewTenantRestore} and {@link InPlaceRestore} decide what to write. Both leave out
 * expired keys and Quorate's locks.
 */
public final class BackupReader {
  final BackupStore store;
  final Group group;
  final BackupWork work;
  final WriteBatch batch;
  final LongAdder copied;
  final RestoreTally tally = new RestoreTally();
  private final long savedRevision;
  private final BooleanSupplier cancelled;
  private long leastPauseMs;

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
    RestoreTargets targets = new RestoreTargets(work, backup, group.groupId(), catalog);
    if (FormatLevel.LARGE_DATA.isActiveIn(catalog)) {
      batch.useBlocks();
    }
    if (!BackupWorkKind.of(work).isInPlace()) {
      new NewTenantRestore(this, targets, backup).run(backup, catalog);
      return;
    }
    var inPlace = new InPlaceRestore(this, targets, backup, group.groupId(), savedRevision);
    if (work.getPlanning()) {
      leastPauseMs = store.access(() -> inPlace.plan(targets.ranges()));
      return;
    }
    batch.recordAs(job, catalog);
    List<JobPause> pauses =
        targets
            .routes()
            .map(route -> new JobPause(group, route.getTenantId(), job.getJobId()))
            .distinct()
            .toList();
    if (work.getPauses()) {
      batch.writeWithin(pauses, catalog);
    }
    store.run(() -> inPlace.run(targets.ranges(), FormatLevel.UNDO.isActiveIn(catalog)));
    if (work.getPauses()) {
      pauses.forEach(pause -> pause.outlast(work.getLeastPauseMs(), cancelled));
    } else {
      compact(targets.etcdTenants(catalog).filter(this::isTracked));
    }
  }

  /** What the plan of a restore in place has found: see {@link PausePlan#check}. */
  public long leastPauseMs() {
    return leastPauseMs;
  }

  /** Finds what an in-place restore would change in this group now, and writes nothing. */
  public void preview(CatalogView catalog) {
    BackupInfo backup = store.read(work.getBackupId());
    RestoreTargets targets = new RestoreTargets(work, backup, group.groupId(), catalog);
    store.run(() ->
        new InPlaceRestore(this, targets, backup, group.groupId(), 0).preview(targets.ranges()));
  }

  /** What a restore or its preview has found so far. A new tenant has only skipped keys. */
  public RestoreDifferences differences() {
    return tally.result();
  }

  private boolean isTracked(Destination shard) {
    return group.machine().tenantRevision(shard.tenantId()).isTracked();
  }

  void compact(Stream<Destination> shards) {
    shards.forEach(shard -> batch.revise(shard, Action.COMPACT, 0));
  }

  /**
   * Passes the archived changes of the restored keys to the sink, if this is a point-in-time
   * restore.
   *
   * @param groups selects among the groups that have the keys at that time
   */
  void forEachChange(
      BackupInfo backup,
      RestoreTargets targets,
      Predicate<String> groups,
      BiConsumer<byte[], Version> sink)
      throws IOException {
    forEachRow(
        backup,
        groups,
        row -> {
          if (targets.place(row.key(), StoreKeys.keyOf(row.key())).isPresent()) {
            sink.accept(row.key(), row.versions().getFirst());
          }
        });
  }

  /** As {@link #forEachChange}, with the changes of all keys and leases of those groups. */
  void forEachRow(BackupInfo backup, Predicate<String> groups, Consumer<Row> sink)
      throws IOException {
    Cut.Builder cut = work.getCut().toBuilder().clearGroups();
    work.getRevisionsMap()
        .forEach((groupId, until) -> {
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
              sink.accept(row);
            });
  }

  /** The backup without the parts that have none of the restored keys. */
  BackupInfo narrowed(BackupInfo backup) {
    return BackupCuts.narrowed(
        backup, work.getTenant().getShards() == 0 ? 0 : source(backup).tenantId());
  }

  BackupInfo.Tenant source(BackupInfo backup) {
    return backup.shards() == 0 && work.getTenant().getShards() == 0
        ? new BackupInfo.Tenant("", 0, 0)
        : BackupTenants.source(backup, work.getSource());
  }

  /** Whether a backup's version is a deletion, or has expired. */
  boolean isGone(Version version) {
    return version.isDeleted() || (version.expires() && version.hasExpired(group.clock().wallMs()));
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
    return version.expires() ? version.ttlMs(group.clock().wallMs()) : 0;
  }
}
