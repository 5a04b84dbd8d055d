package io.quorate.storage.background.backup.rows;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.storage.data.apply.state.StoreKeys;
import io.quorate.storage.data.mvcc.MvccStore.KeyRange;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Finds the rows that a group stores for its routes. Pure. */
public final class RoutedRows {
  private RoutedRows() {}

  /**
   * The shards of a tenant that a group holds, ascending, with the epoch that writes to them need.
   */
  public static List<ShardRangeRecord> routes(
      TenantRecord tenant, String groupId, CatalogView catalog) {
    return catalog.getRoutesList().stream()
        .filter(route -> route.getTenantId() == tenant.getTenantId())
        .filter(route -> route.getGroupId().equals(groupId))
        .sorted(Comparator.comparingInt(ShardRangeRecord::getFirstShard))
        .map(route ->
            route.toBuilder().setEpoch(Math.max(route.getEpoch(), catalog.getEpoch())).build())
        .toList();
  }

  /** The store keys of some routes' shards and of their kept versions, ascending. */
  public static List<KeyRange> rows(Stream<ShardRangeRecord> routes) {
    return routes
        .flatMap(route ->
            StoreKeys.rowsOf(route.getTenantId(), route.getFirstShard(), route.getLastShard())
                .stream())
        .sorted((one, other) -> Arrays.compareUnsigned(one.start(), other.start()))
        .toList();
  }
}
