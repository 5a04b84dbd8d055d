package io.quorate.model.watch;

import io.quorate.model.routing.RoutingTable;
import io.quorate.model.routing.ShardLayout;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.key.KeyPrefix;
import io.quorate.proto.op.ChangeFilter;
import io.quorate.proto.op.Keys;
import io.quorate.proto.op.ReadOperation;
import java.util.Arrays;
import java.util.List;

/**
 * The target of a watch: a tenant's key or range, and a filter on its changes. Equal targets share
 * a broadcast.
 *
 * @param end exclusive; empty: no end
 */
public record WatchedKeys(int tenantId, byte[] start, byte[] end, ChangeFilter filter)
    implements Comparable<WatchedKeys> {
  public static WatchedKeys ofKey(int tenantId, byte[] key, ChangeFilter filter) {
    return new WatchedKeys(tenantId, key, Keys.successor(key), filter);
  }

  public static WatchedKeys ofPrefix(int tenantId, byte[] prefix, ChangeFilter filter) {
    return new WatchedKeys(tenantId, prefix, KeyPrefix.end(prefix), filter);
  }

  public static WatchedKeys ofAll(int tenantId) {
    return ofPrefix(tenantId, new byte[0], ChangeFilter.ALL);
  }

  /** Returns the groups and shards that may hold these keys. */
  public ShardLayout layout(RoutingTable table) {
    return table.tenant(tenantId).layout(start, end);
  }

  /** Rejects a watch that needs more than all nodes of the cluster understand. */
  public void requireSupported(RoutingTable table) {
    if (filter.transactions() && !table.hasTransactions()) {
      throw ErrorCode.OPERATION_UNKNOWN.error(
          "a watch with transactions needs all storage nodes to be upgraded; finish the upgrade, or watch without it");
    }
  }

  public ReadOperation.Changes after(
      long revision, int[] shards, long epoch, int maxBytes, int waitMs) {
    return new ReadOperation.Changes(
        tenantId, shards, epoch, false, revision, start, end, filter, maxBytes, waitMs, List.of());
  }

  public ReadOperation.Changes fromNow(int[] shards, long epoch) {
    return new ReadOperation.Changes(
        tenantId, shards, epoch, true, 0, start, end, filter, 0, 0, List.of());
  }

  /**
   * Keeps a hash map fast when a client chooses keys with equal hashes. The order ignores the
   * filter, of which there are only a few.
   */
  @Override
  public int compareTo(WatchedKeys other) {
    int order = Integer.compare(tenantId, other.tenantId);
    order = order != 0 ? order : Arrays.compareUnsigned(start, other.start);
    return order != 0 ? order : Arrays.compareUnsigned(end, other.end);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof WatchedKeys that
        && tenantId == that.tenantId
        && Arrays.equals(start, that.start)
        && Arrays.equals(end, that.end)
        && filter.equals(that.filter);
  }

  @Override
  public int hashCode() {
    return 31 * (31 * tenantId + Arrays.hashCode(start)) + Arrays.hashCode(end);
  }
}
