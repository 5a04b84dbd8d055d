package io.quorate.storage.backup;

import com.google.protobuf.ByteString;
import io.quorate.client.admin.BackupInfo;
import io.quorate.internal.v1.BackupPart;
import io.quorate.internal.v1.BackupSchedule;
import io.quorate.internal.v1.BackupWork;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.JobRecord;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.proto.catalog.BackupWorks;
import io.quorate.proto.catalog.CatalogKeys;
import io.quorate.proto.key.KeyPrefix;
import io.quorate.storage.apply.StateView;
import io.quorate.storage.apply.StoreKeys;
import io.quorate.storage.group.Group;
import io.quorate.storage.group.OwnKeys;
import io.quorate.storage.group.ShardCursor;
import io.quorate.storage.mvcc.MvccStore.KeyRange;
import io.quorate.storage.mvcc.MvccStore.KeyVersion;
import io.quorate.storage.mvcc.MvccStore.ScanBudget;
import io.quorate.storage.snapshot.BackgroundThrottle;
import io.quorate.storage.snapshot.SnapshotMetadata;
import io.quorate.storage.snapshot.SnapshotWriter;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

/**
 * Writes backups. Each group's leader writes a file with its keys of the tenant, at one revision
 * and without pausing requests; the leader of {@code meta} writes the manifest. A backup of the
 * tenant {@code system} covers the cluster: it has the keys of all tenants, and their records from
 * {@code meta}. Blocks, with a page of keys in memory.
 *
 * <p>Each file is a snapshot file of store keys. Its name differs between attempts, so two leaders
 * never write the same file. Expiry times are converted from group time to Unix time.
 *
 * @param cancelled checked for each block; true makes the call throw {@link CancellationException}
 * @param copied counts the keys that are written
 */
