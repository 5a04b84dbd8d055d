package io.quorate.proto.routing;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.GroupRecord;
import io.quorate.internal.v1.NodeRecord;
import io.quorate.internal.v1.ShardRangeRecord;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.proto.catalog.FormatLevel;
import io.quorate.proto.config.HostPort;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.key.Shards;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One catalog's routes, indexed for look-ups: tenant and shard to group, group to replicas, node to
 * address. Immutable; each new catalog yields a new table.
 *
 * <p>An inconsistent catalog (two groups for a shard, an unknown group) is rejected as a whole:
 * using part of it would misroute writes.
 */
public final class RoutingTable {
  private final long epoch;
  private final boolean hasCutsAndTimes;
  private final boolean hasVersionReads;
  private final boolean hasIngestion;
  private final boolean hasEtcdApi;
  private final boolean hasContinuedReads;
  private final Map<String, HostPort> nodes = new HashMap<>();
  private final Map<String, GroupRoute> groups = new HashMap<>();
  private final Map<Integer, TenantRoute> tenants = new HashMap<>();

  /** Tenants that are not served: suspended, scheduled for removal or removed. */
  private final Set<Integer> suspended = new HashSet<>();

  private RoutingTable(CatalogView view) {
    this.epoch = view.getEpoch();
    this.hasCutsAndTimes = FormatLevel.RECOVERY.isActiveIn(view);
    this.hasVersionReads = FormatLevel.UNDO.isActiveIn(view);
    this.hasIngestion = FormatLevel.LARGE_DATA.isActiveIn(view);
    this.hasContinuedReads = FormatLevel.ETCD_ACCESS.isActiveIn(view);
    this.hasEtcdApi = FormatLevel.ETCD_API.isActiveIn(view);
  }

  /**
   * Builds the table from a catalog.
   *
   * @throws IllegalArgumentException if the catalog is inconsistent
   */
  public static RoutingTable of(CatalogView view) {
    RoutingTable table = new RoutingTable(view);
    for (NodeRecord node : view.getNodesList()) {
      table.nodes.put(node.getNodeId(), HostPort.parse(node.getAddress()));
    }
    for (GroupRecord group : view.getGroupsList()) {
      table.groups.put(
          group.getGroupId(), new GroupRoute(group.getGroupId(), group.getReplicasList()));
    }
    Map<Integer, GroupRoute[]> shards = new HashMap<>();
    Map<Integer, Long> epochs = new HashMap<>();
    for (TenantRecord tenant : view.getTenantsList()) {
      int count = tenant.getShards();
      if (count < 0 || count > Shards.MAX_SHARDS || Integer.bitCount(count) > 1) {
        throw new IllegalArgumentException(
            "tenant " + tenant.getName() + " has " + count + " shards");
      }
      shards.put(tenant.getTenantId(), new GroupRoute[count]);
      if (tenant.getSuspended() || tenant.getRemoveAtMs() > 0) {
        table.suspended.add(tenant.getTenantId());
      }
    }
    view.getRemovedTenantsList().forEach(gone -> table.suspended.add(gone.getTenantId()));
    for (ShardRangeRecord range : view.getRoutesList()) {
      table.assign(range, shards.get(range.getTenantId()));
      epochs.merge(range.getTenantId(), range.getEpoch(), Math::max);
    }
    shards.forEach(
        (tenantId, groupOfShard) -> {
          if (groupOfShard.length > 0) {
            long tenantEpoch = epochs.getOrDefault(tenantId, 0L);
            table.tenants.put(tenantId, new TenantRoute(tenantId, tenantEpoch, groupOfShard));
          }
        });
    return table;
  }

  /** Whether all nodes can take consistent cuts and find the revision of a past time. */
  public boolean hasCutsAndTimes() {
    return hasCutsAndTimes;
  }

  /** Whether all nodes can apply sorted blocks. */
  public boolean hasIngestion() {
    return hasIngestion;
  }

  /** Whether all nodes have the format level {@link FormatLevel#UNDO}. */
  public boolean hasVersionReads() {
    return hasVersionReads;
  }

  /** Whether all nodes have the format level {@link FormatLevel#ETCD_ACCESS}. */
  public boolean hasContinuedReads() {
    return hasContinuedReads;
  }

  /** Whether all nodes have the format level {@link FormatLevel#ETCD_API}. */
  public boolean hasEtcdApi() {
    return hasEtcdApi;
  }

  /** The epoch that operations routed by this table carry. */
  public long epoch() {
    return epoch;
  }

  /**
   * Returns the routes of a tenant's shards.
   *
   * @throws QuorateException TENANT_SUSPENDED, or UNAVAILABLE for a tenant that this catalog does
   *     not have (yet)
   */
  public TenantRoute tenant(int tenantId) {
    requireServed(tenantId);
    TenantRoute tenant = find(tenantId);
    if (tenant == null) {
      throw ErrorCode.UNAVAILABLE.error(
          "the routing table has no entry for this tenant; retry in a few seconds");
    }
    return tenant;
  }

  /** Returns a tenant's routes even if it is suspended; null if it is unknown or has no shards. */
  public @Nullable TenantRoute find(int tenantId) {
    return tenants.get(tenantId);
  }

  /**
   * Checks that a tenant is not suspended, for streams and waits that were admitted earlier.
   *
   * @throws QuorateException TENANT_SUSPENDED
   */
  public void requireServed(int tenantId) {
    if (suspended.contains(tenantId)) {
      throw ErrorCode.TENANT_SUSPENDED.error(
          "the tenant is suspended; ask the cluster's staff to resume it");
    }
  }

  public @Nullable HostPort addressOf(String nodeId) {
    return nodes.get(nodeId);
  }

  /** All nodes by id. */
  public Map<String, HostPort> nodes() {
    return Map.copyOf(nodes);
  }

  private void assign(ShardRangeRecord range, GroupRoute @Nullable [] groupOfShard) {
    GroupRoute group = groups.get(range.getGroupId());
    int first = range.getFirstShard();
    int last = range.getLastShard();
    if (group == null
        || groupOfShard == null
        || first < 0
        || first > last
        || last >= groupOfShard.length) {
      throw new IllegalArgumentException("invalid route in the catalog: " + range);
    }
    for (int shard = first; shard <= last; shard++) {
      if (groupOfShard[shard] != null) {
        throw new IllegalArgumentException("a shard has two routes: " + range);
      }
      groupOfShard[shard] = group;
    }
  }
}
