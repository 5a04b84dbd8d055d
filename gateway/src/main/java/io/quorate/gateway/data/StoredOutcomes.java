package io.quorate.gateway.data;

import io.quorate.gateway.batch.Dispatcher;
import io.quorate.gateway.batch.WriteOrigin;
import io.quorate.gateway.problem.Problems;
import io.quorate.internal.v1.TenantRecord;
import io.quorate.model.catalog.LostShards;
import io.quorate.model.routing.ShardLayout;
import io.quorate.model.routing.TenantRoute;
import io.quorate.model.routing.TenantRoute.GroupShards;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.key.Shards;
import io.quorate.proto.op.LeaseIds;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.Refusals;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntFunction;

/**
 * The deduplication records of one {@link TenantWideWrite}. A group compares only the request id
 * and the fingerprint of a write. With those, a write without effect reads or creates a record, on
 * nodes of any release. On its event loop only.
 *
 * @param operation the request's write to a shard
 */
record StoredOutcomes(
    Dispatcher dispatcher,
    RequestKey requestKey,
    IntFunction<Operation> operation,
    long deadlineNanos) {

  /**
   * The origin of the write to the group that begins with a shard. Only the last write has the same
   * id in all layouts, because a move can undo the others or bring shards that they have missed.
   */
  WriteOrigin origin(ShardLayout layout, int shard) {
    return requestKey.part(
        shard == 0 ? 0 : layout.begunBy().getEpoch() * Shards.MAX_SHARDS + shard);
  }

  /** The outcome at shard 0, if the request is complete. */
  Future<Optional<Outcome>> ofLastWrite() {
    return find(requestKey.only(), 0);
  }

  /** Whether a group has applied the request in a layout before this one. */
  Future<Boolean> hasBegunBefore(ShardLayout layout) {
    if (!layout.hasPrevious()) {
      return Future.succeededFuture(false);
    }
    ShardLayout earlier = layout.previous();
    List<Future<Optional<Outcome>>> lookUps =
        earlier.groups().stream()
            .map(group -> group.shards()[0])
            .filter(shard -> shard != 0)
            .map(shard -> find(origin(earlier, shard), shard))
            .toList();
    return Future.all(lookUps)
        .compose(all ->
            lookUps.stream().anyMatch(found -> found.result().isPresent())
                ? Future.succeededFuture(true)
                : hasBegunBefore(earlier));
  }

  /** Stores a record at shard 0 for a request that has changed nothing there. */
  Future<Outcome> markComplete() {
    byte[] bound = {0};
    Operation nothing = new Operation.DeleteRange(requestKey.tenantId(), 0, 0, bound, bound, 1);
    return sendInstead(requestKey.only(), nothing)
        .map(outcome -> Refusals.expect(Outcome.Deleted.class, outcome));
  }

  /**
   * Adds the other groups' outcomes to that of the last write, by the ids of the groups that had
   * the shards then. They are left out if the routes no longer know that layout.
   */
  Future<SortedMap<String, Outcome>> with(Outcome last, TenantRoute route) {
    return with(last, route.layout(-1), route.groupOf(0).groupId());
  }

  private Future<SortedMap<String, Outcome>> with(
      Outcome last, ShardLayout layout, String likelyGroupId) {
    String groupId =
        layout.groups().stream()
            .filter(group -> group.shards()[0] == 0)
            .findFirst()
            .orElseThrow()
            .groupId();
    boolean isCandidate = layout.clamp(groupId, revisionOf(last)) == revisionOf(last);
    SortedMap<String, Outcome> outcomes = new TreeMap<>();
    List<Future<?>> lookUps = new ArrayList<>();
    for (GroupShards group : layout.groups()) {
      int shard = group.shards()[0];
      if (isCandidate && shard != 0) {
        lookUps.add(
            find(origin(layout, shard), shard)
                .onSuccess(found -> found.ifPresent(one -> outcomes.put(group.groupId(), one))));
      }
    }
    String name = isCandidate ? groupId : likelyGroupId;
    return Future.all(lookUps)
        .compose(all -> {
          boolean isFound = isCandidate && (lookUps.isEmpty() || !outcomes.isEmpty());
          if (!isFound && layout.hasPrevious()) {
            return with(last, layout.previous(), name);
          }
          outcomes.put(name, last);
          return Future.succeededFuture(outcomes);
        });
  }

  private static long revisionOf(Outcome outcome) {
    if (outcome instanceof Outcome.Leased leased) {
      return leased.revision();
    }
    return outcome instanceof Outcome.Deleted deleted
        ? deleted.revision()
        : Refusals.expect(Outcome.Revised.class, outcome).revision();
  }

  /** Renews a lease that does not exist. A group stores no record of a rejection. */
  private Future<Optional<Outcome>> find(WriteOrigin origin, int shard) {
    TenantRecord tenant = dispatcher.routing().table().directory().recordOrEmpty(origin.tenantId());
    if (LostShards.areNeeded(tenant, operation.apply(shard))) {
      // The request can't complete, so it must not begin in the other groups.
      return Future.failedFuture(Refusals.of(new Outcome.Refused(ErrorCode.SHARD_LOST)));
    }
    long noLease = LeaseIds.none(shard);
    return sendInstead(origin, new Operation.KeepLease(origin.tenantId(), shard, 0, noLease))
        .recover(failure ->
            Future.failedFuture(
                Problems.codeOf(failure) == ErrorCode.OUTCOME_UNKNOWN
                    ? ErrorCode.UNAVAILABLE.error(Problems.errorOf(failure).detail(), failure)
                    : failure))
        .map(outcome -> {
          if (!(outcome instanceof Outcome.Refused refused)) {
            return Optional.of(outcome);
          } else if (refused.code() == ErrorCode.LEASE_NOT_FOUND) {
            return Optional.empty();
          }
          throw Refusals.of(outcome);
        });
  }

  private Future<Outcome> sendInstead(WriteOrigin origin, Operation substitute) {
    Operation.Idempotent original =
        Operation.Idempotent.of(
            Objects.requireNonNull(origin.requestId()), operation.apply(substitute.shard()));
    return dispatcher.write(
        WriteOrigin.of(origin.tenantId()),
        new Operation.Idempotent(original.requestId(), original.fingerprint(), substitute),
        deadlineNanos);
  }
}
