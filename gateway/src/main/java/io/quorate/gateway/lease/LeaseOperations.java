package io.quorate.gateway.lease;

import static io.quorate.proto.error.QuorateException.invalid;

import io.quorate.gateway.batch.Dispatcher;
import io.quorate.gateway.data.RequestKey;
import io.quorate.gateway.problem.Problems;
import io.quorate.proto.auth.Authorizer;
import io.quorate.proto.auth.Principal;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.error.QuorateException;
import io.quorate.proto.key.Shards;
import io.quorate.proto.op.LeaseIds;
import io.quorate.proto.op.LeaseKey;
import io.quorate.proto.op.LeaseState;
import io.quorate.proto.op.Limits;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.ReadOperation;
import io.quorate.proto.op.ReadResult;
import io.quorate.proto.op.Refusals;
import io.quorate.proto.routing.TenantRoute;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Grants, renews, revokes and reads leases. Each group of a tenant has its own record of a lease,
 * with its own deadline, so requests go to all of them. A lease with a scope is in one group.
 *
 * <p>The groups need no atomic commit. A lease that was granted in some groups only expires there.
 * A lease that has expired in one group is lost: the keep-alive that detects this revokes it in the
 * others, and fails.
 *
 * <p>On its event loop only.
 *
 * @param random source of unpredictable lease ids
 */
public record LeaseOperations(Dispatcher dispatcher, LongSupplier random) {
  /**
   * A lease's state, merged over all its groups.
   *
   * @param state with the least time that remains in any group
   * @param keys sorted, if they were requested
   * @param moreKeys whether there are more than these
   */
  public record Info(LeaseState state, List<byte[]> keys, boolean moreKeys) {}

  /** One page of a lease listing. */
  record Page(List<LeaseState> leases, boolean more) {}

  /**
   * Grants a lease.
   *
   * @param chosenId 0 when the gateway is to choose
   * @param scope a key whose shard the lease is restricted to; null for all shards
   * @return the lease id
   */
  public Future<Long> grant(
      RequestKey requestKey,
      long ttlMs,
      long chosenId,
      byte @Nullable [] scope,
      long deadlineNanos) {
    if (chosenId != 0 && scope != null) {
      throw invalid("set 'id' or 'scope', not both: the server chooses the id of a scoped lease");
    }
    return Future.succeededFuture()
        .map(now -> leaseId(requestKey, chosenId, scope))
        .compose(leaseId -> grant(requestKey, leaseId, ttlMs, deadlineNanos));
  }

  /**
   * Grants a lease for one shard, or renews the one granted under the same idempotency key. The
   * grant is not deduplicated: a stored response could report a lease that has since expired.
   */
  public Future<Long> grantOrRenew(
      RequestKey requestKey, long ttlMs, byte[] scope, long deadlineNanos) {
    int tenantId = requestKey.tenantId();
    RequestKey attempt = new RequestKey(tenantId, Long.toHexString(random.getAsLong()));
    return Future.succeededFuture()
        .map(now -> leaseId(requestKey, 0, scope))
        .compose(
            leaseId ->
                grant(attempt, leaseId, ttlMs, deadlineNanos)
                    .recover(
                        failure ->
                            Problems.codeOf(failure) == ErrorCode.LEASE_EXISTS
                                ? keepAlive(tenantId, leaseId, deadlineNanos).map(leaseId)
                                : Future.failedFuture(failure)));
  }

  private Future<Long> grant(RequestKey requestKey, long leaseId, long ttlMs, long deadlineNanos) {
    return write(
            requestKey,
            leaseId,
            shard -> new Operation.GrantLease(requestKey.tenantId(), shard, 0, leaseId, ttlMs),
            deadlineNanos)
        .map(
            answers -> {
              requireAll(answers);
              answers.forEach(LeaseOperations::leased);
              return leaseId;
            });
  }

