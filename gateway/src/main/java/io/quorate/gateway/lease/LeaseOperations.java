package io.quorate.gateway.lease;

import static io.quorate.proto.error.QuorateException.invalid;

import io.quorate.gateway.batch.Dispatcher;
import io.quorate.gateway.batch.WriteOrigin;
import io.quorate.gateway.data.RequestKey;
import io.quorate.gateway.data.TenantWideWrite;
import io.quorate.gateway.problem.Problems;
import io.quorate.model.access.Authorizer;
import io.quorate.model.access.Principal;
import io.quorate.model.lease.LeaseGrant;
import io.quorate.model.lease.LeaseShards;
import io.quorate.model.lease.MergedLease;
import io.quorate.model.routing.TenantRoute;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.LeaseIds;
import io.quorate.proto.op.LeaseKey;
import io.quorate.proto.op.LeaseState;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.op.Refusals;
import io.vertx.core.Future;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Grants, renews, revokes and reads leases. Each group of a tenant has its own record of a lease,
 * with its own deadline, so requests go to all of them. A lease with a scope is in one group.
 *
 * <p>The groups need no atomic commit. A lease that was granted in some groups only expires there.
 * A lease that has expired in one group is lost: the keep-alive that detects this revokes it in the
 * others, and fails.
 *
 * <p>Grants and revocations are {@link TenantWideWrite}s. A read or a renewal during which shards
 * have moved may have missed a group, and is sent again.
 *
 * <p>On its event loop only.
 *
 * @param random source of unpredictable lease ids
 */
public record LeaseOperations(Dispatcher dispatcher, LongSupplier random) {
  private static final int ENDING_POLL_MS = 20;

  /** One page of a lease listing. */
  record Page(List<LeaseState> leases, boolean more) {}

  private interface ShardRead {
    ReadOperation at(int shard, long epoch);
  }

  private record Grant(int tenantId, long leaseId, long ttlMs) implements TenantWideWrite.Request {
    @Override
    public Operation at(int shard) {
      return new Operation.GrantLease(tenantId, shard, 0, leaseId, ttlMs);
    }

    /**
     * An attempt from before a move may have left the lease in some groups. No move brings it to
     * the last group, because a group only keeps the leases that both sides of a move have.
     */
    @Override
    public boolean canCause(ErrorCode rejection) {
      return rejection == ErrorCode.LEASE_EXISTS;
    }
  }

  private record Revocation(int tenantId, long leaseId) implements TenantWideWrite.Request {
    @Override
    public Operation at(int shard) {
      return new Operation.RevokeLease(tenantId, shard, 0, leaseId);
    }

    @Override
    public boolean tolerates(ErrorCode rejection) {
      return rejection == ErrorCode.LEASE_NOT_FOUND;
    }
  }

  /**
   * Grants a lease.
   *
   * @return the lease id
   */
  public Future<Long> grant(RequestKey requestKey, LeaseGrant grant, long deadlineNanos) {
    if (grant.chosenId() != 0 && grant.scope() != null) {
      throw invalid("set 'id' or 'scope', not both: the server chooses the id of a scoped lease");
    }
    return Future.succeededFuture()
        .map(now -> leaseId(requestKey, grant))
        .compose(leaseId -> grant(requestKey, leaseId, grant.ttlMs(), deadlineNanos));
  }

  /**
   * Grants a lease for one shard, or renews the one granted under the same idempotency key. The
   * grant is not deduplicated: a stored response could report a lease that has since expired.
   */
  public Future<Long> grantOrRenew(
      RequestKey requestKey, long ttlMs, byte[] scope, long deadlineNanos) {
    int tenantId = requestKey.tenantId();
    RequestKey attempt = unique(tenantId);
    return Future.succeededFuture()
        .map(now -> leaseId(requestKey, new LeaseGrant(ttlMs, 0, scope)))
        .compose(leaseId ->
            grant(attempt, leaseId, ttlMs, deadlineNanos)
                .recover(
                    Problems.handling(
                        ErrorCode.LEASE_EXISTS,
                        exists -> keepAlive(tenantId, leaseId, deadlineNanos).map(leaseId))));
  }

  private Future<Long> grant(RequestKey requestKey, long leaseId, long ttlMs, long deadlineNanos) {
    Grant grant = new Grant(requestKey.tenantId(), leaseId, ttlMs);
    return LeaseIds.isOfShard(leaseId)
        ? writeScoped(requestKey, leaseId, grant, deadlineNanos)
            .map(outcome -> Refusals.expect(Outcome.Leased.class, outcome))
            .map(leaseId)
        : new TenantWideWrite(dispatcher, requestKey, grant, deadlineNanos).run().map(leaseId);
  }

