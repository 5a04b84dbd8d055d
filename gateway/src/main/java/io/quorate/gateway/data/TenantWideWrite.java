package io.quorate.gateway.data;

import io.quorate.gateway.batch.Dispatcher;
import io.quorate.gateway.batch.WriteOrigin;
import io.quorate.gateway.problem.Problems;
import io.quorate.model.routing.ShardLayout;
import io.quorate.model.routing.TenantRoute;
import io.quorate.model.routing.TenantRoute.GroupShards;
import io.quorate.proto.error.ErrorCode;
import io.quorate.proto.op.Operation;
import io.quorate.proto.op.Outcome;
import io.quorate.proto.op.Refusals;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A request that writes to every group of a tenant, such as a compaction or the grant of a lease.
 * It is applied once, however the shards move during it or between its retries.
 *
 * <p>The group of shard 0 is written last. Its deduplication record moves with that shard, and so
 * proves in any layout that the request is complete. A retry looks that record up before it writes
 * to other groups. All writes are bound to one layout, and a move starts an incomplete request
 * again.
 *
 * <p>One for each request, on its event loop only.
 */
public final class TenantWideWrite {
  /** What differs between the kinds of request. */
  public interface Request {
    /** The write to a group, which is addressed by its first shard. */
    Operation at(int shard);

    /** Whether a group's rejection only means that it had nothing to do. */
    default boolean tolerates(ErrorCode rejection) {
      return false;
    }

    /**
     * Whether an attempt from before a move can cause this rejection in a group other than the
     * last. It is tolerated only if there was such an attempt.
     */
    default boolean canCause(ErrorCode rejection) {
      return false;
    }

    /** Whether {@link #prepare} has an effect that a retry must not repeat. */
    default boolean prepares(TenantRoute route) {
      return false;
    }

    /** Runs before the writes of each attempt. */
    default Future<?> prepare(TenantRoute route) {
      return Future.succeededFuture();
    }
  }

  private final Dispatcher dispatcher;
  private final RequestKey requestKey;
  private final Request request;
  private final StoredOutcomes stored;
  private final long deadlineNanos;
  private int attempts;
  private boolean isApplied;
  private boolean mayBeApplied;

  public TenantWideWrite(
      Dispatcher dispatcher, RequestKey requestKey, Request request, long deadlineNanos) {
    this.dispatcher = dispatcher;
    this.requestKey = requestKey;
    this.request = request;
    this.stored = new StoredOutcomes(dispatcher, requestKey, request::at, deadlineNanos);
    this.deadlineNanos = deadlineNanos;
  }

  /** Returns the outcomes by group id, without tolerated rejections. Never throws. */
  public Future<SortedMap<String, Outcome>> run() {
    return dispatcher
        .retryStale(requestKey.tenantId(), deadlineNanos, this::attempt)
        .recover(this::failed);
  }

  /** Whether shards have moved during the request. */
  public boolean wasRestarted() {
    return attempts > 1;
  }

  private TenantRoute route() {
    return dispatcher.routing().table().tenant(requestKey.tenantId());
  }

  private Future<SortedMap<String, Outcome>> attempt() {
    attempts++;
    TenantRoute route = route();
    // An older gateway writes to all groups at once, so its record at shard 0 proves nothing.
    boolean mayFollowOlderGateway =
        !route.hasMoved() && !dispatcher.routing().table().hasMoveContinuity();
    if (requestKey.key() == null || mayFollowOlderGateway) {
      return writeAll(route);
    } else if (route.groups().size() == 1 && !request.prepares(route)) {
      // The only write is its own look-up.
      return writeAll(route).compose(all -> stored.with(all.values().iterator().next(), route));
    }
    return stored
        .ofLastWrite()
        .compose(last ->
            last.map(found -> stored.with(found, route())).orElseGet(() -> writeAll(route)));
  }

  private Future<SortedMap<String, Outcome>> writeAll(TenantRoute route) {
    SortedMap<String, Outcome> outcomes = new TreeMap<>();
    ShardLayout layout = route.layout(-1);
    return request
        .prepare(route)
        .compose(prepared -> {
          List<Future<?>> others = new ArrayList<>();
          for (GroupShards group : layout.groups()) {
            if (group.shards()[0] != 0) {
              others.add(write(route, layout, group.shards()[0], outcomes));
            }
          }
          return Future.join(others);
        })
        .compose(others -> write(route, layout, 0, outcomes))
        .compose(rejection ->
            rejection.isEmpty()
                ? Future.succeededFuture()
                : close(route, rejection.get(), outcomes))
        .transform(ended -> {
          if (ended.succeeded()) {
            return Future.succeededFuture(outcomes);
          }
          boolean mayResend =
              requestKey.key() != null
                  && Problems.codeOf(ended.cause()) == ErrorCode.OUTCOME_UNKNOWN
                  && route().epoch() != route.epoch();
          return Future.failedFuture(
              mayResend ? ErrorCode.STALE_EPOCH.error("the shards have moved") : ended.cause());
        });
  }

  /** Writes to one group, and returns its rejection if that is tolerated. */
  private Future<Optional<Outcome>> write(
      TenantRoute route, ShardLayout layout, int shard, SortedMap<String, Outcome> outcomes) {
    WriteOrigin origin = stored.origin(layout, shard).within(route.epoch());
    return dispatcher
        .write(origin, request.at(shard), deadlineNanos)
        .andThen(reply ->
            mayBeApplied |=
                reply.failed() && Problems.codeOf(reply.cause()).fate() == ErrorCode.Fate.UNKNOWN)
        .compose(outcome -> {
          if (!(outcome instanceof Outcome.Refused refused)) {
            isApplied = true;
            outcomes.put(route.groupOf(shard).groupId(), outcome);
            return Future.succeededFuture(Optional.empty());
          }
          return isTolerated(refused.code(), layout, shard)
              .compose(tolerated ->
                  tolerated
                      ? Future.succeededFuture(Optional.of(outcome))
                      : Future.failedFuture(Refusals.of(outcome)));
        });
  }

  private Future<Boolean> isTolerated(ErrorCode rejection, ShardLayout layout, int shard) {
    if (shard == 0 || !request.canCause(rejection)) {
      return Future.succeededFuture(request.tolerates(rejection));
    }
    return wasRestarted() || requestKey.key() == null
        ? Future.succeededFuture(wasRestarted())
        : stored.hasBegunBefore(layout);
  }

  /** The last group had nothing to do, so it has no record yet of what the others have done. */
  private Future<?> close(
      TenantRoute route, Outcome rejection, SortedMap<String, Outcome> outcomes) {
    if (!isApplied && !mayBeApplied) {
      throw Refusals.of(rejection);
    }
    return requestKey.key() == null
        ? Future.succeededFuture()
        : stored
            .markComplete()
            .onSuccess(outcome -> outcomes.put(route.groupOf(0).groupId(), outcome));
  }

  /** A write that failed in one group may have been applied in others: its outcome is unknown. */
  private <T> Future<T> failed(Throwable failure) {
    ErrorCode code = Problems.codeOf(failure);
    boolean isPartial =
        (isApplied || mayBeApplied) && code.retryable() && code.fate() != ErrorCode.Fate.UNKNOWN;
    return Future.failedFuture(
        isPartial
            ? ErrorCode.OUTCOME_UNKNOWN.error(
                Problems.errorOf(failure).detail() + "; other groups may have applied the write",
                failure)
            : failure);
  }
}
