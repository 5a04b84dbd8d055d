package io.quorate.gateway.etcd;

import io.quorate.etcd.v3.LeaderKey;
import io.quorate.etcd.v3.RangeRequest;
import io.quorate.gateway.problem.Problems;
import io.quorate.gateway.routing.CatalogSource;
import io.quorate.gateway.routing.DataLineage;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Entry;
import io.quorate.proto.op.RangeQuery;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;

/**
 * Finds the current create revision of a lock's or an election's key. A recovery renumbers the keys
 * that have a lease, while clients continue to name their key by its old revision. One per event
 * loop.
 */
record RenumberedKeys(Ranges ranges, CatalogSource catalogs) {
  /** Returns the key with its new revision; empty if it is gone or was not renumbered. */
  Future<Optional<LeaderKey>> find(EtcdCall call, LeaderKey old) {
    long floor = new DataLineage(catalogs.tenants(), call.tenantId()).revisionFloor();
    if (old.getRev() <= 0 || old.getRev() > floor) {
      return Future.succeededFuture(Optional.empty());
    }
    RangeQuery key =
        Messages.query(RangeRequest.newBuilder().setKey(old.getKey()).setKeysOnly(true).build());
    return ranges
        .read(call, key, 0)
        .compose(found -> {
          List<Entry> rows = found.rows().entries();
          if (rows.isEmpty() || rows.get(0).createRevision() <= floor) {
            return Future.succeededFuture(Optional.empty());
          }
          return unlessCreatedLater(
              call, key, old.toBuilder().setRev(rows.get(0).createRevision()).build());
        });
  }

  /**
   * A recovery compacts the history. So if the revision before a key's creation is readable, the
   * key belongs to a later campaign with the same lease, which an old request must not end.
   */
  private Future<Optional<LeaderKey>> unlessCreatedLater(
      EtcdCall call, RangeQuery key, LeaderKey current) {
    return ranges
        .read(call, key, current.getRev() - 1)
        .map(readable -> Optional.<LeaderKey>empty())
        .recover(
            Problems.on(
                ErrorCode.REVISION_COMPACTED, Future.succeededFuture(Optional.of(current))));
  }
}