  private Future<Outcome> writeScoped(
      RequestKey requestKey, long leaseId, TenantWideWrite.Request request, long deadlineNanos) {
    return Future.succeededFuture()
        .map(now -> LeaseShards.of(route(requestKey.tenantId()), leaseId).get(0))
        .compose(
            shard -> dispatcher.write(requestKey.part(shard), request.at(shard), deadlineNanos));
  }

  private RequestKey unique(int tenantId) {
    return new RequestKey(tenantId, null, Long.toHexString(random.getAsLong()));
  }

  private boolean mayHaveMissedAGroup(int tenantId, long leaseId, long epoch) {
    return !LeaseIds.isOfShard(leaseId)
        && route(tenantId).shards() > 1
        && route(tenantId).epoch() != epoch;
  }

  /** Reads in several groups, again until all of them have responded under the same routes. */
  private Future<List<Future<ReadResult>>> readAll(
      int tenantId,
      long deadlineNanos,
      Function<TenantRoute, List<Integer>> shards,
      ShardRead read) {
    IntFunction<Future<ReadResult>> send =
        shard -> dispatcher.read(tenantId, shard, epoch -> read.at(shard, epoch), deadlineNanos);
    return dispatcher.retryStale(
        tenantId,
        deadlineNanos,
        () ->
            fanOut(() -> shards.apply(route(tenantId)), send)
                .map(replies -> {
                  for (Future<ReadResult> reply : replies) {
                    if (reply.result() instanceof ReadResult.Refused refused
                        && refused.code() == ErrorCode.STALE_EPOCH) {
                      throw Refusals.of(refused);
                    }
                  }
                  return replies;
                }));
  }

  /** Renews a lease in all its groups, and returns the replies of the last round. */
  private Future<List<Future<Outcome>>> renewAll(int tenantId, long leaseId, long deadlineNanos) {
    return Future.succeededFuture()
        .map(now -> route(tenantId))
        .compose(route ->
            fanOut(
                    () -> LeaseShards.of(route, leaseId),
                    shard ->
                        dispatcher.write(
                            WriteOrigin.of(tenantId),
                            new Operation.KeepLease(tenantId, shard, 0, leaseId),
                            deadlineNanos))
                .compose(replies ->
                    mayHaveMissedAGroup(tenantId, leaseId, route.epoch())
                        ? renewAll(tenantId, leaseId, deadlineNanos)
                        : Future.succeededFuture(replies)));
  }

  private long leaseId(RequestKey requestKey, LeaseGrant grant) {
    return grant.leaseId(
        requestKey.only().requestId(), random, () -> route(requestKey.tenantId()).shards());
  }

  /**
   * Keeps a lease alive in all its groups.
   *
   * @return the renewed TTL in milliseconds
   */
  public Future<Long> keepAlive(int tenantId, long leaseId, long deadlineNanos) {
    RequestKey unnamed = new RequestKey(tenantId, null, null);
    return renewAll(tenantId, leaseId, deadlineNanos)
        .map(replies -> {
          if (replies.stream().anyMatch(LeaseOperations::isGone)) {
            if (!replies.stream().allMatch(LeaseOperations::isGone)) {
              // Best effort: the lease expires in any group that this does not reach.
              var _ = revoke(unnamed, leaseId, deadlineNanos);
            }
            throw LeaseShards.notFound(leaseId);
          }
          return replies.stream().mapToLong(reply -> leased(reply).ttlMs()).min().orElseThrow();
        });
  }

  /**
   * Revokes a lease.
   *
   * @return the number of attached keys deleted so far
   */
  public Future<Long> revoke(RequestKey requestKey, long leaseId, long deadlineNanos) {
    Revocation revocation = new Revocation(requestKey.tenantId(), leaseId);
    Future<Long> deleted;
    if (LeaseIds.isOfShard(leaseId)) {
      deleted =
          writeScoped(requestKey, leaseId, revocation, deadlineNanos).map(LeaseOperations::keysOf);
    } else {
      TenantWideWrite write =
          new TenantWideWrite(dispatcher, requestKey, revocation, deadlineNanos);
      deleted =
          write
              .run()
              .map(all -> all.values().stream().mapToLong(LeaseOperations::keysOf).sum())
              .compose(keys ->
                  write.wasRestarted()
                      ? awaitEnd(requestKey.tenantId(), leaseId, deadlineNanos).map(keys)
                      : Future.succeededFuture(keys));
    }
    return deleted.recover(
        Problems.handling(
            ErrorCode.LEASE_NOT_FOUND, gone -> Future.failedFuture(LeaseShards.notFound(leaseId))));
  }

  private static long keysOf(Outcome revoked) {
    return Refusals.expect(Outcome.Deleted.class, revoked).count();
  }

