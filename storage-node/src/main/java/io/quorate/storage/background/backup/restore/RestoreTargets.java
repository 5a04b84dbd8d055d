package io.quorate.storage.background.backup.restore;

import io.quorate.client.admin.BackupInfo;
import io.quorate.internal.v1.BackupWork;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.catalog.BackupWorkKind;
import io.quorate.model.catalog.EtcdTenants;
import io.quorate.model.catalog.FormatLevel;
import io.quorate.model.kv.KeySelector;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.key.Shards;
import io.quorate.storage.background.backup.rows.RoutedRows;
import io.quorate.storage.background.backup.rows.WriteBatch.Destination;
import io.quorate.storage.background.backup.store.BackupTenants;
import io.quorate.storage.data.apply.state.KeptRow;
import io.quorate.storage.data.apply.state.StateView;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.mvcc.MvccStore.KeyRange;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Says which rows of a backup one group restores, and into which of its shards. Immutable. */
final class RestoreTargets {
  private final KeySelector selector;
  private final boolean hasAllKeys;
  private final BackupWorkKind kind;

  /** Keyed by the tenant's id in the backup. */
  private final Map<Integer, Target> targets = new HashMap<>();

  /** The destination tenant, the source's shard count, and the routes that this group holds. */
  private record Target(TenantRecord tenant, int shardsBefore, List<ShardRangeRecord> routes) {}

  RestoreTargets(BackupWork work, BackupInfo backup, String groupId, CatalogView catalog) {
    this.selector = KeySelector.of(work);
    this.hasAllKeys = work.getPrefix().isEmpty() && !work.hasSelected();
    this.kind = BackupWorkKind.of(work);
    if (kind.isOfOneTenant()) {
      BackupInfo.Tenant source = BackupTenants.source(backup, work.getSource());
      addTarget(source.tenantId(), work.getTenant(), source.shards(), groupId, catalog);
      return;
    }
    // A tenant created during or after the backup may lack keys in it; only the archive has all.
    boolean hasAll = work.getUntilMs() != 0 && kind == BackupWorkKind.CLUSTER_RESTORE;
    for (TenantRecord tenant : catalog.getTenantsList()) {
      if (tenant.getShards() > 0 && (hasAll || BackupTenants.hasTenant(backup, tenant))) {
        addTarget(tenant.getTenantId(), tenant, tenant.getShards(), groupId, catalog);
      }
    }
  }

  private void addTarget(
      int before, TenantRecord tenant, int shardsBefore, String groupId, CatalogView catalog) {
    List<ShardRangeRecord> routes = RoutedRows.routes(tenant, groupId, catalog);
    if (!routes.isEmpty()) {
      targets.put(before, new Target(tenant, shardsBefore, routes));
    }
  }

  KeySelector selector() {
    return selector;
  }

  /** The group's routes of the restored tenants. */
  Stream<ShardRangeRecord> routes() {
    return targets.values().stream().flatMap(target -> target.routes().stream());
  }

  /** A job excludes moves, but a preview could take a shard that has left for an empty one. */
  void requireShards(StateView view) {
    boolean hasAll =
        routes()
            .allMatch(route ->
                shards(route)
                    .allMatch(shard -> view.ownership().since(route.getTenantId(), shard) != 0));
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
  Stream<Destination> etcdTenants(CatalogView catalog) {
    return targets.values().stream()
        .filter(target ->
            EtcdTenants.isServed(target.tenant()) && FormatLevel.ETCD_API.isActiveIn(catalog))
        .map(target ->
            new Destination(target.tenant().getTenantId(), 0, target.routes().get(0).getEpoch()));
  }

  /** Whether the group restores keys of the tenant that has this id in the backup. */
  boolean restores(int tenantId) {
    return targets.containsKey(tenantId);
  }

  /** By its id in the backup, a shard of each tenant of which the group has only a part. */
  Map<Integer, Destination> inSeveralGroups() {
    Map<Integer, Destination> shared = new HashMap<>();
    targets.forEach((before, target) -> {
      ShardRangeRecord first = target.routes().getFirst();
      if (target.routes().stream().flatMapToInt(RestoreTargets::shards).count()
          < target.tenant().getShards()) {
        shared.put(
            before, new Destination(first.getTenantId(), first.getFirstShard(), first.getEpoch()));
      }
    });
    return shared;
  }

  /** Whether any of the restored shards was in another group before. */
  boolean hasMovedShards() {
    return routes().anyMatch(route -> route.getHandoversCount() > 0);
  }

  /** The store key ranges to read, ascending. */
  List<KeyRange> ranges() {
    // Each block of a file is checked against all ranges, so a group's many shards are read whole.
    boolean isNarrowed = kind == BackupWorkKind.TENANT_IN_PLACE && !hasAllKeys;
    return targets.entrySet().stream()
        .flatMap(target -> isNarrowed ? selectedRanges(target) : ranges(target))
        .filter(range -> !kind.isInPlace() || StoreKeys.isUserKey(range.start()))
        .sorted((left, right) -> Arrays.compareUnsigned(left.start(), right.start()))
        .toList();
  }

  private Stream<KeyRange> selectedRanges(Map.Entry<Integer, Target> entry) {
    int tenantId = entry.getKey();
    List<KeySelector.Span> spans = selector.spans();
    return entry.getValue().routes().stream()
        .flatMapToInt(RestoreTargets::shards)
        .boxed()
        .flatMap(shard ->
            spans.stream()
                .map(span ->
                    new KeyRange(
                        StoreKeys.of(tenantId, shard, span.start()),
                        StoreKeys.endOf(tenantId, shard, span.end()))));
  }

  /** The key ranges to read from the files: all of the tenant's if the shard count differs. */
  private static Stream<KeyRange> ranges(Map.Entry<Integer, Target> entry) {
    Target target = entry.getValue();
    int before = entry.getKey();
    return target.tenant().getShards() == target.shardsBefore()
        ? target.routes().stream()
            .flatMap(route ->
                StoreKeys.rowsOf(before, route.getFirstShard(), route.getLastShard()).stream())
        : StoreKeys.rowsOf(before, 0, target.shardsBefore() - 1).stream();
  }

  private static boolean isLeftAlone(Target target, byte[] key) {
    return EtcdTenants.isCompactionKey(key) && EtcdTenants.isServed(target.tenant());
  }

  /**
   * Returns the destination of a key or a kept version, or empty if this group does not restore it.
   */
  public Optional<Destination> place(byte[] storeKey, byte[] name) {
    boolean isKept = StoreKeys.isKept(storeKey);
    byte[] key = isKept ? KeptRow.read(name).key() : name;
    Target target = targets.get(StoreKeys.tenantOf(storeKey));
    if (target == null
        || (kind.isInPlace() && (isKept || isLeftAlone(target, key)))
        || !selector.matches(key)) {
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
}
