package io.quorate.gateway.etcd;

import io.quorate.gateway.http.BufferBudget;
import io.quorate.gateway.problem.Problems;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Change;
import io.quorate.proto.op.Limits;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Completes changes by reading their keys, where the history of changes does not have it all. */
record PastChanges(TenantStore store, BufferBudget budget) {
  private static final int READS_AT_ONCE = 64;

  /**
   * Adds the previous values that a group has left out of a large revision. As in etcd, a value is
   * still missing if its revision was compacted. It is also missing if the buffer has no room.
   */
  Future<List<Change>> withPreviousValues(int tenantId, List<Change> changes) {
    BufferBudget.Share room = budget.of(tenantId);
    Promise<Void> done = Promise.promise();
    return inGroups(
            changes,
            change ->
                !change.lacksPreviousValue() || !room.hasRoom(Limits.MAX_VALUE_BYTES)
                    ? Future.succeededFuture(change)
                    : store
                        .get(tenantId, change.key(), change.revision() - 1, false)
                        .map(TenantStore::entryOf)
                        .recover(
                            Problems.on(ErrorCode.REVISION_COMPACTED, Future.succeededFuture()))
                        .map(previous -> {
                          room.sending(previous == null ? 0 : previous.bytes(), done.future());
                          return new Change(
                              change.key(),
                              change.revision(),
                              change.put(),
                              previous,
                              previous != null,
                              change.deleted());
                        }))
        .onComplete(ended -> done.complete());
  }

  /** Rebuilds the changes of a revision whose history is compacted, without previous values. */
  Future<List<Change>> of(int tenantId, long revision, List<byte[]> keys) {
    return inGroups(
        keys,
        key ->
            store
                .get(tenantId, key, revision, false)
                .map(got -> new Change(key, revision, TenantStore.entryOf(got), null, false)));
  }

  private static <T> Future<List<Change>> inGroups(
      List<T> items, Function<T, Future<Change>> read) {
    List<Change> all = new ArrayList<>(items.size());
    return Loops.whileTrue(
            () -> {
              List<Future<Change>> reads =
                  items
                      .subList(all.size(), Math.min(items.size(), all.size() + READS_AT_ONCE))
                      .stream()
                      .map(read)
                      .toList();
              return Future.join(reads)
                  .map(joined -> {
                    reads.forEach(one -> all.add(one.result()));
                    return all.size() < items.size();
                  });
            })
        .map(all);
  }
}
