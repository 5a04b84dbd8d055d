package io.quorate.storage.background.backup.create;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.BackupPart;
import io.quorate.internal.v1.BackupWork;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.HistoryPoint;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.catalog.CatalogKeys;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.catalog.Memberships;
import io.quorate.proto.error.ErrorCode;
import io.quorate.storage.background.backup.archive.Segment;
import io.quorate.storage.background.backup.legacy.LegacyParts;
import io.quorate.storage.background.backup.rows.RoutedRows;
import io.quorate.storage.background.backup.rows.StateMerge;
import io.quorate.storage.background.backup.store.BackupFile;
import io.quorate.storage.background.backup.store.BackupStore;
import io.quorate.storage.data.apply.state.LeaseRow;
import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.group.Group;
import io.quorate.storage.data.group.OwnKeys;
import io.quorate.storage.data.mvcc.MvccStore.KeyRange;
import io.quorate.storage.data.mvcc.MvccStore.KeyVersion;
import io.quorate.storage.data.mvcc.Position;
import io.quorate.storage.data.snapshot.SnapshotMetadata;
import io.quorate.storage.data.snapshot.SnapshotWriter;
import io.quorate.storage.platform.throttle.BackgroundThrottle;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;

/**
 * Writes the parts of backups. Each group's leader writes a file with its keys of the tenant, at
 * its revision in the job's consistent cut; {@link BackupCompletion} then writes the manifest. A
 * backup of the tenant {@code system} covers the cluster: it has the keys of all tenants, and their
 * records from {@code meta}. Blocks, with a page of keys in memory.
 *
 * <p>Each file is a snapshot file of store keys. Its name differs between attempts, so two leaders
 * never write the same file. Expiry times are converted from group time to Unix time, and the ids
 * of authors to their names. Kept versions follow a tenant's keys, and the rows of leases precede
 * all keys.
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
   * Writes a group's part. The caller holds the history, and narrows the catalog to the work's
   * scope.
   */
  public BackupPart write(BackupWork work, Group group, CatalogView catalog) {
    try (StateView view = group.confirmedView()) {
      long revision = revision(work, group.groupId(), view);
      requireShards(work.getTenant(), group.groupId(), view, catalog);
      BackupStore.throwIfCancelled(cancelled);
      return store.access(() -> write(work, group, view, revision, catalog));
    }
  }

  /** After a recovery, routes can be wrong until they are repaired. */
  private static void requireShards(
      TenantRecord tenant, String groupId, StateView view, CatalogView catalog) {
    GroupRecord group =
        Memberships.group(catalog, groupId).orElse(GroupRecord.getDefaultInstance());
    if (catalog.getRoutesList().stream()
        .filter(route ->
            route.getGroupId().equals(groupId)
                && (tenant.getShards() == 0 || route.getTenantId() == tenant.getTenantId()))
        .anyMatch(route -> view.ownership().contradicts(route, group))) {
      throw ErrorCode.CONFLICT.error(
          "the group lacks shards that are routed to it: back up again when the recovery has ended");
    }
  }

  /** The revision of the cut. A job that an earlier version began copies the current state. */
  private static long revision(BackupWork work, String groupId, StateView view) {
    HistoryPoint point = work.getCut().getGroupsMap().get(groupId);
    if (point == null) {
      return view.position().revision();
    }
    if (!Segment.isOwn(view, point)) {
      throw ErrorCode.CONFLICT.error(
          "the group was compacted or recovered after the backup began: back up again");
    }
    return point.getRevision();
  }

  private BackupPart write(
      BackupWork work, Group group, StateView view, long revision, CatalogView catalog)
      throws IOException {
    String groupId = group.groupId();
    List<KeyRange> ranges = new ArrayList<>();
    int firstShard = 0;
    int lastShard = 0;
    if (groupId.equals(CatalogKeys.GROUP)) {
      ranges.addAll(OwnKeys.ranges(CatalogKeys.RESTORED));
    } else if (work.hasScope()) {
      ranges.addAll(
          RoutedRows.rows(
              catalog.getRoutesList().stream()
                  .filter(route -> route.getGroupId().equals(groupId))));
    } else if (work.getTenant().getShards() == 0) {
      ranges.addAll(allTenants(view, groupId, catalog));
    } else {
      List<ShardRangeRecord> routes = RoutedRows.routes(work.getTenant(), groupId, catalog);
      ranges.addAll(RoutedRows.rows(routes.stream()));
      firstShard = routes.get(0).getFirstShard();
      lastShard = routes.get(routes.size() - 1).getLastShard();
    }
    if (!groupId.equals(CatalogKeys.GROUP) && FormatLevel.SAFE_DEFAULTS.isActiveIn(catalog)) {
      ranges.addFirst(
          LeaseRow.rangeOf(work.getTenant().getShards() == 0 ? 0 : work.getTenant().getTenantId()));
    }
    long nowMs = group.clock().wallMs();
    long clockLagMs = nowMs - group.nowMs();
    String name = "%s-%s-%s%s".formatted(groupId, nodeId, nowMs, LegacyParts.WITH_TENANTS);
    Position now = view.position();
    Position saved =
        revision == now.revision()
            ? now
            : new Position(0, 0, revision, revision, now.stampMs(), 0, 0);
    long savedMs = work.hasCut() ? work.getCut().getAtMs() : nowMs;
    SnapshotMetadata info = new SnapshotMetadata(work.getBackupId(), groupId, savedMs, saved);
    try (BackupFile file = store.create(work.getBackupId(), name);
        SnapshotWriter out = SnapshotWriter.create(file, info, true, throttle, cancelled)) {
      StateMerge.SortedRows rows = StateMerge.rowsAt(view, revision, ranges);
      long keys = 0;
      for (KeyVersion row = rows.next(); row != null; row = rows.next()) {
        out.add(
            row.key(),
            List.of(view.exported(row.key(), row.version(), revision).expiringLater(clockLagMs)));
        if (!StoreKeys.isKept(row.key()) && !LeaseRow.isRow(row.key())) {
          keys++;
          copied.increment();
        }
      }
      var _ = out.finish();
      return BackupPart.newBuilder()
          .setFile(name)
          .setGroupId(groupId)
          .setFirstShard(firstShard)
          .setLastShard(lastShard)
          .setNodeId(nodeId)
          .setRevision(revision)
          .setKeys(keys)
          .setSizeBytes(file.size())
          .setSha256(ByteString.copyFrom(file.sha256()))
          .build();
    }
  }

  /** The keys of all tenants, without the rows that moves have copied here or not yet deleted. */
  private static List<KeyRange> allTenants(StateView view, String groupId, CatalogView catalog) {
    List<KeyRange> elsewhere =
        RoutedRows.rows(
            catalog.getRoutesList().stream()
                .filter(route ->
                    !route.getGroupId().equals(groupId)
                        && (route.getHandoversCount() > 0
                            || view.ownership().hasMoved(route.getTenantId()))));
    List<KeyRange> ranges = new ArrayList<>();
    byte[] start = StoreKeys.startOfTenants();
    for (KeyRange skipped : elsewhere) {
      ranges.add(new KeyRange(start, skipped.start()));
      start = skipped.end();
    }
    ranges.add(new KeyRange(start, StoreKeys.endOfTenants()));
    return ranges;
  }
}
