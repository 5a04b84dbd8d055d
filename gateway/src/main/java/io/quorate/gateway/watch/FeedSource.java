package io.quorate.gateway.watch;

import io.quorate.model.routing.ShardLayout;
import io.quorate.model.routing.TenantRoute.GroupShards;
import io.quorate.model.watch.WatchedKeys;
import io.quorate.proto.op.ReadOperation;
import java.nio.IntBuffer;

/**
 * The shards of a tenant in one group, whose watches can share a feed. Watches of whole
 * transactions have their own, because a group ends them at a pause.
 */
record FeedSource(
    int tenantId,
    String groupId,
    IntBuffer shards,
    long epoch,
    boolean hasTransactions,
    boolean isAtomic) {
  static final int PAGE_BYTES = 256 << 10;

  static FeedSource of(WatchedKeys keys, ShardLayout layout, int part) {
    GroupShards route = layout.groups().get(part);
    return new FeedSource(
        keys.tenantId(),
        route.groupId(),
        IntBuffer.wrap(route.shards()),
        layout.epoch(),
        keys.filter().transactions(),
        keys.filter().isAtomic());
  }

  int firstShard() {
    return shards.get(0);
  }

  ReadOperation.Changes changes(FeedScope scope, long after, int waitMs) {
    return new ReadOperation.Changes(
        tenantId,
        shards.array(),
        epoch,
        false,
        after,
        scope.start(),
        scope.end(),
        scope.filter(),
        PAGE_BYTES,
        waitMs,
        scope.gaps());
  }
}