  /**
   * Waits until no group has keys of a revoked lease left, at most until the deadline. A move ends
   * a lease that only one of its two groups has revoked, and its keys expire shortly afterwards.
   */
  private Future<Void> awaitEnd(int tenantId, long leaseId, long deadlineNanos) {
    return readAll(
            tenantId,
            deadlineNanos,
            LeaseShards::onePerGroup,
            (shard, epoch) ->
                new ReadOperation.WithRevision(
                    new ReadOperation.Lease(tenantId, shard, epoch, leaseId, 0, LeaseKey.FIRST),
                    true))
        .transform(read -> {
          boolean isEnding =
              read.succeeded()
                  && read.result().stream()
                      .anyMatch(reply -> reply.result() instanceof ReadResult.AtRevision);
          if (!isEnding || dispatcher.timer().nanoTime() - deadlineNanos >= 0) {
            return Future.succeededFuture();
          }
          return dispatcher
              .timer()
              .after(ENDING_POLL_MS)
              .compose(now -> awaitEnd(tenantId, leaseId, deadlineNanos));
        });
  }

  /**
   * Reads a lease.
   *
   * @param keys the maximum number of attached keys to return
   */
  public Future<MergedLease> info(int tenantId, long leaseId, int keys, long deadlineNanos) {
    return readAll(
            tenantId,
            deadlineNanos,
            route -> LeaseShards.of(route, leaseId),
            (shard, epoch) ->
                new ReadOperation.Lease(tenantId, shard, epoch, leaseId, keys, LeaseKey.FIRST))
        .map(replies -> MergedLease.of(replies.stream().map(LeaseOperations::resultOf), keys));
  }

  /** Reads a lease and optionally its keys, all of which the caller must be allowed to read. */
  Future<MergedLease> info(Principal caller, long leaseId, boolean withKeys, long deadlineNanos) {
    return info(caller.tenantId(), leaseId, withKeys ? Limits.MAX_LEASE_PAGE : 0, deadlineNanos)
        .map(lease -> {
          lease.keys().forEach(key -> Authorizer.requireRead(caller, key));
          return lease;
        });
  }

  /**
   * Checks that a caller may perform an operation that affects all keys of a lease. If the caller
   * may write only some keys, this reads the lease's keys first; otherwise it completes at once.
   */
  public Future<Void> requireRights(Principal caller, long leaseId, long deadlineNanos) {
    if (Authorizer.mayUseAllLeases(caller)) {
      return Future.succeededFuture();
    }
    return info(caller.tenantId(), leaseId, Limits.MAX_LEASE_PAGE, deadlineNanos)
        .map(lease -> {
          Authorizer.requireLease(caller, lease.keys(), lease.moreKeys());
          return null;
        });
  }

  /** Lists the tenant's leases in id order. */
  Future<Page> list(int tenantId, long afterLeaseId, int limit, long deadlineNanos) {
    return readAll(
            tenantId,
            deadlineNanos,
            LeaseShards::onePerGroup,
            (shard, epoch) -> new ReadOperation.Leases(tenantId, shard, epoch, afterLeaseId, limit))
        .map(replies -> page(replies, limit));
  }

  /**
   * Merges the groups' pages. Each has its group's lowest ids, so they include the lowest of all.
   */
  private static Page page(List<Future<ReadResult>> replies, int limit) {
    TreeMap<Long, LeaseState> all = new TreeMap<>();
    boolean more = false;
    for (Future<ReadResult> reply : replies) {
      ReadResult.LeasePage page = Refusals.expect(ReadResult.LeasePage.class, resultOf(reply));
      more |= page.more();
      for (LeaseState lease : page.leases()) {
        all.merge(lease.leaseId(), lease, (a, b) -> a.remainingMs() <= b.remainingMs() ? a : b);
      }
    }
    List<LeaseState> first = all.values().stream().limit(limit).toList();
    return new Page(first, more || all.size() > first.size());
  }

  private TenantRoute route(int tenantId) {
    return dispatcher.routing().table().tenant(tenantId);
  }

  /**
   * Calls several shards concurrently, and returns their completed futures, failed or not. Routing
   * errors fail the result instead of being thrown: callers that renew leases from a timer expect
   * no exception.
   */
  private static <R> Future<List<Future<R>>> fanOut(
      Supplier<List<Integer>> shards, IntFunction<Future<R>> call) {
    return Future.succeededFuture()
        .map(now -> shards.get().stream().map(call::apply).toList())
        .compose(
            replies -> Future.join(replies).transform(ended -> Future.succeededFuture(replies)));
  }

  private static boolean isGone(Future<Outcome> reply) {
    return reply.result() instanceof Outcome.Refused refused
        && refused.code() == ErrorCode.LEASE_NOT_FOUND;
  }

  private static Outcome.Leased leased(Future<Outcome> reply) {
    return Refusals.expect(Outcome.Leased.class, resultOf(reply));
  }

  private static <R> R resultOf(Future<R> reply) {
    if (reply.failed()) {
      throw Problems.errorOf(reply.cause());
    }
    return reply.result();
  }
}