  /** A retry gets the same lease id, since deduplication requires an identical operation. */
  private long leaseId(RequestKey requestKey, long chosenId, byte @Nullable [] scope) {
    if (chosenId != 0) {
      return LeaseIds.checkChosen(chosenId);
    }
    var requestId = requestKey.only().requestId();
    long number = requestId == null ? random.getAsLong() : requestId.low();
    return scope == null
        ? LeaseIds.anywhere(number)
        : LeaseIds.ofShard(Shards.shardOf(scope, route(requestKey.tenantId()).shards()), number);
  }

  /**
   * Keeps a lease alive in all its groups.
   *
   * @return the renewed TTL in milliseconds
   */
  public Future<Long> keepAlive(int tenantId, long leaseId, long deadlineNanos) {
    RequestKey unnamed = new RequestKey(tenantId, null);
    return write(
            unnamed,
            leaseId,
            shard -> new Operation.KeepLease(tenantId, shard, 0, leaseId),
            deadlineNanos)
        .map(
            answers -> {
              if (answers.stream().anyMatch(LeaseOperations::isGone)) {
                if (!answers.stream().allMatch(LeaseOperations::isGone)) {
                  // Best effort: the lease expires in any group that this does not reach.
                  var unused = revoke(unnamed, leaseId, deadlineNanos);
                }
                throw notFound(leaseId);
              }
              return answers.stream()
                  .mapToLong(answer -> leased(answer).ttlMs())
                  .min()
                  .orElseThrow();
            });
  }

  /**
   * Revokes a lease.
   *
   * @return the number of attached keys deleted so far
   */
  public Future<Long> revoke(RequestKey requestKey, long leaseId, long deadlineNanos) {
    return write(
            requestKey,
            leaseId,
            shard -> new Operation.RevokeLease(requestKey.tenantId(), shard, 0, leaseId),
            deadlineNanos)
        .map(
            answers -> {
              if (answers.stream().allMatch(LeaseOperations::isGone)) {
                throw notFound(leaseId);
              }
              requireAll(answers);
              long keys = 0;
              for (Future<Outcome> answer : answers) {
                Outcome outcome = resultOf(answer);
                if (outcome instanceof Outcome.Deleted deleted) {
                  keys += deleted.count();
                } else if (!isGone(answer)) {
                  throw Refusals.of(outcome);
                }
              }
              return keys;
            });
  }

  /**
   * Reads a lease.
   *
   * @param keys the maximum number of attached keys to return
   */
  public Future<Info> info(int tenantId, long leaseId, int keys, long deadlineNanos) {
    return ask(
            () -> places(tenantId, leaseId),
            shard ->
                dispatcher.leases(
                    tenantId,
                    shard,
                    epoch ->
                        new ReadOperation.Lease(
                            tenantId, shard, epoch, leaseId, keys, LeaseKey.FIRST),
                    deadlineNanos))
        .map(answers -> info(answers, keys));
  }