public record BackupWriter(
    BackupStore store,
    String nodeId,
    BackgroundThrottle throttle,
    BooleanSupplier cancelled,
    LongAdder copied) {
  /**
   * The catalog records in a cluster backup. Sessions end with the cluster, and the restoring
   * cluster has its own nodes, groups and routes.
   */
  static final List<String> CATALOG =
      List.of(
          CatalogKeys.API_KEYS,
          CatalogKeys.AUDIT_SETTINGS,
          CatalogKeys.ISSUERS,
          CatalogKeys.ROLES,
          CatalogKeys.TENANTS,
          CatalogKeys.USERS);

  /** The end of a backup id: six digits of the cluster id, and the job number. */
  private static final Pattern JOB = Pattern.compile(".*-([0-9a-f]{6})-([0-9]{1,18})");

  /** The file name suffix of parts whose keys begin with the tenant id. */
  static final String WITH_TENANTS = "-2.qsnap";

  static final ScanBudget PAGE = new ScanBudget(1_000, 1 << 20, false, false);

  /** Writes a group's part. */
  public BackupPart write(BackupWork work, Group group, CatalogView catalog) {
    // A new leader may not yet have applied what the previous one acknowledged.
    var unused = group.readOwn(OwnKeys::revision).toCompletableFuture().join();
    try (StateView view = group.machine().view()) {
      group.keepHistoryFrom(work.getBackupId(), view.position().revision());
      // A cancellation before the history was pinned has not released it.
      BackupStore.throwIfCancelled(cancelled);
      return store.access(() -> write(work, group, view, catalog));
    } finally {
      group.releaseHistory(work.getBackupId());
    }
  }

  private BackupPart write(BackupWork work, Group group, StateView view, CatalogView catalog)
      throws IOException {
    String groupId = group.groupId();
    List<KeyRange> ranges = new ArrayList<>();
    int firstShard = 0;
    int lastShard = 0;
    if (groupId.equals(CatalogKeys.GROUP)) {
      CATALOG.stream().sorted().map(BackupWriter::records).forEach(ranges::add);
    } else if (work.getTenant().getShards() == 0) {
      ranges.add(new KeyRange(StoreKeys.startOfTenants(), StoreKeys.endOfTenants()));
    } else {
      List<ShardRangeRecord> routes = routes(work.getTenant(), groupId, catalog);
      routes.forEach(route -> ranges.add(keys(route)));
      firstShard = routes.get(0).getFirstShard();
      lastShard = routes.get(routes.size() - 1).getLastShard();
    }
    long nowMs = System.currentTimeMillis();
    long clockLagMs = nowMs - group.nowMs();
    String name = "%s-%s-%s%s".formatted(groupId, nodeId, nowMs, WITH_TENANTS);
    SnapshotMetadata info =
        new SnapshotMetadata(work.getBackupId(), groupId, nowMs, view.position());
    try (BackupFile file = store.create(work.getBackupId(), name);
        SnapshotWriter out = SnapshotWriter.create(file, info, true, throttle, cancelled)) {
      for (KeyRange range : ranges) {
        write(view, range, clockLagMs, out);
      }
      long keys = out.finish().rows();
      return BackupPart.newBuilder()
          .setFile(name)
          .setGroupId(groupId)
          .setFirstShard(firstShard)
          .setLastShard(lastShard)
          .setRevision(view.position().revision())
          .setKeys(keys)
          .setSizeBytes(file.size())
          .setSha256(ByteString.copyFrom(file.sha256()))
          .build();
    }
  }

  private static KeyRange records(String prefix) {
    byte[] start = StoreKeys.ownKey(CatalogKeys.bytes(prefix));
    return new KeyRange(start, KeyPrefix.end(start));
  }

  /** The shards of a tenant that a group holds, ascending. */
  static List<ShardRangeRecord> routes(TenantRecord tenant, String groupId, CatalogView catalog) {
    return catalog.getRoutesList().stream()
        .filter(route -> route.getTenantId() == tenant.getTenantId())
        .filter(route -> route.getGroupId().equals(groupId))
        .sorted(Comparator.comparingInt(ShardRangeRecord::getFirstShard))
        .toList();
  }

  /** The store key range of a range of shards. */
  static KeyRange keys(int tenantId, int firstShard, int lastShard) {
    return new KeyRange(
        StoreKeys.of(tenantId, firstShard, new byte[0]),
        StoreKeys.endOf(tenantId, lastShard, new byte[0]));
  }

  static KeyRange keys(ShardRangeRecord range) {
    return keys(range.getTenantId(), range.getFirstShard(), range.getLastShard());
  }

  private void write(StateView view, KeyRange range, long clockLagMs, SnapshotWriter out)
      throws IOException {
    long revision = view.position().revision();
    ShardCursor rows = new ShardCursor(view, revision, range.start(), range.end(), PAGE);
    for (KeyVersion row = rows.peek(); row != null; row = rows.peek()) {
      out.add(row.key(), List.of(row.version().expiringLater(clockLagMs)));
      copied.increment();
      rows.advance();
    }
  }

  /**
   * Writes the manifest, once all groups have written their parts. A scheduled backup also deletes
   * the backups that its tenant's schedule does not retain.
   *
   * @param catalog the current catalog: schedules may have changed since the backup began
   */
  public void complete(JobRecord job, Group meta, CatalogView catalog) {
    BackupStore.throwIfCancelled(cancelled);
    BackupWork work = job.getBackup();
    TenantRecord tenant = work.getTenant();
    List<BackupPart> written = new ArrayList<>(work.getPartsList());
    List<TenantRecord> tenants = List.of(tenant);
    if (tenant.getShards() == 0) {
      if (work.getGroup().isEmpty()) {
        written.add(write(work, meta, catalog));
      }
      // A tenant created after the backup began may be incomplete.
      tenants =
          catalog.getTenantsList().stream()
              .filter(one -> one.getShards() > 0)
              .filter(one -> one.getCreatedAtMs() <= job.getStartedAtMs())
              .toList();
    }
    Map<String, byte[]> sums = new HashMap<>();
    written.forEach(part -> sums.put(part.getFile(), part.getSha256().toByteArray()));
    List<BackupInfo.Part> parts = written.stream().map(BackupWriter::info).toList();
    String clusterId = catalog.getCluster().getClusterId();
    store.complete(
        new BackupInfo(
            BackupInfo.FORMAT,
            work.getBackupId(),
            clusterId,
            tenant.getName(),
            tenant.getShards(),
            Instant.ofEpochMilli(job.getStartedAtMs()).toString(),
            work.getPartsList().stream().mapToLong(BackupPart::getKeys).sum(),
            parts.stream().mapToLong(BackupInfo.Part::sizeBytes).sum(),
            work.getKeep() > 0,
            parts,
            tenants.stream()
                .map(
                    one -> new BackupInfo.Tenant(one.getName(), one.getTenantId(), one.getShards()))
                .toList(),
            work.getGroup().isEmpty() ? null : work.getGroup()),
        sums);
    Predicate<String> inUse =
        backupId ->
            catalog.getJobsList().stream().anyMatch(other -> BackupWorks.uses(other, backupId));
    store.cleanUp(() -> deleteIncomplete(work.getBackupId(), inUse));
    store.cleanUp(() -> deleteExpired(work, inUse, catalog));
  }

  /** Deletes backups that the schedule does not keep, and changes that no backup needs. */
  private void deleteExpired(BackupWork work, Predicate<String> inUse, CatalogView catalog) {
    String clusterId = catalog.getCluster().getClusterId();
    TenantRecord tenant = work.getTenant();
    List<BackupInfo> present = new ArrayList<>(store.list());
    present.removeIf(backup -> !backup.clusterId().equals(clusterId));
    Optional<BackupSchedule> schedule =
        catalog.getTenantsList().stream()
            .filter(one -> one.getTenantId() == tenant.getTenantId() && one.hasBackupSchedule())
            .map(TenantRecord::getBackupSchedule)
            .findFirst();
    if (work.getKeep() > 0 && schedule.isPresent()) {
      List<BackupInfo> made =
          present.stream().filter(backup -> backup.scheduled() && isOf(tenant, backup)).toList();
      for (BackupInfo expired : Retention.expired(made, schedule.get(), Instant.now())) {
        if (!inUse.test(expired.backupId())) {
          store.cleanUp(
              () -> {
                store.delete(expired.backupId());
                present.remove(expired);
              });
        }
      }
    }
    // Other backups that are being written will need what has changed since they began.
    LongStream running =
        catalog.getJobsList().stream()
            .filter(JobRecord::hasBackup)
            .mapToLong(JobRecord::getStartedAtMs);
    LongStream complete =
        present.stream().mapToLong(backup -> Instant.parse(backup.createdAt()).toEpochMilli());
    LongStream.concat(running, complete).min().ifPresent(ms -> pruneArchives(ms, catalog));
  }

  /** Tenant names are reused: the backups of a former tenant with this name must stay. */
  private static boolean isOf(TenantRecord tenant, BackupInfo backup) {
    return backup.tenant().equals(tenant.getName())
        && (tenant.getShards() == 0 || backup.tenants().isEmpty() || hasTenant(backup, tenant));
  }

  static boolean hasTenant(BackupInfo backup, TenantRecord tenant) {
    return backup.tenants().stream().anyMatch(one -> one.tenantId() == tenant.getTenantId());
  }

  /** Deletes archived changes that precede the oldest backup. */
  private void pruneArchives(long oldestMs, CatalogView catalog) {
    for (GroupRecord group : catalog.getGroupsList()) {
      Archive archive = new Archive(store, catalog.getCluster().getClusterId(), group.getGroupId());
      store.cleanUp(() -> archive.deleteBefore(oldestMs));
    }
  }

  /** Deletes incomplete backups of this cluster's earlier jobs; a later job may be writing. */
  private void deleteIncomplete(String backupId, Predicate<String> inUse) {
    Matcher own = JOB.matcher(backupId);
    if (own.matches()) {
      store.deleteIncomplete(
          other -> {
            Matcher job = JOB.matcher(other);
            return job.matches()
                && job.group(1).equals(own.group(1))
                && Long.parseLong(job.group(2)) < Long.parseLong(own.group(2))
                && !inUse.test(other);
          });
    }
  }

  private static BackupInfo.Part info(BackupPart part) {
    return new BackupInfo.Part(
        part.getFile(),
        part.getGroupId(),
        part.getFirstShard(),
        part.getLastShard(),
        part.getRevision(),
        part.getKeys(),
        part.getSizeBytes());
  }
}
