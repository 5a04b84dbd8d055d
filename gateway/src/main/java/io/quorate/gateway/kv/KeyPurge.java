package io.quorate.gateway.kv;

import io.quorate.gateway.batch.Dispatcher;
import io.quorate.gateway.data.RequestKey;
import io.quorate.gateway.data.TenantWideWrite;
import io.quorate.model.routing.TenantRoute;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Outcome;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Purges the earlier values of some keys from the history of a tenant's current and former groups.
 * Even one key concerns all groups, since any may have its value in a transaction's stored
 * response. On its event loop only.
 *
 * @param names see {@link Operation.Revise}
 */
record KeyPurge(Dispatcher dispatcher, RequestKey requestKey, byte[] names, long deadlineNanos)
    implements TenantWideWrite.Request {
  /** Returns for each group a revision from which on these keys can be read. */
  Future<SortedMap<String, Long>> run() {
    return new TenantWideWrite(dispatcher, requestKey, this, deadlineNanos)
        .run()
        .map(outcomes -> {
          SortedMap<String, Long> revisions = new TreeMap<>();
          outcomes.forEach(
              (groupId, outcome) -> revisions.put(groupId, TenantCompaction.revisionOf(outcome)));
          return revisions;
        });
  }

  @Override
  public Operation at(int shard) {
    return Operation.Revise.purge(requestKey.tenantId(), shard, 0, names);
  }

  @Override
  public boolean prepares(TenantRoute route) {
    return route.hasMoved();
  }

  @Override
  public Future<?> prepare(TenantRoute route) {
    Set<String> done =
        new HashSet<>(route.groups().stream().map(TenantRoute.GroupShards::groupId).toList());
    List<Future<Outcome>> replies = new ArrayList<>();
    for (var former : route.formerOwners()) {
      if (done.add(former.shards().groupId())) {
        replies.add(
            dispatcher
                .purgeAtFormerOwner(requestKey.tenantId(), former.shards(), names, deadlineNanos)
                .map(TenantCompaction::requireCompacted));
      }
    }
    return Future.all(replies);
  }
}
