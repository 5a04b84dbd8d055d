package io.quorate.model.backup;

import io.quorate.internal.v1.BackupWork;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.internal.v1.ShardScope;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Restricts routes to the shards that a group's backup or restore copies. Pure. */
public final class ShardScopes {
  private ShardScopes() {}

  /**
   * The view with only the routes that a group's backup or restore copies. Other work gets all
   * routes.
   */
  public static CatalogView narrow(CatalogView view, BackupWork work) {
    if (work.getGroup().isEmpty()) {
      return view;
    }
    List<ShardRangeRecord> routes =
        work.hasScope()
            ? routes(view, work.getScope())
            : view.getRoutesList().stream()
                .filter(route -> route.getGroupId().equals(work.getGroup()))
                .toList();
    return view.toBuilder().clearRoutes().addAllRoutes(routes).build();
  }

  /** The parts of the current routes that are in a scope. */
  public static List<ShardRangeRecord> routes(CatalogView view, ShardScope scope) {
    Map<Integer, BitSet> wanted = byTenant(scope.getRangesList());
    List<ShardRangeRecord> routes = new ArrayList<>();
    for (ShardRangeRecord route : view.getRoutesList()) {
      BitSet shards = shards(List.of(route));
      shards.and(wanted.getOrDefault(route.getTenantId(), new BitSet()));
      routes.addAll(ranges(route, shards));
    }
    return routes;
  }

  /** The shards of some ranges, by the ids of their tenants. */
  public static NavigableMap<Integer, BitSet> byTenant(List<ShardRangeRecord> ranges) {
    return ranges.stream()
        .collect(
            Collectors.groupingBy(
                ShardRangeRecord::getTenantId,
                TreeMap::new,
                Collectors.collectingAndThen(Collectors.toList(), ShardScopes::shards)));
  }

  /** The shards of one tenant's ranges. */
  public static BitSet shards(List<ShardRangeRecord> ranges) {
    BitSet shards = new BitSet();
    ranges.forEach(range -> shards.set(range.getFirstShard(), range.getLastShard() + 1));
    return shards;
  }

  /** One copy of a route for each run of consecutive shards. */
  public static List<ShardRangeRecord> ranges(ShardRangeRecord route, BitSet shards) {
    List<ShardRangeRecord> ranges = new ArrayList<>();
    int first = shards.nextSetBit(0);
    while (first >= 0) {
      int end = shards.nextClearBit(first);
      ranges.add(route.toBuilder().setFirstShard(first).setLastShard(end - 1).build());
      first = shards.nextSetBit(end);
    }
    return ranges;
  }
}