  /** Reads a lease and optionally its keys, all of which the caller must be allowed to read. */
  Future<Info> info(Principal caller, long leaseId, boolean withKeys, long deadlineNanos) {
    return info(caller.tenantId(), leaseId, withKeys ? Limits.MAX_LEASE_PAGE : 0, deadlineNanos)
        .map(
            lease -> {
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
        .map(
            lease -> {
              Authorizer.requireLease(caller, lease.keys(), lease.moreKeys());
              return null;
            });
  }

  private static Info info(List<Future<ReadResult>> answers, int limit) {
    LeaseState least = null;
    List<byte[]> keys = new ArrayList<>();
    boolean more = false;
    for (Future<ReadResult> answer : answers) {
      ReadResult result = resultOf(answer);
      if (!(result instanceof ReadResult.LeaseFound found)) {
        throw Refusals.of(result);
      }
      least =
          least == null || found.lease().remainingMs() < least.remainingMs()
              ? found.lease()
              : least;
      found.keys().forEach(key -> keys.add(key.key()));
      more |= found.more();
    }
    if (least == null) {
      throw new IllegalStateException("a tenant without groups");
    }
    keys.sort(Arrays::compareUnsigned);
    int count = Math.min(limit, keys.size());
    return new Info(least, keys.subList(0, count), more || keys.size() > count);
  }

  /** Lists the tenant's leases in id order. */
  Future<Page> list(int tenantId, long afterLeaseId, int limit, long deadlineNanos) {
    return ask(
            () -> eachGroup(tenantId),
            shard ->
                dispatcher.leases(
                    tenantId,
                    shard,
                    epoch -> new ReadOperation.Leases(tenantId, shard, epoch, afterLeaseId, limit),
                    deadlineNanos))
        .map(answers -> page(answers, limit));
  }

  /**
   * Merges the groups' pages. Each has its group's lowest ids, so they include the lowest of all.
   */
  private static Page page(List<Future<ReadResult>> answers, int limit) {
    TreeMap<Long, LeaseState> all = new TreeMap<>();
    boolean more = false;
    for (Future<ReadResult> answer : answers) {
      ReadResult result = resultOf(answer);
      if (!(result instanceof ReadResult.LeasePage page)) {
        throw Refusals.of(result);
      }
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

  /** A shard of each group that has the lease. */
  private List<Integer> places(int tenantId, long leaseId) {
    if (!LeaseIds.isOfShard(leaseId)) {
      return eachGroup(tenantId);
    }
    int shard = LeaseIds.shard(leaseId);
    if (shard >= route(tenantId).shards()) {
      throw notFound(leaseId);
    }
    return List.of(shard);
  }

  /** A shard of each group of a tenant. */
  private List<Integer> eachGroup(int tenantId) {
    return route(tenantId).groups().stream().map(part -> part.shards()[0]).toList();
  }

  /**
   * Calls several shards concurrently, and returns their completed futures, failed or not. Routing
   * errors fail the result instead of being thrown: callers that renew leases from a timer expect
   * no exception.
   */
  private static <R> Future<List<Future<R>>> ask(
      Supplier<List<Integer>> shards, IntFunction<Future<R>> call) {
    return Future.succeededFuture()
        .map(now -> shards.get().stream().map(call::apply).toList())
        .compose(
            answers -> Future.join(answers).transform(ended -> Future.succeededFuture(answers)));
  }

  private Future<List<Future<Outcome>>> write(
      RequestKey requestKey,
      long leaseId,
      IntFunction<Operation.OfLease> operation,
      long deadlineNanos) {
    return ask(
        () -> places(requestKey.tenantId(), leaseId),
        shard -> dispatcher.lease(requestKey.part(shard), operation.apply(shard), deadlineNanos));
  }

  /** A write that failed in one group may have been applied in others: its outcome is unknown. */
  private static void requireAll(List<Future<Outcome>> answers) {
    boolean mayBeApplied = answers.stream().anyMatch(LeaseOperations::mayBeApplied);
    for (Future<Outcome> answer : answers) {
      if (answer.failed() && mayBeApplied && !mayBeApplied(answer)) {
        throw ErrorCode.OUTCOME_UNKNOWN.error(
            Problems.errorOf(answer.cause()).detail() + "; other groups may have applied the write",
            answer.cause());
      }
    }
  }

  private static boolean mayBeApplied(Future<Outcome> answer) {
    return answer.failed()
        ? Problems.codeOf(answer.cause()).fate() == ErrorCode.Fate.UNKNOWN
        : !(answer.result() instanceof Outcome.Refused);
  }

  private static boolean isGone(Future<Outcome> answer) {
    return answer.result() instanceof Outcome.Refused refused
        && refused.code() == ErrorCode.LEASE_NOT_FOUND;
  }

  private static Outcome.Leased leased(Future<Outcome> answer) {
    Outcome outcome = resultOf(answer);
    if (outcome instanceof Outcome.Leased leased) {
      return leased;
    }
    throw Refusals.of(outcome);
  }

  private static <R> R resultOf(Future<R> answer) {
    if (answer.failed()) {
      throw Problems.errorOf(answer.cause());
    }
    return answer.result();
  }

  private static QuorateException notFound(long leaseId) {
    return ErrorCode.LEASE_NOT_FOUND.error("there is no lease " + leaseId);
  }
}
