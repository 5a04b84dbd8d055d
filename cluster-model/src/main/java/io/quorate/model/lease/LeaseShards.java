package io.quorate.model.lease;

import io.quorate.model.routing.TenantRoute;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.op.LeaseIds;
import java.util.List;

/**
 * Routes lease requests. Each group of a tenant has its own record of a tenant-wide lease, so a
 * request goes to one shard of every group. A lease with a scope is in a single shard.
 */
public final class LeaseShards {
  private LeaseShards() {}

  /**
   * Returns a shard of each group that has the lease.
   *
   * @throws QuorateException LEASE_NOT_FOUND if the id names a shard that the tenant does not have
   */
  public static List<Integer> of(TenantRoute tenant, long leaseId) {
    if (!LeaseIds.isOfShard(leaseId)) {
      return onePerGroup(tenant);
    }
    int shard = LeaseIds.shard(leaseId);
    if (shard >= tenant.shards()) {
      throw notFound(leaseId);
    }
    return List.of(shard);
  }

  public static List<Integer> onePerGroup(TenantRoute tenant) {
    return tenant.groups().stream().map(group -> group.shards()[0]).toList();
  }

  public static QuorateException notFound(long leaseId) {
    return ErrorCode.LEASE_NOT_FOUND.error("there is no lease " + leaseId);
  }
}
